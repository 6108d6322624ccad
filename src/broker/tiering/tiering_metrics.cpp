#include "tiering_metrics.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "backup_leaders.hpp"
#include "jackdaw/log/tiered.hpp"
#include "metrics/walk_stretch.hpp"
#include "remote_cache.hpp"
#include "store_jobs.hpp"
#include "tiering.hpp"
#include "tiering_pools.hpp"
#include "upload_status.hpp"

namespace jackdaw::broker {
namespace {

void add_retention_usage(const log::partition_log& local, const metadata::remote_log* remote, label_set labels,
                         chosen_samples& out) {
  const auto add = [&](metric m, std::uint64_t size_bytes, std::int64_t limit) {
    if (limit > 0) out.add(m, 100 * static_cast<double>(size_bytes) / static_cast<double>(limit), labels);
  };
  auto total_bytes = local.size_bytes();
  if (remote != nullptr) {
    total_bytes = static_cast<std::uint64_t>(remote->size_bytes());
    for (const auto& segment : log::local_segments(local, remote->end)) total_bytes += segment.size_bytes;
  }
  add(metric::remote_retention_percent, total_bytes, local.config().retention_bytes);
  add(metric::remote_local_retention_percent, local.size_bytes(), local.config().effective_local_retention_bytes());
}

void add_quota_delays(const metrics::time_distribution& recent, metric average, metric maximum, chosen_samples& out) {
  // The distribution's own sum covers the lifetime of the process.
  double sum_ms = 0;
  double count = 0;
  for (const auto& bucket : recent.buckets) {
    sum_ms += metrics::time_distribution{.buckets = {bucket}}.quantile_ms(1) * static_cast<double>(bucket.count);
    count += static_cast<double>(bucket.count);
  }
  out.add(average, count > 0 ? sum_ms / count : 0);
  out.add(maximum, recent.quantile_ms(1));
}

void add_node_tiering_gauges(shard_state& shard, chosen_samples& out) {
  const auto idle = [](std::size_t busy, std::int32_t threads) {
    return std::max(0.0, 1 - static_cast<double>(busy) / threads);
  };
  auto& remote_pools = tiering_pools_of(shard);
  out.add(metric::remote_marker_verified, remote_pools.remote_marker == marker_state::present);
  out.add(metric::remote_root_owned, remote_pools.remote_owner != owner_state::other);
  out.add(metric::remote_deletions_suspended, !check_deletions_allowed(shard).has_value());
  const auto& activity = shard.partitions.tiering_counters();
  out.add(metric::remote_deletions_waiting, activity.waiting_record_bytes + activity.waiting_snapshot_bytes);
  const auto uploads = remote_pools.remote_uploads.used() + remote_pools.remote_priority_uploads.used();
  out.add(metric::remote_copiers_idle, idle(uploads, shard.dynamic.remote.copier_threads));
  const auto cache = remote_pools.remote_objects->objects.lock();
  out.add(metric::remote_readers_idle, idle(cache->loading(), shard.dynamic.remote.reader_threads));
  out.add(metric::remote_reader_queue_size, cache->queued());
  out.add(metric::remote_cache_bytes, cache->chunk_bytes());
}

class tiering_metrics {
 public:
  tiering_metrics(shard_state& shard, const tiering& tiers, chosen_samples& out)
      : shard_(shard), tiers_(tiers), out_(out) {}

  // A partition of a tiered topic that this shard owns.
  void add(const metadata::topic& topic, partition_id id);
  // After the topic's partitions.
  void finish(const metadata::topic& topic);
  // After all topics.
  void add_totals();

 private:
  struct gauges {
    std::int64_t size_bytes = 0;
    std::int64_t segments = 0;
    std::int64_t copy_lag_bytes = 0;
    std::int64_t copy_lag_segments = 0;
    std::int64_t delete_lag_bytes = 0;
    std::int64_t delete_lag_segments = 0;
    duration oldest_pending{};
    duration local_only_age{};
    duration recovery_point_overdue{};
  };
  void add_gauges(const gauges& values, label_set labels);

