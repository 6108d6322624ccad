// Which partitions a broker must not serve while its metadata is stale (quorum/self_fencing.hpp).
#pragma once

#include <algorithm>

#include "context/partition_key.hpp"
#include "context/shard_context.hpp"

namespace jackdaw::broker {

// The controller has moved every leadership that another in-sync replica could take.
inline bool is_stale_replica(const shard_context& shard, const partition_key& key) {
  if (!shard.monitor().self_fenced_since()) return false;
  const auto* state = shard.image->find_partition(key.topic_id, key.partition);
  return state != nullptr &&
         std::any_of(state->isr.begin(), state->isr.end(), [&](broker_id id) { return id != shard.node_id(); });
}

}  // namespace jackdaw::broker
