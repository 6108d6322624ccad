#include "entry_limit.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace jackdaw::broker {

// Nodes accept quorum messages of any size, so only the leader limits an entry. The limit is that of a response, less
// the message around the entry.
std::size_t entry_bytes_max(const shard_context& control_shard, const raft::raft_node& leader) noexcept {
  constexpr std::size_t response_bytes = 256 << 20;
  constexpr std::size_t message_overhead_bytes = 1024;
  constexpr std::size_t unreplicated_bytes = 1 << 30;
  auto bytes = std::max(response_bytes, static_cast<std::size_t>(control_shard.config().socket_request_max_bytes));
  if (leader.voters().size() == 1 && leader.followers().empty()) bytes = std::max(bytes, unreplicated_bytes);
  return bytes - message_overhead_bytes;
}

result<void> check_entry_size(shard_context& control_shard, const raft::raft_node& leader, std::size_t bytes) {
  const auto limit = entry_bytes_max(control_shard, leader);
  if (bytes <= limit) return {};
  auto why = fmt::format("Metadata log entry too large (bytes={} limit={}): split the request into smaller ones", bytes,
                         limit);
  control_shard.log(log_level::warning, why);
  return fail(errc::too_large, std::move(why));
}

}  // namespace jackdaw::broker
