// The maximum size of an entry of the metadata log. quorum::propose enforces it for every proposal.
#pragma once

#include <cstddef>

#include "context/shard_context.hpp"
#include "jackdaw/raft/raft_node.hpp"

namespace jackdaw::broker {

std::size_t entry_bytes_max(const shard_context& control_shard, const raft::raft_node& leader) noexcept;
// Logs and returns errc::too_large for an entry above the limit.
result<void> check_entry_size(shard_context& control_shard, const raft::raft_node& leader, std::size_t bytes);

}  // namespace jackdaw::broker
