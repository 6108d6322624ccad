// What the active controller replicates about overdue group members, so that its successor continues their sessions
// instead of restarting them (overdue_sessions.hpp), and what each node keeps of those reports.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::coordinator {

using member_key = std::pair<std::string, std::string>;  // group ID and member ID

// Times are measured from the controller's takeover.
struct session_report {
  duration elapsed{};
  // When each session expires, or no time if the member is no longer overdue. Omitted members have not changed.
  std::map<member_key, std::optional<duration>> changes;

  bool operator==(const session_report&) const = default;
};

// A metadata log payload without records.
std::vector<std::byte> payload_of(const session_report& report);
// Nothing if the payload has no valid report. Does not parse records.
std::optional<session_report> session_report_in(bytes_view payload);

struct inherited_sessions {
  std::map<member_key, duration> remaining;
  duration previous_tenure = duration::max();  // as far as this node saw it
};

// Pure: the caller supplies committed entries and the time. Not stored: a missing member only gets a full session.
class session_replica {
 public:
  // Must be shorter than the time after which brokers answer heartbeats themselves, which no report reflects.
  static constexpr duration failover_max = std::chrono::milliseconds(1500);

  // For every committed entry, in order. `payload` may be empty.
  void on_committed(raft_term term, bytes_view payload);
  // A snapshot skipped entries.
  void forget();
  // The leader of that term has shown that it is running.
  void leader_seen(raft_term term, time_point now);
  // For a new active controller, once an entry of its own term is committed.
  inherited_sessions inherit(time_point now) const;

 private:
  struct term_state {
    raft_term term{};
    duration elapsed{};
    std::map<member_key, duration> expires;
  };

  // Only the previous term counts: a controller in between may have renewed sessions without a report.
  term_state previous_;
  term_state current_;
  raft_term seen_term_{};
  time_point first_seen_{};
  time_point last_seen_{};
  time_point last_message_{};
  time_point trusted_from_{};
};

}  // namespace jackdaw::coordinator
