// Which shard hosts a partition. Every shard computes the same result, without a table.
#pragma once

#include <cstdint>
#include <functional>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::broker {

inline constexpr shard_id control_shard_id{0};

// With four or more shards, shard 0 hosts no partitions, so a stalled data disk cannot block the controller.
constexpr std::uint32_t data_shard_count(std::uint32_t shards) noexcept { return shards < 4 ? shards : shards - 1; }

// A topic's partitions are assigned round-robin, starting at a shard that depends on the topic.
inline shard_id partition_owner(const uuid& topic, partition_id partition, std::uint32_t shards) noexcept {
  const auto start = static_cast<std::uint32_t>(std::hash<uuid>{}(topic) >> 32);
  const auto owners = data_shard_count(shards);
  return shard_id{shards - owners + (start % owners + static_cast<std::uint32_t>(partition.value())) % owners};
}

}  // namespace jackdaw::broker
