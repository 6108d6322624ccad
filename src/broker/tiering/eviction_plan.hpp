// Which uploaded segments leave a data directory that is filling up.
#pragma once

#include <cstdint>
#include <unordered_map>
#include <vector>

#include "context/partition_key.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

struct evictable_segment {
  partition_key key;
  offset end;
  std::uint64_t size_bytes = 0;
  timestamp_ms newest;  // never below that of an earlier segment of the partition
};

// The new local log start offsets.
using eviction_plan = std::unordered_map<partition_key, offset, partition_key_hash>;

// The oldest segments that together have `wanted_bytes`, or all.
eviction_plan plan_eviction(std::vector<evictable_segment> segments, std::uint64_t wanted_bytes);

// jackdaw.remote.storage.min.free.bytes for a volume of this size.
std::uint64_t min_free_bytes(std::int64_t configured, std::uint64_t volume_bytes) noexcept;

}  // namespace jackdaw::broker
