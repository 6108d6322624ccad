// Which shard hosts a partition. Every shard computes the same result, without a table.
#pragma once

#include <cstdint>
#include <functional>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::broker {

inline constexpr shard_id control_shard_id{0};

// With four or more shards, shard 0 hosts no partitions, so a stalled data disk cannot block the controller.
constexpr std::uint32_t data_shard_count(std::uint32_t shards) noexcept { return shards < 4 ? shards : shards - 1; }

// A topic's partitions are assigned round-robin, and each round starts at a pseudorandom shard. With a fixed start, a
// broker that leads every third partition would use only a third of 3, 6 or 15 shards.
inline shard_id partition_owner(const uuid& topic, partition_id partition, std::uint32_t shards) noexcept {
  const auto owners = data_shard_count(shards);
  const auto index = static_cast<std::uint32_t>(partition.value());
  std::uint64_t turn = index / owners * 0x9e3779b97f4a7c15;
  turn = (turn ^ turn >> 32) * 0xd6e8feb86659fd93;
  const auto start = static_cast<std::uint32_t>((std::hash<uuid>{}(topic) + turn) >> 32);
  return shard_id{shards - owners + (start % owners + index % owners) % owners};
}

}  // namespace jackdaw::broker
