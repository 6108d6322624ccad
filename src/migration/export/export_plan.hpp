// Decides the epochs of an export and who may lead the internal partitions. Pure.
//
// Nodes stop at different positions of the metadata log and export without contacting each other. Every log that they
// write is in an epoch of its own, so Kafka's elections select one copy, and the other replicas truncate to offset 0.
// docs/development/migration.md shows that the selected copies are complete.
#pragma once

#include <optional>

#include "jackdaw/migration/findings.hpp"
#include "jackdaw/migration/stored_cluster.hpp"
#include "state/transaction_markers.hpp"

namespace jackdaw::migration::exporting {

struct export_source {
  const broker_config& config;
  const stored_cluster& stored;
  const cluster_copy* shared = nullptr;  // from --metadata
  bool was_clean_shutdown = false;

  const cluster_copy& copy() const noexcept { return shared != nullptr ? *shared : stored.copy; }
};

struct export_plan {
  metadata::image_ptr image;                   // as Kafka will see it
  std::optional<leader_epoch> metadata_epoch;  // of the metadata log; only a voter writes records
  leader_epoch quorum_epoch;                   // in quorum-state
  leader_epoch state_epoch;                    // of this broker's internal partitions
  marker_map markers;                          // to append to users' partitions
  findings found;
};

result<export_plan> plan_export(const export_source& from);

// Whether a batch of an exported metadata log was appended by a leader that Kafka elected.
bool is_elected_epoch(leader_epoch epoch) noexcept;

// A blocker that names the procedure with --metadata.
finding needs_shared_metadata(const std::string& reason);

}  // namespace jackdaw::migration::exporting
