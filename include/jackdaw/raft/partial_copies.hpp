// Observers with a partial copy of the log. Their entries have the leader's indexes and terms, but lack the records
// that raft_config::reduce removes. A few observers keep a full copy, in case all voters are lost.
//
//   full --the leader asks, and hard_state::is_partial is durable--> partial --a snapshot replaces the log--> full
//
// A partial copy never leaves its node: such a node is not added as a voter, and starts no election.
#pragma once

#include <map>

#include "jackdaw/raft/config.hpp"
#include "jackdaw/raft/progress.hpp"

namespace jackdaw::raft {

copy_state copy_state_of(bool is_partial, const raft_config& config) noexcept;

// A leader's decisions on which observer gets what.
class copy_planner {
 public:
  struct leader_state {
    const voter_set& voters;
    bool are_voters_committed = false;
    raft_index first;  // of the log
    raft_index commit;
    time_point elected;
    time_point now;
  };
  // At each heartbeat. Sets progress::is_surplus, and returns an observer that must get a full copy, or null.
  progress* plan(std::map<broker_id, progress>& followers, const leader_state& leader, const raft_config& config);
  void on_appended(const entry& e, const raft_config& config);
  void on_heartbeat(raft_index last) noexcept { last_at_heartbeat_ = last; }
  // False if the node's next entries can wait for a heartbeat.
  bool has_news_for(const progress& p) const noexcept;

 private:
  raft_index last_for_all_;  // the last entry that has content for partial copies
  raft_index last_at_heartbeat_;
  time_point upgrade_due_{};  // the earliest time to replace a missing full observer
};

// The node gets no entries until there is a snapshot that includes `entry`, which it has not been sent.
void begin_upgrade(progress& p, raft_index entry, const raft_config& config, time_point now) noexcept;
// The entry that the next snapshot must include for that purpose; 0 if no node waits.
raft_index snapshot_wanted(const std::map<broker_id, progress>& followers) noexcept;

// Whether the node is known to have a full copy, and is not being asked to give it up.
bool keeps_full_copy(const std::map<broker_id, progress>& followers, broker_id id) noexcept;

void fit_to_copy(append_request& request, const progress& p, const raft_config& config);

}  // namespace jackdaw::raft
