// What happens to the logs that were found at startup, given the cluster metadata. Pure: reconciliation.cpp collects
// the facts and applies the plan. tests/unit/storage/reconciliation_rules_test.cpp has the outcomes.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/storage/found_logs.hpp"

namespace jackdaw::storage {

// One of two logs with the same name, before the metadata is known.
struct duplicate_log {
  std::optional<uuid> topic_id{};
  bool has_move_marker = false;
  std::pair<leader_epoch, offset> last_batch{};  // its epoch and the log end offset; only if needs_last_batches()
};

enum class duplicate_kind : std::uint8_t { other_topic, older_copy, newer_copy };

bool needs_last_batches(const duplicate_log& selected, const duplicate_log& other);
// What `other` is. A newer copy is selected instead. That is final unless the metadata assigns the older's directory.
duplicate_kind decide_duplicate(const duplicate_log& selected, const duplicate_log& other);

// Whether an orphan that was quarantined for this reason can ever be restored.
bool is_restorable(const std::string& reason);

struct cluster_view {
  cluster_view(const metadata::image& current, const std::set<metadata::topic_name_and_id>& deleted, broker_id broker);

  // These limit what the survey reads. The topic ID of any other log is checked when that log is opened.
  bool needs_topic_id(const log::topic_partition& name) const;
  bool needs_last_batch(const uuid& topic, partition_id partition) const;
  bool needs_last_batch_of_orphan(const uuid& topic, partition_id partition) const;

  const metadata::image& image;
  broker_id self;
  std::set<uuid> deleted_ids;  // by committed records
  std::set<std::string> deleted_names;
};

struct surveyed_log {
  log::topic_partition name{};
  std::string path{};
  found_log found{};
  uuid directory_id{};
  std::optional<uuid> topic_id{};  // empty if partition.metadata is missing or unreadable
  bool has_move_marker = false;
  bool awaits_upload = false;  // see deleted_log_names.hpp
  // Only if needs_last_batch():
  leader_epoch last_epoch{-1};
  offset log_end{0};
  std::optional<std::string> orphan_reason{};  // only for an orphan
};

struct reconciliation_facts {
  // The logs that startup has selected. Omits a log unless it needs_topic_id(), or competes with one of those below.
  std::map<log::topic_partition, surveyed_log> logs{};
  std::vector<surveyed_log> namesakes{};  // of another topic than the selected log with that name
  std::vector<surveyed_log> copies{};     // of the same topic
  std::vector<surveyed_log> orphans{};    // omits those that are not restorable
  std::vector<found_future> futures{};
};

enum class log_action : std::uint8_t {
  remove,
  keep_for_upload,     // and remove it afterwards
  remove_move_source,  // the move to another log directory has completed
  remove_move_marker,
  quarantine,
  restore,
};

struct log_change {
  log_action action;
  log::topic_partition name;
  std::string path;
  found_log found;
  log::orphan_reason reason{};  // for `quarantine`
};

struct reconciliation_plan {
  std::vector<log_change> changes{};  // in order
  // Replaces the selection of startup. An empty value leaves the partition without a log, unless one is restored.
  std::map<log::topic_partition, std::optional<found_log>> selected{};
  std::vector<found_future> futures{};                                         // that remain
  std::vector<std::pair<log::topic_partition, log::checkpointed>> vanished{};  // may have had records
  std::map<log::topic_partition, uuid> unexpected{};  // unallocated partitions whose log has records
};

reconciliation_plan decide_reconciliation(reconciliation_facts facts, const cluster_view& cluster);

// The entries to delete from one checkpoint file, with their topic IDs. `orphans` are those in the file's directory
// after the plan was applied.
std::vector<std::pair<log::topic_partition, uuid>> decide_obsolete_checkpoints(
    const std::map<log::topic_partition, log::checkpointed>& entries, const std::set<log::topic_partition>& orphans,
    const metadata::image& image, broker_id self);

}  // namespace jackdaw::storage
