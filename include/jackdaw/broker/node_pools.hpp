// The limits that apply to a node as a whole. All shards draw from the same pools, so no limit depends on their number.
#pragma once

#include <functional>
#include <memory>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/shared_budget.hpp"
#include "jackdaw/base/shared_rate.hpp"
#include "jackdaw/broker/session_pools.hpp"

namespace jackdaw::broker {

struct server_info;

// Every member is thread-safe.
struct node_pools {
  using post_function = std::function<void(shard_id, unique_function<void()>)>;

  node_pools(const server_info& server, post_function post);

  // A `wake` function for a budget_waiter. It runs `resume` on the shard's thread, unless the waiter is gone by then.
  unique_function<void()> waker(shard_id shard, unique_function<void()> resume) const;

  // Runs a task on a shard. Unlike environment::post, any thread may call it.
  post_function run_at;

  fetch_session_pools fetch_sessions;
  shared_budget share_sessions;

  // Bytes per second.
  shared_rate leader_replication;
  shared_rate follower_replication;
  shared_rate balancing;
  shared_rate directory_moves;
};

}  // namespace jackdaw::broker
