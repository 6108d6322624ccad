// Converts a stopped Jackdaw node's data directories, so that Kafka 4.x starts on them. Each function locks the
// directories, and can be repeated after an interruption.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/migration/findings.hpp"
#include "jackdaw/migration/stored_cluster.hpp"

namespace jackdaw::migration {

struct export_options {
  stored_cluster_reader read;
  timestamp_ms now;
  bool execute = false;
  std::optional<bytes_view> metadata{};  // the result of save_metadata, to export instead of the node's own log
  std::optional<std::int16_t> metadata_version{};  // default: the cluster's
  bool allow_unclean_shutdown = false;
};

struct export_report {
  std::string cluster_id;
  broker_id node;
  bool is_voter = false;
  metadata::log_position position;  // of the exported metadata; the greatest (term, index) is the most complete
  std::int16_t metadata_version = 0;
  std::int64_t topics = 0;
  std::int64_t partitions = 0;
  std::int64_t local_partitions = 0;
  std::int64_t groups = 0;
  std::int64_t transactional_ids = 0;
  std::uint64_t bytes_to_write = 0;  // an estimate
  findings found;
  bool is_executed = false;  // false without `execute`, and with a blocker
};

// Replaces an earlier export on which Kafka has not run.
result<export_report> export_to_kafka(log::disk& d, const broker_config& config, const export_options& options);

struct saved_metadata {
  std::vector<std::byte> content;  // includes credentials
  metadata::log_position position;
};

// Only on a voter. Changes no file.
result<saved_metadata> save_metadata(log::disk& d, const broker_config& config, const export_options& options);

// Returns the directories to Jackdaw, unless Kafka has run on them. Without `execute`, only checks that it can.
// Returns false if there is no export to revert.
result<bool> undo_export(log::disk& d, const broker_config& config, bool execute);

}  // namespace jackdaw::migration
