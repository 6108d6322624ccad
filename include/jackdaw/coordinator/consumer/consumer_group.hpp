// One group of the consumer protocol (KIP-848): the coordinator assigns the partitions, and brings each member to its
// target on its own, by the answers to its heartbeats.
//
//   a member, its topics, or the topics' partitions change --> the group epoch rises --> target assignments
//   each member, heartbeat by heartbeat:
//     has what it is to give up --> unrevoked_partitions --gave it up, or is out when its time is over--.
//     '--nothing to give up----------------------------------------------------------------------------+--> it is of
//     the new epoch, and gets the partitions that are free: unreleased_partitions until that is all, then stable
//
// What is replicated is a stored_consumer_group, which the group reads, and changes only by records. Its own state is
// the members' deadlines, the history, and what can be made again from the replicated state. Members that still speak
// the classic protocol are members like others (consumer_classic.cpp); a group that has no others becomes a classic
// one.
//
// Deterministic: the time comes in, effects go out. Owned by one shard. Holds after every call: no partition is held by
// two members; epochs never fall.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/coordinator/classic/classic_group.hpp"
#include "jackdaw/coordinator/consumer/consumer_messages.hpp"
#include "jackdaw/coordinator/consumer/held_partitions.hpp"
#include "jackdaw/coordinator/consumer/topic_views.hpp"
#include "jackdaw/coordinator/runtime/assigned_group.hpp"
#include "jackdaw/coordinator/runtime/group_description.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"

namespace jackdaw::coordinator {

struct assignment_question;
using consumer_draft = group_draft<metadata::consumer_group_head, metadata::consumer_member>;

struct consumer_member_session : reconciled_session {
  bool is_behind = false;        // hasn't all partitions of its target
  bool is_heard = false;         // this coordinator has got a heartbeat, so `view` is known
  topic_views::view_ptr view{};  // of the topics that match its pattern; null: it sees all
};

class consumer_group : public assigned_group<consumer_member_session> {
 public:
  using member = metadata::consumer_member;

  consumer_group(std::string id, const surroundings& s, now_t now);
  // The group's newest replicated state, null if there is none. Lives until the next call.
  void replayed(const group_entry* newest);

  // ---- members of the consumer protocol
  // The epoch of the request says whether the member joins, stays, leaves or will be back. The answer is sent once the
  // state that it tells is stored.
  void heartbeat(const consumer_heartbeat& r, waiter w, const surroundings& s, now_t now, group_effects& out);

  // ---- members of the classic protocol, in the meanings that classic_group has
  void join(const join_request& r, waiter w, const std::string& new_member_id, const surroundings& s, now_t now,
            group_effects& out);
  sync_answer sync(const sync_request& r, const surroundings& s, now_t now);
  protocol::error_code heartbeat(const member_claim& claim, now_t now);
  // This removes members of the consumer protocol, too.
  protocol::error_code leave(const std::string& member_id, const std::optional<std::string>& instance_id,
                             const std::string& reason, const surroundings& s, now_t now, group_effects& out);

  // ---- from the one protocol to the other
  // The state of a classic group as that of a consumer group: its members with their partitions. Nothing if the members
  // aren't consumers.
  static std::optional<metadata::consumer_group_change> converted(const classic_group& from, const surroundings& s);
  // The classic group that this one has become by the records that it has just yielded, if it has; returned once.
  std::optional<classic_group> successor(const surroundings& s, group_effects& out);

  // ---- what the runtime needs from every kind of group
  void on_time(const surroundings& s, now_t now, group_effects& out);
  void ended(std::int32_t generation, protocol::error_code outcome, const surroundings& s, now_t now,
             group_effects& out);
  // A member that commits with an older epoch than its own may do so for the partitions that it had then (KIP-1251):
  // may_commit() tells which.
  protocol::error_code check_commit(const member_claim& claim, now_t now);
  offset_check may_commit(const member_claim& claim) const;
  timestamp_ms state_since() const noexcept;
  bool is_idle() const noexcept { return sessions_.empty(); }
  std::size_t bytes() const noexcept;
  // The members that send heartbeats.
  std::size_t member_count() const noexcept { return sessions_.size(); }
  const std::string& protocol_type() const noexcept;
  const stored_consumer_group* stored() const noexcept { return stored_; }
  // Whether the group has this member, or one with this instance id, whose place it takes.
  bool knows(const std::string& member_id, const std::optional<std::string>& instance_id) const;
  // Names of the topics that members read, by name or by pattern; nothing if they aren't known yet.
  std::optional<std::set<std::string>> topics_read() const;
  bool is_settled() const noexcept { return behind_ == 0; }

