// The steps of an import that involve only one node's disks. Each can be repeated after an interruption.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/migration/findings.hpp"
#include "jackdaw/migration/inventory.hpp"
#include "jackdaw/migration/layout.hpp"
#include "jackdaw/migration/state_import.hpp"

namespace jackdaw::migration {

enum class import_outcome : std::uint8_t {
  surveyed,          // without `execute`, or with a blocker: no file changed
  converted,         // now, or by an earlier run that is still current
  cutover_pending,   // the next start of jackdawd finishes the cutover
  already_imported,  // the directories are Jackdaw's
};

// The counts describe this node's copies. After the cutover has begun, only the cluster and node IDs are set.
struct import_report {
  import_outcome outcome = import_outcome::surveyed;
  node_inventory inventory;
  std::int64_t topics = 0;
  std::int64_t partitions = 0;
  std::int64_t local_partitions = 0;
  std::int64_t acls = 0;
  std::int64_t scram_credentials = 0;
  state_counts state;
  std::uint64_t required_bytes = 0;  // in the metadata directory, including the first start
  findings found;
};

// Surveys the node. With `execute` and no blocker, also converts it. That adds files, and rewrites the segments
// that have messages of format v0 or v1. Kafka can still start on the directories.
result<import_report> import_from_kafka(log::disk& d, const broker_config& config, bool execute);
result<import_report> import_from_kafka(const locked_node& node, const broker_config& config, bool execute);

// The findings of the same survey, while Kafka can be running. Changes no file. Returns nothing if the directories are
// missing or Jackdaw's.
result<std::optional<findings>> check_running_node(log::disk& d, const broker_config& config);

// Removes a complete or partial conversion; without `execute`, only checks. Returns false if there is none. Rejected
// once the cutover has begun.
result<bool> discard_import(log::disk& d, const broker_config& config, bool execute);

// In the state `converted`. errc::fenced if Kafka has run or the node's directories or roles have changed since the
// conversion, errc::corrupt if its files are corrupt. Converting again fixes both.
result<node_inventory> load_inventory(const locked_node& node, const broker_config& config);
result<std::vector<std::byte>> read_part(const locked_node& node, const part_info& part);

// Moves Kafka's metadata log and internal topics into the backup, and installs the contents of
// staging_directory(node.metadata_directory()). In the state `cutting_over`, finishes the interrupted cutover.
result<void> cut_over(locked_node& node, const broker_config& config);

}  // namespace jackdaw::migration
