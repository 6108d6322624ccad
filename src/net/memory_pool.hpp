// The node-wide memory for requests and responses. Shards draw from it through their memory_budget.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/listener_use.hpp"
#include "jackdaw/base/shared_budget.hpp"
#include "newest_waiter.hpp"

namespace jackdaw::net {

// Small requests, full producer batches, and anything larger.
inline constexpr std::size_t size_classes = 3;

// Thread-safe.
struct memory_pool {
  explicit memory_pool(std::size_t limit = 0) { set_limit(limit); }
  void set_limit(std::size_t limit) {
    all.set_limit(limit);
    complete.set_limit(limit);
    for (auto& bypass : bypasses) bypass.bytes.set_limit(limit / (&bypass == bypasses.data() ? 32 : 8));
  }

  shared_budget all;
  // The part of `all` that is released without further reading: everything except partially received requests.
  shared_budget complete;
  // In each size class, one connection at a time may exceed the limit to finish its request.
  std::array<shared_budget, size_classes> overdrafts{shared_budget(1), shared_budget(1), shared_budget(1)};
  // In each size class, memory outside `all` for the newest requests while partial requests fill the pool.
  struct bypass_memory {
    shared_budget bytes;
    newest_waiter newest;
  };
  std::array<bypass_memory, size_classes> bypasses;
};

// Each kind of listener has one pool for authenticated connections and a smaller one for the others. Nodes on the
// inter-broker listener have a reserve. It is bounded, too, because without ACLs any client can claim to be a node.
struct memory_pools {
  static constexpr std::size_t reserve_index = 6;
  static constexpr std::size_t index_of(listener_use use, bool is_unauthenticated) noexcept {
    return static_cast<std::size_t>(use) * 2 + (is_unauthenticated ? 1 : 0);
  }

  memory_pools(std::size_t limit, std::function<void(shard_id)> wake_shard) : wake(std::move(wake_shard)) {
    constexpr std::size_t unauthenticated_min = 1024 * 1024;
    for (const auto use : {listener_use::clients, listener_use::brokers, listener_use::controllers}) {
      pools[index_of(use, false)].set_limit(limit);
      pools[index_of(use, true)].set_limit(std::max(limit / 16, unauthenticated_min));
    }
    constexpr std::size_t reserve_min = 16 * 1024 * 1024;
    pools[reserve_index].set_limit(std::max(limit / 2, reserve_min));
  }

  std::function<void(shard_id)> wake;  // schedules a batch on that shard; any thread
  std::array<memory_pool, reserve_index + 1> pools;
  shared_budget node_connections{1024};  // further ones are treated as clients
};

}  // namespace jackdaw::net
