#include "replication_throttle.hpp"

#include "context/node_pools.hpp"

namespace jackdaw::broker {

shared_rate& replication_throttle::rate(side s) const noexcept {
  auto& pools = shard_.pools();
  if (s == side::balancing) return pools.balancing;
  return s == side::leader ? pools.leader_replication : pools.follower_replication;
}

bool replication_throttle::concerns(side s, const partition& p) {
  if (s == side::balancing) return p.notes().is_balancing;
  if (!rate(s).has_limit()) return false;
  const auto* topic = shard_.image->find_topic(p.topic_id());
  return topic != nullptr && configs_.throttled(*topic, s).contains(p.name().partition);
}

}  // namespace jackdaw::broker
