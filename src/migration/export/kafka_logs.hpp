// Writes Kafka's metadata log and internal partitions into the staging directories.
#pragma once

#include "export_plan.hpp"
#include "jackdaw/migration/layout.hpp"
#include "jackdaw/migration/metadata_export.hpp"
#include "state/state_export.hpp"

namespace jackdaw::migration::exporting {

struct internal_log {
  log::topic_partition tp;
  uuid topic_id;
  std::size_t directory = 0;  // an index into locked_node::directories()
  std::vector<exported_record> records;
};

struct kafka_logs {
  exported_metadata metadata;  // without records unless the node is a voter
  kafka_quorum quorum;
  std::vector<internal_log> internal;
  findings found;
};

// Read-only.
kafka_logs convert_logs(const locked_node& node, const export_source& from, const export_plan& plan,
                        std::optional<std::int16_t> metadata_version);

// An estimate for each of the node's directories.
std::vector<std::uint64_t> space_needed(const locked_node& node, const kafka_logs& logs);

// Adds the logs' checkpoint entries to `changes`, and retires the logs that they replace.
result<void> stage_logs(const locked_node& node, const kafka_logs& logs, const export_plan& plan, timestamp_ms now,
                        std::vector<directory_changes>& changes);

// For an exported node. Kafka changes no partition before it has received an elected leader's metadata.
result<bool> has_kafka_run(const locked_node& node);

}  // namespace jackdaw::migration::exporting
