#include "history.hpp"

#include <algorithm>
#include <tuple>

#include "entry/shard_calls.hpp"
#include "jackdaw/protocol/statistics_parts.hpp"
#include "member/cluster_member.hpp"
#include "usage.hpp"

namespace jackdaw::broker {
namespace {

using history_sample = statistics_response::sample;
using protocol::history_interval_ms;

struct interval_activity {
  traffic_counts traffic;
  request_times::latency_sample latencies;
  std::size_t open_logs = 0;
};

task<interval_activity> take_activity(shard_state& control_shard) {
  auto calls = gather_from_shards(control_shard, [](shard_state& there) {
    return interval_activity{there.partitions.take_traffic_sample(), there.activity.times.take_sample(),
                             there.partitions.open_count()};
  });
  const auto parts = co_await std::move(calls);
  interval_activity sum;
  for (const auto& part : parts) {
    if (!part) continue;
    sum.traffic += part->traffic;
    sum.open_logs += part->open_logs;
    for (std::size_t i = 0; i < sum.latencies.size(); ++i) sum.latencies[i].add(part->latencies[i]);
  }
  co_return sum;
}

history_sample sample_of(const interval_activity& activity, std::int64_t time_ms, duration elapsed) {
  const auto quantile_us = [](const metrics::time_distribution& times, double part) {
    return times.count == 0 ? -1
                            : static_cast<std::int32_t>(std::min<double>(times.quantile_ms(part) * 1000, INT32_MAX));
  };
  history_sample sample;
  sample.time_ms = time_ms;
  activity.traffic.add_rates_to(sample, std::max(elapsed, duration_of_ms(history_interval_ms)));
  sample.produce_p50_us = quantile_us(activity.latencies.front(), 0.5);
  sample.produce_p99_us = quantile_us(activity.latencies.front(), 0.99);
  sample.fetch_p50_us = quantile_us(activity.latencies.back(), 0.5);
  sample.fetch_p99_us = quantile_us(activity.latencies.back(), 0.99);
  return sample;
}

void append_sample(std::deque<history_sample>& history, history_sample sample) {
  // The wall clock may have been set back.
  while (!history.empty() && history.back().time_ms >= sample.time_ms) history.pop_back();
  while (!history.empty() && history.front().time_ms <= sample.time_ms - protocol::history_length_ms)
    history.pop_front();
  history.push_back(std::move(sample));
}

// Lag is the only part of a sample whose cost grows with the cluster, so the last measurement is reused while nothing
// changes, and for some intervals if there are many topics and offsets.
struct sampled_lag {
  static constexpr std::size_t busy_age_max = 12;
  static constexpr std::size_t idle_age_max = 48;  // within the retention of stall_tracker
  static constexpr std::size_t rows_per_interval = 10'000;

  std::int64_t records = -1;
  std::int64_t oldest_ms = -1;
  timestamp_ms measured_at;
  std::size_t rows = 0;
  std::size_t age = 0;  // in intervals
  // Two follow each change, because high watermarks and end gaps settle later.
  int due_measurements = 0;
  bool is_measuring = false;
  bool lacks_offsets = false;

  bool begin_measurement(bool has_changed) {
    ++age;
    if (has_changed) due_measurements = 2;
    const auto age_max = due_measurements == 0 ? idle_age_max : std::min(1 + rows / rows_per_interval, busy_age_max);
    if (is_measuring || age < age_max) return false;
    due_measurements = std::max(due_measurements - 1, 0);
    age = 0;
    is_measuring = true;
    return true;
  }
  void copy_to(history_sample& sample, timestamp_ms now) const {
    sample.lag = records;
    sample.lacks_offsets = lacks_offsets;
    // Without commits, the oldest record keeps waiting.
    const bool is_aging = oldest_ms > 0 && due_measurements == 0 && now > measured_at;
    sample.lag_ms = oldest_ms + (is_aging ? now.value - measured_at.value : 0);
  }
};

task<> measure_lag(shard_state& shard, std::shared_ptr<sampled_lag> lag) {
  statistics_request query;
  query.part = static_cast<std::int8_t>(protocol::statistics_part::usage);
  query.include_groups = true;
  auto view = co_await statistics_view::create(shard, query, nullptr);
  const bool is_known = !view->lacks_offsets();
  auto measured = co_await measure_logs(shard, view.get(), closed_logs::skip);
  const auto now = shard.now.wall;
  lag->rows = view->topics.size() + view->groups.size();
  const auto total = co_await on_worker(shard, statistics_workers, [&] {
    statistics_response::group_lag sum;
    const auto usage = sum_usage(*view, std::exchange(measured, {}), now);
    for (const auto& group : usage.group_lags) {
      sum.measured += group.measured;
      sum.lag += group.lag;
      sum.lag_ms = std::max(sum.lag_ms, group.lag_ms);
    }
    view.reset();
    return sum;
  });
  lag->records = is_known ? total.lag : -1;
  lag->oldest_ms = is_known ? total.lag_ms : -1;
  if (!is_known) lag->due_measurements = std::max(lag->due_measurements, 1);
  lag->lacks_offsets = !is_known;
  lag->measured_at = now;
  lag->rows += static_cast<std::size_t>(total.measured);
  lag->is_measuring = false;
  lag->copy_to(shard.statistics->history.back(), now);
}

task<> sample_history(shard_state& shard) {
  auto& history = shard.statistics->history;
  const auto lag = std::make_shared<sampled_lag>();
  std::tuple<raft_index, std::uint64_t, std::size_t> version;
  const auto before = co_await take_activity(shard);
  // A node that has had no traffic knows the previous interval too, so its charts never start empty.
  if (before.traffic == traffic_counts{})
    append_sample(history, sample_of(before, shard.now.wall.value / history_interval_ms * history_interval_ms, {}));
  for (auto previous = shard.now.steady;;) {
    // The margin keeps a wall clock that is being slewed from ending the same interval twice.
    constexpr std::int64_t margin_ms = 10;
    co_await pause(shard, duration_of_ms(history_interval_ms - shard.now.wall.value % history_interval_ms + margin_ms));
    const auto now = shard.now;
    const auto activity = co_await take_activity(shard);
    const auto elapsed = now.steady - std::exchange(previous, now.steady);
    append_sample(history, sample_of(activity, now.wall.value / history_interval_ms * history_interval_ms, elapsed));
    if (!shard.is_in_service || !shard.metadata) continue;
    auto& state = shard.metadata->state();
    // A partial copy replays no commits, but has an entry for each.
    const auto& image = state.groups().is_partial() ? state.committed() : shard.image;
    const std::tuple newest(image->position().index, state.groups().replays(), activity.open_logs);
    const bool is_due =
        lag->begin_measurement(std::exchange(version, newest) != newest || activity.traffic.bytes_in != 0);
    lag->copy_to(history.back(), now.wall);
    if (is_due) shard.tasks.spawn(measure_lag(shard, lag));
  }
}

}  // namespace

void start_history(shard_state& control_shard) {
  if (!std::exchange(node_statistics::on(control_shard)->is_sampling, true))
    control_shard.tasks.spawn(sample_history(control_shard));
}

}  // namespace jackdaw::broker
