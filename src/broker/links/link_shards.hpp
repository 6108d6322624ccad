// Which shards of a broker run its cluster links.
#pragma once

#include <algorithm>

#include "context/shard_ownership.hpp"
#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::broker {

// A source broker gets at most this many fetch connections from a link on one broker, however many cores that has.
inline constexpr std::uint32_t link_fetchers_max = 4;

// The shard that fetches for the partitions of `owner`.
constexpr shard_id link_fetch_host(shard_id owner, std::uint32_t shards) noexcept {
  const auto first = shards - data_shard_count(shards);
  return shard_id{first + (owner.value() - first) % link_fetchers_max};
}

// Not shard 0, where large responses would delay the controller.
constexpr shard_id link_sync_shard(std::uint32_t shards) noexcept { return shard_id{shards - 1}; }

constexpr bool runs_links(shard_id shard, std::uint32_t shards) noexcept {
  const bool has_data = shard.value() >= shards - data_shard_count(shards);
  return shard == link_sync_shard(shards) || (has_data && link_fetch_host(shard, shards) == shard);
}

inline bool concerns_links(const metadata::delta& change) noexcept {
  if (!change.links.empty()) return true;
  return !change.after->links().empty() && !(change.mirrors.empty() && change.configs.empty() &&
                                             change.allocated_partitions.empty() && change.deleted_topics.empty());
}

}  // namespace jackdaw::broker
