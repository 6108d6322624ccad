// The first step of a quorum recovery from a partial copy of the log (partial_copies.hpp).
#pragma once

#include "jackdaw/raft/raft_node.hpp"

namespace jackdaw::raft {

// Describes the snapshot with which a partial node replaces its log before it calls recover(next). Fails if that call
// would. Changes nothing.
//
// The snapshot takes the omitted records from an older copy, so it is not the state after any entry of the log. It
// therefore forks the log under the ID `log`, one entry after its end and in a term of its own. Every other node must
// install it, even one with the same last entry. After a crash, this node cannot pass it off as the old log.
result<snapshot_info> recovery_snapshot(const raft_node& n, const raft_config& config, const voter_set& next,
                                        raft_term highest_term, const uuid& log);

}  // namespace jackdaw::raft
