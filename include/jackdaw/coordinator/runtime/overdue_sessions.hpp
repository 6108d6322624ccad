// Finds the group members whose heartbeats are overdue, and decides on the reports that replicate their deadlines.
// Members that send heartbeats on time are never reported, and get a full session from the next coordinator.
//
//   on time --no heartbeat for a while--> overdue, reported --heartbeat--> withdrawn --report committed--> on time
//
// The caller must not acknowledge a request of a group before its awaited_report() is committed. Otherwise the next
// coordinator could expire a member by a deadline that its last heartbeat had replaced.
//
// Pure: the caller supplies the time. Exists only while this node is the coordinator.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "jackdaw/coordinator/runtime/group_runtime.hpp"
#include "jackdaw/coordinator/runtime/session_report.hpp"

namespace jackdaw::coordinator {

class overdue_sessions {
 public:
  static constexpr duration scan_interval = std::chrono::milliseconds(250);

  // Shortens the inherited sessions in `groups`, which was just created and outlives this object.
  overdue_sessions(group_runtime& groups, const inherited_sessions& inherited, raft_term term, time_point now);

  // Examines the next slice of the groups. Call it once per scan_interval.
  void scan(time_point now);
  // Call it after each request to the runtime. Returns the request's group if the response must wait, else null.
  const std::string* after_request();
  // The number of the uncommitted report that withdraws a deadline of this group, or 0. Reports count from 1.
  std::uint64_t awaited_report(std::string_view group) const;

  // Returns nothing if no report is due, or if a report is in flight.
  std::optional<session_report> due_report(time_point now) const;
  // The log accepted the result of due_report(now).
  void report_proposed(time_point now);
  // Returns the number of the report.
  std::uint64_t report_committed();

 private:
  using deadline_map = std::map<std::string, time_point, std::less<>>;  // by member ID
  using name_set = std::set<std::string, std::less<>>;

  void add(const std::string& group, const std::string& member, time_point expires);
  // Withdraws the group's members that have a new deadline or are gone.
  void review(std::string_view group);
  void find_overdue(const std::string& group, const group_kind& kind, time_point now);

  group_runtime& groups_;
  time_point started_;
  duration unseen_after_;  // for members that have not contacted this coordinator
  std::string cursor_;     // the next group to scan
  std::map<std::string, deadline_map, std::less<>> overdue_;
  std::size_t overdue_bytes_ = 0;
  session_report next_;
  name_set unsent_;     // groups with a withdrawal in `next_`
  name_set in_flight_;  // the same for the proposed report
  std::uint64_t proposed_ = 0;
  bool is_report_in_flight_ = false;
  time_point reported_at_;
  time_point repeated_at_;
};

}  // namespace jackdaw::coordinator
