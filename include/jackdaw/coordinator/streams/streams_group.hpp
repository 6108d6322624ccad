// One streams group (KIP-1071): members run tasks of a topology, and the coordinator says which member runs which. What
// is replicated is a stored_streams_group, which the group changes only by records that the runtime replays. Sessions,
// the progress of state copies and the history aren't replicated: they begin anew with another coordinator.
//
//   a change: group epoch + 1 --> target assignment of that epoch --> each member gets there by its heartbeats
//
// Owned by one shard. Holds after every call: no task runs at two members; no member has a task while another member of
// the same process has its state; epochs never fall.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/coordinator/group_messages.hpp"
#include "jackdaw/coordinator/runtime/assigned_group.hpp"
#include "jackdaw/coordinator/runtime/group_description.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/coordinator/streams/streams_settings.hpp"
#include "jackdaw/coordinator/streams/task_holders.hpp"

namespace jackdaw::coordinator {

struct resolved_topology;

// How far a member's copies of state are, as it last said, in the order of tasks.
struct task_copies {
  task_offsets offsets;
  task_offsets end_offsets;
};

struct streams_member_session : reconciled_session {
  time_point revokes_since = time_point::max();
  std::optional<metadata::task_list> owned{};  // the tasks that the member last said it has, at newest_epoch
  task_copies copies{};
  bool tells_offsets = true;
  // Ascending; copies that had caught up when the newest assignment was made.
  std::vector<metadata::streams_task> considered{};
  std::size_t counted_bytes = 0;  // its part of the group's total
};

class streams_group : public assigned_group<streams_member_session> {
 public:
  // `found` is the replicated state, or null. Members get a whole session from now on.
  streams_group(std::string id, const group_entry* found, const surroundings& s, now_t now);

  // The answer may be sent once the records in `out`, and all records of this group in flight, are stored.
  streams_answer heartbeat(const streams_heartbeat& r, const surroundings& s, now_t now, group_effects& out);
  // A member's description of the topology that it runs (KIP-1331).
  protocol::error_code describe_topology(const std::string& member_id, metadata::streams_description description,
                                         group_effects& out);

  // ---- what the runtime needs (runtime/group_kind.hpp)
  void replayed(const group_entry* newest);
  void ended(std::int32_t generation, protocol::error_code outcome, const surroundings& s, now_t now,
             group_effects& out);
  void on_time(const surroundings& s, now_t now, group_effects& out);
  // A negative generation comes from a client that is no member: allowed while the group has no members. With an older
  // epoch than the member's, may_commit() tells which partitions are allowed.
  protocol::error_code check_commit(const member_claim& claim, now_t now);
  // Allows the partitions that the member has had since the epoch of its claim. Lives until the group changes.
  offset_check may_commit(const member_claim& claim) const;
  std::size_t member_count() const noexcept { return stored().members().size(); }
  timestamp_ms state_since() const noexcept { return stored().head().state_since; }
  bool is_idle() const noexcept { return stored().members().empty(); }
  std::size_t bytes() const noexcept;
  const std::string& protocol_type() const noexcept;

  const stored_streams_group& stored() const noexcept;
  // Whether the group has this member, or one with this instance id, whose place it takes.
  bool knows(const std::string& member_id, const std::optional<std::string>& instance_id) const;
  using copies = task_copies;
  // Null if the member has no session.
  const copies* find_copies(const std::string& member_id) const noexcept;

 private:
  // The inputs of a decision, and its draft.
  struct assignment_context;

  // Members (streams_members.cpp).
  std::optional<streams_answer> admit(assignment_context& t, const streams_heartbeat& r);
  std::optional<streams_answer> join(assignment_context& t, const streams_heartbeat& r);
  std::optional<streams_answer> accept_topology(assignment_context& t, const streams_heartbeat& r);
  streams_answer leave(assignment_context& t, const streams_heartbeat& r, group_effects& out);
  void remove(assignment_context& t, const std::string& member_id, cause_kind why);

  // Assignments (streams_assignment.cpp).
  const resolved_topology& resolve_topics(const assignment_context& t);
  void update_assignment(assignment_context& t);
  void notice_changes(assignment_context& t);
  void notice_copies(assignment_context& t, const std::string& member_id);
  bool must_wait(const assignment_context& t);
  void assign(assignment_context& t);

  // Answers (streams_answers.cpp).
  streams_answer answer(const assignment_context& t, const streams_heartbeat& r,
                        const metadata::streams_member* before) const;
  std::vector<status_report> status_of(const assignment_context& t, const metadata::streams_member& m) const;
  bool wants_description(const assignment_context& t) const noexcept;

  void write_changes(assignment_context& t, group_effects& out);
  static task_offsets known_offsets(const assignment_context& t, task_offsets reported);
  const streams_settings& settings(const surroundings& s);
  streams_member_session& renew_session(const std::string& member_id, now_t now);
  void recount(const std::string& member_id, streams_member_session& session) noexcept;
  void erase_session(const std::string& member_id);
  static const std::optional<metadata::task_list>& owned_by(const streams_heartbeat& r,
                                                            const streams_member_session& own, now_t now);
  void note_revocation(const metadata::streams_member* before, const metadata::streams_member& m, now_t now);
  void note_settled(const assignment_context& t, const metadata::streams_member* before,
                    const metadata::streams_member& m);
  void adopt_members(now_t now);

  std::shared_ptr<const stored_kind> state_;  // null until the first record
  streams_settings settings_;
  raft_index settings_at_{-1};  // the image that settings_ were read from
  std::shared_ptr<const resolved_topology> resolved_;
  std::shared_ptr<const metadata::streams_topology> resolved_of_;
  std::uint64_t resolved_at_ = 0;               // surroundings::topics_version
  std::optional<time_point> delayed_until_{};   // no assignment before this
  time_point assigned_at_ = time_point::min();  // when the last assignment was made
  std::size_t assigned_count_ = 0;              // members and tasks of that assignment
  std::size_t sessions_bytes_ = 0;              // a running total: bytes() is called after each request
  // Built on first use. It follows the group's own records; any other change of the stored state discards it.
  std::optional<task_holders> holders_{};
  bool is_own_change_ = false;  // the next replay is of the record from write_changes()
};

// What the runtime needs from every kind of group.
const char* state_name(const streams_group& group) noexcept;
const char* state_name(const stored_streams_group& group) noexcept;
inline const char* type_name(const streams_group&) noexcept { return "streams"; }
group_description describe(const streams_group& group);
offsets_use use_of_offsets(const streams_group& group);

}  // namespace jackdaw::coordinator
