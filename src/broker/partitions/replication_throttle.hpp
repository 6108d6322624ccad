// Kafka's replication quotas (KIP-73) on one shard: which replicas are throttled, and how long replicas wait that
// aren't in sync. A quota holds for the broker: each shard counts the bytes that all shards copy, and hears of the
// others' by messages.
#pragma once

#include <array>
#include <cstdint>

#include "context/shard_context.hpp"
#include "hosted_partition.hpp"
#include "jackdaw/security/replication_rate.hpp"
#include "partition_events.hpp"
#include "topic_configs.hpp"

namespace jackdaw::broker {

class replication_throttle {
 public:
  using side = replication_side;

  replication_throttle(shard_context& shard, partition_events& events, topic_configs& configs);

  // The limits may have changed.
  void settings_changed();
  // Whether this broker's replica is throttled, as that of a leader or of a follower. Costs nothing while there is no
  // limit.
  bool concerns(side s, const hosted_partition& p);
  // How long until more may be copied; zero: at once.
  duration wait(side s) const { return rate(s).wait(shard_.now.steady); }
  std::int64_t portion(side s) const noexcept { return rate(s).portion(); }
  // Bytes that this shard copied, those of replicas in sync included.
  void used(side s, std::int64_t bytes);
  // Bytes that another shard copied.
  void learn(side s, std::int64_t bytes);
  // Tells the other shards how many bytes this one copied.
  void end_of_batch();

 private:
  const security::replication_rate& rate(side s) const noexcept { return rates_[static_cast<std::size_t>(s)]; }
  security::replication_rate& rate(side s) noexcept { return rates_[static_cast<std::size_t>(s)]; }

  shard_context& shard_;
  partition_events& events_;
  topic_configs& configs_;
  std::array<security::replication_rate, 3> rates_;
  std::array<std::int64_t, 3> unreported_{};
};

}  // namespace jackdaw::broker
