// Which partitions a broker must not serve while its metadata is stale (liveness/self_fencing.hpp).
#pragma once

#include <algorithm>

#include "context/partition_key.hpp"
#include "context/shard_context.hpp"
#include "partitions/partition.hpp"

namespace jackdaw::broker {

// The controller has moved every leadership that another in-sync replica could take. That includes followers that this
// leader has proposed for the ISR, because its image does not show the result. `p` is null if the log is not open.
inline bool is_stale_replica(const shard_context& shard, const partition_key& key, const partition* p) {
  if (!shard.monitor().self_fenced_since()) return false;
  const auto* state = shard.image->find_partition(key.topic_id, key.partition);
  if (state == nullptr) return false;
  const auto* l = p != nullptr ? p->as_leading() : nullptr;
  return !shard.monitor().keeps_leaderships() || (l != nullptr && l->core.has_proposed_follower()) ||
         std::any_of(state->isr.begin(), state->isr.end(), [&](broker_id id) { return id != shard.node_id(); });
}

}  // namespace jackdaw::broker