 private:
  using refusal = std::optional<consumer_answer>;

  // Members (consumer_members.cpp).
  refusal check_joining(const consumer_draft& draft, const consumer_heartbeat& r, const surroundings& s) const;
  refusal check_member(const consumer_draft& draft, const consumer_heartbeat& r) const;
  void register_member(consumer_draft& draft, const consumer_heartbeat& r, now_t now);
  void replace_static_member(consumer_draft& draft, const std::string& old_id, const consumer_heartbeat& r);
  bool update_member(consumer_draft& draft, const consumer_heartbeat& r);
  bool remind(const member& m, now_t now);
  consumer_answer leave(consumer_draft& draft, const consumer_heartbeat& r, const surroundings& s, now_t now);
  void remove(consumer_draft& draft, const std::string& id, rebalance_cause cause, now_t now);
  void erase_member(consumer_draft& draft, const std::string& id);
  const std::string* find_static(std::string_view instance_id) const;

  // Epochs and targets (consumer_assignment.cpp).
  void begin_epoch(consumer_draft& draft, rebalance_cause cause, now_t now);
  void update_assignment(consumer_draft& draft, const surroundings& s, now_t now);
  assignment_question topics_of(const consumer_draft& draft, const surroundings& s);
  bool look_up_rights(const member& m, const std::shared_ptr<const topic_visibility>& visible_topics,
                      const surroundings& s, now_t now);
  bool has_hidden(const member& m, const surroundings& s) const;
  std::vector<const metadata::topic*> topics_of_pattern(const member& m, const surroundings& s);
  void forget_former_members(const std::vector<const member*>& members);
  void assign(consumer_draft& draft, const assignment_question& topics, const surroundings& s, now_t now);

  // The reconciler: one member on its way to its target (consumer_steps.cpp).
  bool reconcile(consumer_draft& draft, const std::string& id, const partition_list* owned, now_t now);
  bool confirm_revocation(consumer_draft& draft, const std::string& id, const partition_list* owned);
  void note_progress(const consumer_draft& draft, const std::string& id, now_t now);
  bool is_anything_free(const consumer_draft& draft, const member& m);
  held_partitions& held(const consumer_draft& draft);
  void release(const member& m);

  // Members of the classic protocol (consumer_classic.cpp).
  std::optional<join_answer> admit(const consumer_draft& draft, const join_request& r, const std::string& new_member_id,
                                   const surroundings& s) const;
  protocol::error_code check_claim(const member_claim& claim) const;
  static std::string common_protocol(const consumer_draft& draft,
                                     const std::vector<metadata::classic_protocol>& offered);
  std::optional<stored_group> classic_form(const consumer_draft& draft, const surroundings& s) const;

  // Time and what follows from records (consumer_group.cpp).
  void renew_session(const member& m, now_t now);
  void resync();
  void write_changes(consumer_draft& draft, const surroundings& s, group_effects& out);
  void refresh_settings(const surroundings& s, now_t now);
  std::int32_t interval_ms(const member& m, duration latency, const surroundings& s) const;

  const stored_consumer_group* stored_ = nullptr;
  bool is_own_change_ = false;  // replayed() is about to be called for this group's own decision
  now_t now_;
  std::int32_t session_timeout_ms_ = 0;
  std::map<std::string, std::string, std::less<>> static_members_;  // instance id -> member id
  std::size_t behind_ = 0;
  std::optional<held_partitions> held_;  // while some member is behind
  topic_views views_;
  std::uint64_t seen_topics_ = UINT64_MAX;  // surroundings::topics_version
  std::uint64_t seen_hash_ = 0;             // of those topics: the topics_hash of the state, once stored
  bool are_rights_new_ = false;             // a member's rights were looked up for the first time
  time_point assigned_at_ = time_point::min();
  std::size_t assigned_count_ = 0;            // partitions
  time_point assign_at_ = time_point::max();  // the epoch has risen, but the last assignment was just made
  // The classic group that this one has become. If all members have their partitions they go on without a rebalance.
  struct classic_successor {
    stored_group state;
    std::vector<std::vector<member_protocol>> protocols{};  // of each member
  };
  std::optional<classic_successor> successor_;
};

// What the runtime needs from every kind of group (runtime/group_kind.hpp).
const char* state_name(const consumer_group& group) noexcept;
const char* type_name(const consumer_group& group) noexcept;
group_description describe(const consumer_group& group);
offsets_use use_of_offsets(const consumer_group& group);

// The name of a replicated group's state, as tools print it: "Reconciling".
const char* state_name(const stored_consumer_group& group) noexcept;

}  // namespace jackdaw::coordinator
