// Kafka's replication quotas (KIP-73) on one shard: which replicas are throttled, and how long replicas wait that
// aren't in sync. The rates belong to the node (node_pools).
#pragma once

#include <cstdint>

#include "context/shard_context.hpp"
#include "jackdaw/base/shared_rate.hpp"
#include "partitions/partition.hpp"
#include "partitions/partition_events.hpp"
#include "partitions/topic_configs.hpp"

namespace jackdaw::broker {

class replication_throttle {
 public:
  using side = replication_side;

  replication_throttle(shard_context& shard, topic_configs& configs) : shard_(shard), configs_(configs) {}

  // Whether this broker's replica is throttled, as that of a leader or of a follower. Costs nothing while there is no
  // limit.
  bool concerns(side s, const partition& p);
  // How long until more may be copied; zero: at once.
  duration wait(side s) const { return rate(s).wait(shard_.now.steady); }
  // Before copying for a replica that isn't in sync. Keep the reservation until used() has counted the copy.
  shared_rate::reservation reserve(side s, std::int64_t bytes) { return rate(s).reserve(bytes, shard_.now.steady); }
  // Bytes that were copied, those of replicas in sync included.
  void used(side s, std::int64_t bytes) { rate(s).charge(bytes, shard_.now.steady); }

 private:
  shared_rate& rate(side s) const noexcept;

  shard_context& shard_;
  topic_configs& configs_;
};

}  // namespace jackdaw::broker
