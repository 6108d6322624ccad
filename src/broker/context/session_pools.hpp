// The node-wide limits for fetch sessions. Thread-safe.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>

#include "jackdaw/base/shared_budget.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

// Followers have their own pool, so neither they nor consumers can displace the other.
struct fetch_session_pools {
  struct pool {
    shared_budget slots;
    shared_budget bytes;
  };
  // Only a safeguard: the numbers of brokers and replicas bound what followers need.
  static constexpr std::size_t follower_slots_min = 4096;
  static constexpr std::size_t follower_bytes_min = 16 * 1024 * 1024;

  fetch_session_pools(std::size_t slots, std::size_t bytes, std::size_t follower_bytes = 0)
      : consumers{shared_budget(slots), shared_budget(bytes)},
        followers{shared_budget(std::max(slots, follower_slots_min)),
                  shared_budget(std::max({bytes, follower_bytes, follower_bytes_min}))} {}

  pool consumers;
  pool followers;
  // The earliest time at which all shards may be asked again to evict their idle sessions.
  std::atomic<time_point> next_eviction{time_point::min()};
};

}  // namespace jackdaw::broker
