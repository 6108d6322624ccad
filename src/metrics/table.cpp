#include "jackdaw/metrics/table.hpp"

#include "jackdaw/base/assert.hpp"
#include "rows.hpp"

namespace jackdaw::metrics {
namespace {

constexpr std::string_view topic_remarks =
    "Each topic with traffic has a series. The series without a `topic` label is the broker total, including "
    "deleted topics. Filter by `topic!=\"\"` or `topic=\"\"`; an unfiltered sum counts traffic twice.";
constexpr std::string_view request_remarks =
    "The `request` label is the API name. `Fetch` is the total of `FetchConsumer` and `FetchFollower`. Fetch "
    "latency includes waiting for new records, so alert on `Produce` latency instead. The purgatory size counts a"
    " waiting produce request once per partition.";
constexpr std::string_view partition_remarks =
    "Every replica reports the first three metrics. The partition leader reports the others, or the active "
    "controller if the partition is offline, so the cluster has one series per partition.";
constexpr std::string_view group_remarks =
    "Each broker reports offsets, lag and their sums for the partitions that it leads. Aggregate across nodes "
    "with `sum`, or with `max` for metrics in seconds. As in Kafka, lag in records counts offsets, so a trailing "
    "transaction marker leaves a caught-up group with a lag of 1. Alert on lag in seconds, which is 0 in that "
    "case from the second scrape on. The active controller reports member and group counts.";
constexpr std::string_view link_remarks =
    "Only clusters with [cluster links](../operations/cluster-links.md) export these metrics. Each broker reports the "
    "mirror partitions that it leads. The link coordinator reports the sync age and the states of links and mirrors. "
    "A paused link has no lag, sync age or failing partitions.";
constexpr std::string_view tiering_remarks =
    "Only brokers with [tiered storage](../operations/tiered-storage.md) export these metrics. Each reports sizes and "
    "lag for the partitions that it leads. The series without a `topic` label is the broker total.";
constexpr std::string_view cluster_remarks =
    "Every node reports the same value for cluster-wide metrics. Aggregate them with `max`, not `sum`.";

std::array<const metric_row*, metric_count> rows_by_id() noexcept {
  std::array<const metric_row*, metric_count> all{};
  for (const auto& section : sections()) {
    for (const auto& row : section.rows) all[static_cast<std::size_t>(row.id)] = &row;
  }
  return all;
}

}  // namespace

std::span<const metric_section> sections() noexcept {
  static const metric_section all[] = {
      {"Topic traffic", topic_remarks, rows::topic_rows()},
      {"Requests", request_remarks, rows::request_rows()},
      {"Connections and quotas", "", rows::connection_rows()},
      {"Partitions", partition_remarks, rows::partition_rows()},
      {"Consumer groups", group_remarks, rows::group_rows()},
      {"Replication and storage", "", rows::replica_rows()},
      {"Tiered storage", tiering_remarks, rows::tiering_rows()},
      {"Cluster links", link_remarks, rows::link_rows()},
      {"Cluster and metadata quorum", cluster_remarks, rows::cluster_rows()},
      {"Process", "", rows::process_rows()},
  };
  return all;
}

const metric_row& row_of(metric m) noexcept {
  static const auto by_id = rows_by_id();
  const auto* row = by_id[static_cast<std::size_t>(m)];
  JD_ASSERT(row != nullptr, static_cast<std::size_t>(m));
  return *row;
}

std::string_view type_of(const metric_row& row, const metric_name& name) noexcept {
  if (row.kind == metric_kind::summary) return "summary";
  if (row.kind == metric_kind::histogram) return "histogram";
  // OpenMetrics ties counters to this ending, and Kafka's exporters don't keep to it.
  const bool ends_as_counter = name.text.ends_with("_total");
  if ((row.kind == metric_kind::counter) != ends_as_counter) return "untyped";
  return ends_as_counter ? "counter" : "gauge";
}

}  // namespace jackdaw::metrics
