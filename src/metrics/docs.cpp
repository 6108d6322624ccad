#include "docs.hpp"

#include "jackdaw/metrics/table.hpp"

namespace jackdaw::metrics {
namespace {

constexpr const char* introduction =
    R"(<!-- Made from the tables in src/metrics by the test unit_metrics; JACKDAW_WRITE_DOCS=1 writes it anew. -->
# Metrics

`/metrics` on the HTTP port answers Prometheus in its text format, or in OpenMetrics 1.0 if `Accept` prefers that.
`/metrics?name[]=kafka_brokers&name[]=kafka_log_log_size` gives only the families named, and costs no more than they do.

| what grows | series | how to have less |
|---|---|---|
| with partitions | 14 each | `jackdaw.metrics.excludes` leaves out families by the beginnings of their names: `kafka_topic_partition_,kafka_log_log_` |
| with groups x partitions that they read | 2 each, of at most 50,000 a node | `jackdaw.metrics.group.partitions.max`; 0 leaves the sums of each topic |
| with groups x topics | 5 each | `jackdaw.metrics.excludes=kafka_consumergroup_,jackdaw_consumergroup_` |
| with what clients push of their own metrics | at most 10,000 a shard | the subscription's `metrics`, or `jackdaw.metrics.excludes=jackdaw_client_metric` |
| with clients that have a quota | 2 for each quota, of at most 1,000 a shard | |

Boards and alert rules for Apache Kafka ask for names that depend on who exported them. Jackdaw answers to all of these at
once, and needs no agent beside it:

| | whose names they are |
|---|---|
| J | Prometheus' JMX agent with the rules for Kafka, and those of Strimzi |
| C | the same agent with Confluent's rules, which Grafana's Kafka integration shares |
| E | kafka_exporter |
| A | articles; no exporter has them |
| own | Jackdaw's: Kafka has no such figure |

So don't add up all names that begin alike. A counter only grows, and begins at 0 when the process does. Where a dialect
calls a counter by a name that doesn't end in `_total`, its type is `untyped`: `rate()` works all the same. A summary has
the quantiles 0.5, 0.75, 0.95, 0.98, 0.99 and 0.999 of the last five minutes, 3.2 % off at most, and since the start
`_count` and `_sum`. Without anything to measure in these minutes its quantiles are 0. A histogram counts since the start.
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

// Of the metrics whose only label has a fixed set of values. tests/system/metrics_test.py holds a scrape against them.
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
      page.append(name.is_on_request ? "″ | ″ Only if it is asked for by name. |\n" : "″ | ″ |\n");
    }
  }
}

}  // namespace

std::string metrics_page() {
  std::string page = introduction;
  for (const auto& section : sections()) {
    page.append("\n## ").append(section.title).append("\n\n");
    if (!section.remarks.empty()) page.append(section.remarks).append("\n\n");
    page += "| name | of | labels | kind, unit | what it says |\n|---|---|---|---|---|\n";
    for (const auto& row : section.rows) add_rows(page, row);
  }
  return page;
}

}  // namespace jackdaw::metrics
