// The voters at the very beginning, before the metadata log names them.
#pragma once

#include "context/shard_context.hpp"
#include "jackdaw/raft/types.hpp"

namespace jackdaw::broker {

// What the metadata directory was formatted with (`jackdaw storage format`), else what the settings say: the voters of
// controller.quorum.voters, else this node alone, else none, if the node is told where to look for a quorum. An error:
// the file can't be read.
result<raft::voter_set> first_voters(const shard_context& control_shard);

}  // namespace jackdaw::broker
