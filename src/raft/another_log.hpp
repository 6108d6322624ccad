// Two clusters with one id, each with a metadata log: a node that meets the leader of the other one doesn't follow it.
#pragma once

#include "jackdaw/raft/raft_node.hpp"

namespace jackdaw::raft {

// Whether this node is the only voter and has committed an entry: no other node leads its log.
bool votes_alone(const raft_node& n, const raft_config& self);

// Whether the message's sender leads another log. Nodes may have begun a log of their own because their settings don't
// name the other nodes, or while those were away. A leader has all committed entries (3.6.3).
bool leads_another_log(const raft_node& n, const log_view& log, const raft_config& self, const message& m);

// The last entry that the sender, a leader, says to have; 0: it doesn't say.
raft_index last_of(const message& m);

// The last messages of a leader that was deposed, or has removed itself, may still be on their way. One that leads
// another log goes on.
bool may_be_late(const message& m, raft_term term, overtaken_leader& known, time_point now, duration patience);

// Says to an operator how the two logs came to be, and which one to keep.
error began_by_mistake(broker_id leader, raft_index own, raft_index theirs);

// Whether a log that ends at `last` has entries that a recovery abandoned.
bool is_beyond_a_fork(const log_position& last, const voter_set& voters);

// Adds to a leader's message what the receiver needs to decide whether it can follow the leader's log.
message with_history(message m, const raft_node& leader);

}  // namespace jackdaw::raft
