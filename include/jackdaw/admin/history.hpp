// The cluster's throughput, latency and lag over the last hour, merged from the samples that each broker keeps.
#pragma once

#include "jackdaw/admin/statistics.hpp"
#include "jackdaw/protocol/messages/describe_statistics.hpp"

namespace jackdaw::admin {

struct history_point {
  std::int64_t time_ms = 0;                // the end of the interval
  std::int32_t brokers = 0;                // that have samples in the interval
  std::vector<broker_id> missing_brokers;  // if there are any, the values are lower bounds
  traffic_rates rates;
  // Percentiles cannot be added, so these are the highest of any broker and sample. Unknown without requests.
  std::optional<double> produce_p50_ms;
  std::optional<double> produce_p99_ms;
  std::optional<double> fetch_p50_ms;
  std::optional<double> fetch_p99_ms;
  // At the end of the interval.
  std::optional<std::int64_t> lag;
  std::optional<double> lag_seconds;
};

struct cluster_history {
  std::int64_t interval_ms = 0;
  std::vector<history_point> points;  // oldest first
};

// One broker's, oldest first.
using history_samples = std::vector<protocol::describe_statistics_response::sample>;

// Lengthens the interval as needed to return at most `points_max` points, which must be at least 2. A broker that is
// down or did not respond has no samples.
cluster_history merge_history(const std::map<broker_id, history_samples>& brokers, std::int64_t points_max);

// Requires DESCRIBE on the cluster.
cluster_history read_history(net::client& client, std::chrono::minutes length, std::int64_t points_max,
                             omissions& omitted);

}  // namespace jackdaw::admin
