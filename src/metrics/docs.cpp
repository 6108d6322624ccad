#include "docs.hpp"

#include "jackdaw/metrics/table.hpp"

namespace jackdaw::metrics {
namespace {

constexpr const char* introduction =
    R"(<!-- Generated from src/metrics. To update, run unit_metrics with JACKDAW_WRITE_DOCS=1. -->
# Metrics

Each node serves `/metrics` on its HTTP port in the Prometheus text format, or in OpenMetrics 1.0 if the `Accept` header
prefers it. `/metrics?name[]=kafka_brokers&name[]=kafka_log_log_size` computes and returns only the listed families.
See [Monitoring](../operations/monitoring.md) for scrape setup and alerts.

## Cardinality

| Source | Series | How to reduce them |
|---|---|---|
| Partitions | 14 each; none while [unallocated](../operations/storage.md#unallocated-partitions) | Exclude families by name prefix: `jackdaw.metrics.excludes=kafka_topic_partition_,kafka_log_log_` |
| Groups x partitions consumed | 2 each, for up to 50,000 per node | Lower `jackdaw.metrics.group.partitions.max`; 0 keeps only per-topic totals |
| Groups x topics | 5 each | `jackdaw.metrics.excludes=kafka_consumergroup_,jackdaw_consumergroup_` |
| Mirror topics | 2 each, on every broker that leads one of their partitions | `jackdaw.metrics.excludes=jackdaw_link_lag_records` |
| Metrics pushed by clients | Up to 10,000 | Narrow the subscription's `metrics`, or set `jackdaw.metrics.excludes=jackdaw_client_metric` |
| Clients with a quota | 2 per quota, for up to 1,000 quotas | |

## Names and types

The metric names in Kafka dashboards and alert rules depend on the exporter. Jackdaw exports the names of all the
following conventions, without an agent. One value can therefore have several names: do not sum by name prefix.

| Convention | Origin |
|---|---|
| J | The Prometheus JMX exporter with its Kafka rules or Strimzi's |
| C | The JMX exporter with Confluent's rules, also used by Grafana's Kafka integration |
| E | kafka_exporter |
| A | Names used in articles but by no exporter |
| own | Jackdaw only; Kafka has no equivalent |

- Counters and histograms start at 0 when the process starts. A counter whose name does not end in `_total` is exported
  as `untyped`; `rate()` still works.
- Summaries report the quantiles 0.5, 0.75, 0.95, 0.98, 0.99 and 0.999 over the last five minutes, with an error of at
  most 3.2%. The quantiles are 0 if there were no samples. `_count` and `_sum` cover the lifetime of the process.
- In the tables, ″ marks an alias of the metric above it.
)";

std::string_view word_of(metric_kind kind) noexcept {
  switch (kind) {
    case metric_kind::counter: return "counter";
    case metric_kind::gauge: return "gauge";
    case metric_kind::summary: return "summary";
    case metric_kind::histogram: return "histogram";
  }
  return "";
}

std::string letters_of(dialect known_from) {
  constexpr std::pair<dialect, const char*> letters[] = {{dialect::jmx, "J"},
                                                         {dialect::confluent, "C"},
                                                         {dialect::exporter, "E"},
                                                         {dialect::article, "A"},
                                                         {dialect::jackdaw, "own"}};
  std::string out;
  for (const auto& [one, letter] : letters) {
    if (!has(known_from, one)) continue;
    if (!out.empty()) out += ' ';
    out += letter;
  }
  return out;
}

// For metrics whose last label has a fixed set of values. The system test metrics_test.py compares a scrape with them.
std::string_view label_values_of(metric m) noexcept {
  switch (m) {
    case metric::delayed_operations: return "`Fetch` `Produce`";
    case metric::denials: return "some of `TOPIC` `GROUP` `CLUSTER` `TRANSACTIONAL_ID` `DELEGATION_TOKEN` `USER`";
    case metric::replica_max_lag:
    case metric::replica_min_fetch_rate: return "`Replica`";
    case metric::quorum_state: return "one of `leader` `follower` `candidate` `pre-candidate` `observer`";
    case metric::memory_used:
    case metric::memory_limit:
    case metric::memory_refusals: return "`connections` `fetch_sessions`, on the active controller `groups`";
    case metric::link_mirrors:
      return "some of `mirroring` `promoted` `source_deleted` `source_recreated` `source_truncated` `source_expired` "
             "`invalid_source` `recopying`";
    default: return "";
  }
}

// "topic, delayedOperation and delayedoperation"
std::string labels_of(const metric_row& row, const metric_name& name) {
  std::string out;
  for (const char c : name.labels.value_or(row.labels)) {
    if (c == ',') {
      out += ", ";
    } else if (c == '+') {
      out += " and ";
    } else {
      out += c;
    }
  }
  if (const auto values = label_values_of(row.id); !values.empty()) out.append(": ").append(values);
  return out;
}

void add_rows(std::string& page, const metric_row& row) {
  for (const auto& name : row.names()) {
    const bool is_first = &name == row.names().data();
    page.append("| `").append(name.text).append("` | ").append(letters_of(name.known_from)).append(" | ");
    page.append(labels_of(row, name)).append(" | ");
    if (is_first) {
      page.append(word_of(row.kind)).append(", ").append(row.unit == "1" ? "0 or 1" : row.unit);
      page.append(" | ").append(row.help).append(" |\n");
    } else {
      page.append(name.is_on_request ? "″ | ″ Exported only when requested by name. |\n" : "″ | ″ |\n");
    }
  }
}

}  // namespace

std::string metrics_page() {
  std::string page = introduction;
  for (const auto& section : sections()) {
    page.append("\n## ").append(section.title).append("\n\n");
    if (!section.remarks.empty()) page.append(section.remarks).append("\n\n");
    page += "| Name | Convention | Labels | Type, unit | Description |\n|---|---|---|---|---|\n";
    for (const auto& row : section.rows) add_rows(page, row);
  }
  return page;
}

}  // namespace jackdaw::metrics