  shard_state& shard_;
  const tiering& tiers_;
  chosen_samples& out_;
  std::optional<gauges> topic_;  // empty unless this shard leads a partition of the current topic
  gauges total_;
};

void tiering_metrics::add(const metadata::topic& topic, partition_id id) {
  if (!shard_.is_in_service || topic.partition(id).leader != shard_.node_id() || !shard_.image->is_tiered(topic.id()))
    return;
  const auto* remote = shard_.image->find_remote_log(topic.id(), id);
  const auto* p = shard_.partitions.find_open({topic.id(), id});
  const auto status = p != nullptr ? upload_status_of(tiers_, *p) : upload_status{};
  if (!topic_) topic_ = gauges{};
  for (auto* sum : {&*topic_, &total_}) {
    sum->size_bytes += remote != nullptr ? remote->size_bytes() : 0;
    sum->segments += remote != nullptr ? remote->segment_count() : 0;
    sum->copy_lag_bytes += status.copy_lag_bytes;
    sum->copy_lag_segments += status.copy_lag_segments;
    sum->delete_lag_bytes += status.delete_lag_bytes;
    sum->delete_lag_segments += status.delete_lag_segments;
    sum->oldest_pending = std::max(sum->oldest_pending, status.oldest_pending);
    sum->local_only_age = std::max(sum->local_only_age, status.local_only_age);
    sum->recovery_point_overdue = std::max(sum->recovery_point_overdue, status.recovery_point_overdue);
  }
  if (p != nullptr && p->log().config().effective_local_retention_bytes() >= 0)
    add_retention_usage(p->log(), remote, out_.keep({topic.name(), label_value(id.value())}), out_);
}

void tiering_metrics::finish(const metadata::topic& topic) {
  const auto& counters = shard_.partitions.tiering_counters().topics;
  const auto found = counters.find(topic.id());
  if (!topic_ && found == counters.end()) return;
  const auto name = out_.keep({topic.name()});
  // Counters start at 0, so that increase() sees the first error.
  const auto counts = found != counters.end() ? found->second : tiering_activity::topic_counters{};
  counts.for_each([&](metric m, std::uint64_t count) { out_.add(m, count, name); });
  if (topic_) add_gauges(*topic_, name);
  topic_.reset();
}

void tiering_metrics::add_gauges(const gauges& values, label_set labels) {
  out_.add(metric::remote_log_size_bytes, values.size_bytes, labels);
  out_.add(metric::remote_log_metadata_count, values.segments, labels);
  out_.add(metric::remote_log_size_computation_time, 0, labels);
  out_.add(metric::remote_copy_lag_bytes, values.copy_lag_bytes, labels);
  out_.add(metric::remote_copy_lag_segments, values.copy_lag_segments, labels);
  out_.add(metric::remote_delete_lag_bytes, values.delete_lag_bytes, labels);
  out_.add(metric::remote_delete_lag_segments, values.delete_lag_segments, labels);
  const auto add_time = [&](metric m, duration time) {
    out_.add(m, std::chrono::duration<double>(time).count(), labels);
  };
  add_time(metric::remote_oldest_pending_age, values.oldest_pending);
  add_time(metric::remote_recovery_point_age, values.local_only_age);
  add_time(metric::remote_recovery_point_overdue, values.recovery_point_overdue);
}

void tiering_metrics::add_totals() {
  auto& activity = shard_.partitions.tiering_counters();
  // A request can complete after its topic was deleted.
  std::erase_if(activity.topics,
                [this](const auto& entry) { return shard_.image->find_topic(entry.first) == nullptr; });
  const auto now = shard_.now.steady;
  const auto add_count = [this](metric m, std::uint64_t count) { out_.add(m, count); };
  activity.total.for_each(add_count);
  activity.events.for_each(add_count);
  add_gauges(total_, {});
  out_.add_times(metric::remote_download_time, activity.downloads.read(now));
  add_quota_delays(activity.copy_throttle.read(now), metric::remote_copy_throttle_avg, metric::remote_copy_throttle_max,
                   out_);
  add_quota_delays(activity.fetch_throttle.read(now), metric::remote_fetch_throttle_avg,
                   metric::remote_fetch_throttle_max, out_);
  if (const auto at = activity.snapshot_current_at)
    out_.add(metric::remote_snapshot_age, std::chrono::duration<double>(now - *at).count());
  if (const auto at = activity.checkpoint_complete_at)
    out_.add(metric::remote_checkpoint_age, std::chrono::duration<double>(now - *at).count());
  out_.add(metric::remote_backup_lag, std::chrono::duration<double>(tiers_.backups->lag()).count());
  if (shard_.id() == control_shard_id) add_node_tiering_gauges(shard_, out_);
}

}  // namespace

task<> add_tiering_metrics(shard_state& shard, const tiering* tiers, chosen_samples* out) {
  tiering_metrics sums(shard, *tiers, *out);
  walk_stretch stretch(shard);
  const auto image = shard.image;
  for (auto at = image->topics().begin(); at != image->topics().end(); ++at) {
    const auto& topic = *at.value();
    const auto count = image->is_tiered(topic.id()) ? topic.partition_count() : 0;
    for (std::int32_t i = 0; i < count; ++i) {
      if (shard.owner_of(topic.id(), partition_id{i}) == shard.id()) sums.add(topic, partition_id{i});
      if (i % partitions_at_a_time == 0 && stretch.is_over()) co_await stretch.begin_next();
    }
    sums.finish(topic);
    if (stretch.is_over()) co_await stretch.begin_next();
  }
  sums.add_totals();
}

}  // namespace jackdaw::broker
