#include "replication_throttle.hpp"

#include <utility>

namespace jackdaw::broker {
namespace {

security::rate_window window_of_replication(const broker_config& config) {
  return {static_cast<std::uint32_t>(std::min(config.replication_quota_window_num, 3600)),
          std::chrono::seconds(std::min(config.replication_quota_window_size_seconds, 86400))};
}

}  // namespace

replication_throttle::replication_throttle(shard_context& shard, partition_events& events, topic_configs& configs)
    : shard_(shard),
      events_(events),
      configs_(configs),
      rates_{security::replication_rate(window_of_replication(shard.config())),
             security::replication_rate(window_of_replication(shard.config())),
             security::replication_rate(window_of_replication(shard.config()))} {
  settings_changed();
}

void replication_throttle::settings_changed() {
  rate(side::leader).set_limit(shard_.dynamic.leader_replication_throttled_rate, shard_.now.steady);
  rate(side::follower).set_limit(shard_.dynamic.follower_replication_throttled_rate, shard_.now.steady);
  rate(side::balancing).set_limit(shard_.dynamic.auto_balance_throttle, shard_.now.steady);
}

bool replication_throttle::concerns(side s, const hosted_partition& p) {
  if (s == side::balancing) return p.is_balancing;
  if (!rate(s).has_limit()) return false;
  const auto* topic = shard_.image->find_topic(p.topic_id);
  return topic != nullptr && configs_.throttled(*topic, s).contains(p.name.partition);
}

void replication_throttle::used(side s, std::int64_t bytes) {
  rate(s).used(bytes, shard_.now.steady);
  unreported_[static_cast<std::size_t>(s)] += bytes;
}

void replication_throttle::learn(side s, std::int64_t bytes) { rate(s).used(bytes, shard_.now.steady); }

void replication_throttle::end_of_batch() {
  for (const auto s : {side::leader, side::follower, side::balancing}) {
    const auto bytes = std::exchange(unreported_[static_cast<std::size_t>(s)], 0);
    if (bytes != 0 && shard_.shard_count() > 1) events_.throttled_bytes(s, bytes);
  }
}

}  // namespace jackdaw::broker
