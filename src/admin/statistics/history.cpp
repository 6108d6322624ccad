#include "jackdaw/admin/history.hpp"

#include <algorithm>
#include <span>

#include "jackdaw/protocol/statistics_parts.hpp"

namespace jackdaw::admin {
namespace {

std::int64_t history_round_up(std::int64_t value, std::int64_t step) { return (value + step - 1) / step * step; }

// A broker that has yet to take the newest sample would look like a drop in throughput.
std::int64_t newest_complete_sample(const std::map<broker_id, history_samples>& brokers) {
  std::set<std::int64_t> newest{0};
  for (const auto& [id, samples] : brokers) {
    if (!samples.empty()) newest.insert(samples.back().time_ms);
  }
  return *newest.lower_bound(*newest.rbegin() - 2 * protocol::history_interval_ms);
}

void add_to_history_point(history_point& point, std::span<const history_samples::value_type> samples) {
  const auto raise = [](std::optional<double>& highest, std::int64_t thousandths) {
    if (thousandths >= 0) highest = std::max(highest.value_or(0), static_cast<double>(thousandths) / 1000);
  };
  ++point.brokers;
  for (const auto& sample : samples) {
    point.rates.add(sample, 1 / static_cast<double>(samples.size()));
    raise(point.produce_p50_ms, sample.produce_p50_us);
    raise(point.produce_p99_ms, sample.produce_p99_us);
    raise(point.fetch_p50_ms, sample.fetch_p50_us);
    raise(point.fetch_p99_ms, sample.fetch_p99_us);
  }
  if (samples.back().lag >= 0) point.lag = point.lag.value_or(0) + samples.back().lag;
  raise(point.lag_seconds, samples.back().lag_ms);
}

}  // namespace

cluster_history merge_history(const std::map<broker_id, history_samples>& brokers, std::int64_t points_max) {
  const auto newest = newest_complete_sample(brokers);
  auto oldest = newest;
  for (const auto& [id, samples] : brokers) {
    if (!samples.empty()) oldest = std::min(oldest, samples.front().time_ms);
  }
  cluster_history out;
  out.interval_ms = history_round_up((newest - oldest) / (points_max - 1) + 1, protocol::history_interval_ms);
  // Intervals are aligned, so that a refresh does not change the earlier points.
  std::map<std::int64_t, history_point> points;
  // A broker that is starting has no lag yet either, but it must not hide the lag of the others.
  std::set<std::int64_t> without_offsets;
  std::set<std::pair<std::int64_t, broker_id>> sampled;
  for (const auto& [id, samples] : brokers) {
    for (auto first = samples.begin(); first != samples.end() && first->time_ms <= newest;) {
      const auto end_ms = std::min(history_round_up(first->time_ms, out.interval_ms), newest);
      const auto last = std::find_if(first + 1, samples.end(), [end_ms](const auto& s) { return s.time_ms > end_ms; });
      add_to_history_point(points[end_ms], {first, last});
      sampled.emplace(end_ms, id);
      if ((last - 1)->lacks_offsets) without_offsets.insert(end_ms);
      first = last;
    }
  }
  for (const auto end_ms : without_offsets) {
    points[end_ms].lag.reset();
    points[end_ms].lag_seconds.reset();
  }
  for (auto& [time_ms, point] : points) {
    point.time_ms = time_ms;
    for (const auto& [id, samples] : brokers) {
      if (!sampled.contains({time_ms, id})) point.missing_brokers.push_back(id);
    }
    out.points.push_back(std::move(point));
  }
  return out;
}

cluster_history read_history(net::client& client, std::chrono::minutes length, std::int64_t points_max,
                             omissions& omitted) {
  const auto cluster = read_statistics(client, {}, omitted).cluster;
  protocol::describe_statistics_request request;
  request.part = static_cast<std::int8_t>(protocol::statistics_part::history);
  request.since_ms = wall_clock_ms() - std::chrono::milliseconds(length).count();
  const auto make = [&request](broker_id, std::int16_t) { return request; };
  std::map<broker_id, history_samples> brokers;
  for (const broker_id id : cluster.up) brokers.try_emplace(id);
  for (const broker_id id : cluster.down) brokers.try_emplace(id);
  for (auto& [id, response] : fan_out<protocol::describe_statistics_response>(client, cluster.up, make, omitted)) {
    if (response.body.error_code != protocol::error_code::none)
      throw refused("cluster history", response.body.error_code);
    brokers[id] = std::move(response.body.samples);
  }
  return merge_history(brokers, points_max);
}

}  // namespace jackdaw::admin
