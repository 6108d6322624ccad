// Waits for a node-wide limit on jobs that use the object store.
#pragma once

#include "context/node_pools.hpp"
#include "context/waits.hpp"

namespace jackdaw::broker {

// The tasks of all shards get their slots in request order, those with less `headroom` first.
inline task<budget_lease> acquire_store_slot(shard_context& shard, shared_budget* slots, std::size_t headroom = 0) {
  wait_list granted;
  budget_waiter waiter(*slots, shard.pools().waker(shard.id(), [&granted] { granted.wake_all(); }));
  while (true) {
    if (auto slot = waiter.acquire(1, headroom)) co_return slot;
    co_await granted.wait();
  }
}

}  // namespace jackdaw::broker
