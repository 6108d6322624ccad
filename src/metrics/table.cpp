#include "jackdaw/metrics/table.hpp"

#include "jackdaw/base/assert.hpp"
#include "rows.hpp"

namespace jackdaw::metrics {
namespace {

constexpr std::string_view topic_remarks =
    "Each topic that had some has a series, and the broker has one without `topic`, which has deleted topics, too: a "
    "sum "
    "over the name counts everything twice. Filter by `topic!=\"\"` or `topic=\"\"`.";
constexpr std::string_view request_remarks =
    "`request` is the API's name. Fetches have three: `FetchConsumer` and `FetchFollower` add up to `Fetch`. A fetch "
    "waits until there are records, so its times say little; alert on those of `Produce`. A Produce that waits counts "
    "once for each partition in the purgatory.";
constexpr std::string_view partition_remarks =
    "The first three are of each replica. The others come from the broker that leads the partition, and from the "
    "active "
    "controller if nobody does: so each partition has one of them in the whole cluster.";
constexpr std::string_view group_remarks =
    "A node tells of offsets and lag in the partitions that it leads, also in the sums: add up the nodes, and take "
    "`max` of seconds. Lag in records counts offsets, as Kafka does: behind a transaction's marker it stays 1 for a "
    "group that has read everything. Alert on lag in seconds, which is 0 there from the second scrape on. Members and "
    "numbers of groups come from the active controller.";
constexpr std::string_view cluster_remarks =
    "What is said of the whole cluster is the same on each node: take `max`, not `sum`.";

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
      {"Traffic of topics", topic_remarks, rows::topic_rows()},
      {"Requests", request_remarks, rows::request_rows()},
      {"Connections and quotas", "", rows::connection_rows()},
      {"Partitions", partition_remarks, rows::partition_rows()},
      {"Consumer groups", group_remarks, rows::group_rows()},
      {"Replicas and disks of a broker", "", rows::replica_rows()},
      {"The cluster and its quorum", cluster_remarks, rows::cluster_rows()},
      {"The process", "", rows::process_rows()},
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
