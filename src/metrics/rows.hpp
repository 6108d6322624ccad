// The words in which the table of metrics is written.
//
// A row: id, kind, how shards' values are merged, unit, labels, help, names. In the order of `metric`. After a change
// run the test unit_metrics with JACKDAW_WRITE_DOCS=1 to write docs/reference/metrics.md anew.
#pragma once

#include "jackdaw/metrics/table.hpp"

namespace jackdaw::metrics::rows {

using enum metric_kind;
using enum merge_rule;

using label_names = std::optional<std::string_view>;
constexpr metric_name jmx(std::string_view name, label_names labels = std::nullopt) {
  return {name, dialect::jmx, labels};
}
constexpr metric_name confluent(std::string_view name, label_names labels = std::nullopt) {
  return {name, dialect::confluent, labels};
}
// Kafka's agent gives the same name by the rules of both.
constexpr metric_name both(std::string_view name, label_names labels = std::nullopt) {
  return {name, dialect::jmx | dialect::confluent, labels};
}
constexpr metric_name exporter(std::string_view name, label_names labels = std::nullopt) {
  return {name, dialect::exporter, labels};
}
constexpr metric_name article(std::string_view name, label_names labels = std::nullopt) {
  return {name, dialect::article, labels};
}
constexpr metric_name own(std::string_view name, label_names labels = std::nullopt) {
  return {name, dialect::jackdaw, labels};
}
constexpr metric_name on_request(metric_name name) {
  name.is_on_request = true;
  return name;
}
constexpr std::array<metric_name, 4> called(metric_name first, metric_name second = {}, metric_name third = {},
                                            metric_name fourth = {}) {
  return {first, second, third, fourth};
}

// The tables, each in the order of `metric`; table.cpp says in which order they follow each other.
std::span<const metric_row> topic_rows() noexcept;
std::span<const metric_row> request_rows() noexcept;
std::span<const metric_row> connection_rows() noexcept;
std::span<const metric_row> partition_rows() noexcept;
std::span<const metric_row> group_rows() noexcept;
std::span<const metric_row> replica_rows() noexcept;
std::span<const metric_row> tiering_rows() noexcept;
std::span<const metric_row> link_rows() noexcept;
std::span<const metric_row> cluster_rows() noexcept;
std::span<const metric_row> process_rows() noexcept;

}  // namespace jackdaw::metrics::rows
