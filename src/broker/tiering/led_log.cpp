#include "led_log.hpp"

#include <algorithm>

#include "context/node_pools.hpp"
#include "partitions/partition_store.hpp"
#include "upload_eligibility.hpp"

namespace jackdaw::broker {
namespace {

task<> remove_discarded_objects(shard_context& shard, std::vector<std::string> keys) {
  co_await remove_objects(shard, std::move(keys), "upload abandoned");
}

}  // namespace

broker::partition* led_log::partition() const {
  auto* p = has_ended ? nullptr : partitions.find_open(key);
  if (p == nullptr || !may_upload(*p, *shard.image)) return nullptr;
  const auto& config = p->log().config();
  return config.remote_storage_enable && config.remote_generation == generation.value() ? p : nullptr;
}

const metadata::remote_log& led_log::remote() const {
  return metadata::log_or_empty(shard.image->find_remote_log(key.topic_id, key.partition));
}

tier::local_view led_log::view_of(const broker::partition& p) const {
  return {.segments = log::local_segments(p.log(), std::max(remote().end, p.log().log_start_offset())),
          .log_start = p.log().log_start_offset(),
          .local_start = p.log().local_log_start_offset(),
          .last_stable = p.last_stable_offset(),
          .high_watermark = p.high_watermark(),
          .now = shard.now.wall,
          .source_start = p.source_start(),
          .retention_below = p.limits().retention_below,
          .cluster_time = shard.pools().cluster_time.for_expiry(shard.now, p.log().config().retention_ms)};
}

void led_log::request_sweep(offset from) {
  sweep_from = std::min(sweep_from.value_or(from), from);
  // The jitter spreads the sweeps that follow a failover.
  const auto interval = duration_of_ms(shard.config().remote.sweep_interval_ms);
  if (sweep_at == time_point::max())
    sweep_at = shard.now.steady + interval + interval / 1000 * static_cast<std::int64_t>(shard.random.below(500));
}

void led_log::discard(const metadata::remote_range& range) const {
  // The range can have been committed just before it expired or its generation ended. The deletion of expired ranges,
  // or of that generation, then removes it after the undo period.
  const metadata::remote_deletion ended{key.topic_id, generation};
  const bool is_obsolete = range.end <= remote().start || shard.image->remote_deletions().find(ended) != nullptr;
  if (is_obsolete && deletion_schedule_of(shard).has_undo_period()) return;
  using enum tier::object_kind;
  const auto where = location();
  std::vector<std::string> keys{tier::key_of(where, range, range.level > 0 ? manifest : index)};
  if (range.level == 0) keys.push_back(tier::key_of(where, range, log));
  background->spawn(remove_discarded_objects(shard, std::move(keys)));
}

}  // namespace jackdaw::broker
