#include "topic_configs.hpp"

#include <algorithm>

#include "jackdaw/base/time.hpp"
#include "jackdaw/controller/replication_defaults.hpp"
#include "jackdaw/controller/topic_names.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "topic_settings.hpp"

namespace jackdaw::broker {

const topic_configs::made& topic_configs::of(const metadata::topic& topic) {
  auto& m = made_[topic.id()];
  if (m.log) return m;
  const auto layers = layers_for_topic(*shard_.image, shard_.config(), topic.name());
  const auto settings = effective_topic_config(layers);
  auto validation = effective_record_validation(layers);
  if (validation.is_on() && !controller::is_internal_topic(topic.name()))
    m.validation = std::make_shared<const record_validation_config>(std::move(validation));
  log::log_config of_log{settings, shard_.dynamic.producer_id_expiration_ms, m.validation != nullptr,
                         shard_.image->remote_generation_of(topic.id()).value()};
  if (const auto* mirror = shard_.image->find_mirror(topic.id())) {
    const auto& skipped = shard_.image->skipped_producer_ids();
    of_log.is_mirror = mirror->is_read_only();
    of_log.foreign = {of_log.is_mirror ? leader_epoch{INT32_MAX} : mirror->promoted_epoch, skipped.first, skipped.end};
  } else if (is_restored_topic(topic)) {
    // The producers of restored batches can still be running, with other sequence numbers for this topic.
    of_log.foreign.below_epoch = topic.restored_epoch();
  }
  if (of_log.is_mirror && !has_protected_records(*shard_.image, shard_.config(), topic.name())) {
    // Only the source's log start offset deletes records. For a protected mirror, it only limits the retention.
    of_log.local_retention_ms = of_log.effective_local_retention_ms();
    of_log.local_retention_bytes = of_log.effective_local_retention_bytes();
    of_log.retention_ms = of_log.retention_bytes = -1;
  }
  if (of_log.remote_storage_enable && of_log.remote_max_local_only_ms < 0 &&
      setting<std::string>(config_scope::topic, "jackdaw.remote.backup", layers) == "all") {
    // A tiered topic has no backup, so it uploads as often as one. A segment rolls after half of this limit.
    of_log.remote_max_local_only_ms =
        2 * std::min<std::int64_t>(shard_.config().remote.snapshot_interval_ms, INT32_MAX);
  }
  m.log = std::make_shared<const log::log_config>(std::move(of_log));
  m.leader.min_insync_replicas = controller::min_isr_setting(*shard_.image, layers);
  m.leader.replica_lag_max = duration_of_ms(std::max<std::int64_t>(shard_.config().replica_lag_time_max_ms, 0));
  const auto& own = shard_.image->configs(metadata::config_resource::topic, topic.name());
  const auto throttled = [&](std::string_view key) {
    const auto found = own.find(key);
    return found == own.end() ? security::throttled_partitions()
                              : security::throttled_partitions(found->second, shard_.node_id());
  };
  m.throttled = {throttled("leader.replication.throttled.replicas"),
                 throttled("follower.replication.throttled.replicas")};
  return m;
}

}  // namespace jackdaw::broker
