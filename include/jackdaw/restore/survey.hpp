// Compares a snapshot with the bucket to find each partition's restore point. Reads listings, manifests and indexes,
// but no records, and writes nothing.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/metadata/image.hpp"
#include "jackdaw/restore/snapshots.hpp"
#include "jackdaw/tier/backup.hpp"
#include "jackdaw/tier/tail_plan.hpp"

namespace jackdaw::restore {

struct offset_span {
  offset base;
  offset end;
  bool operator==(const offset_span&) const = default;
};

using partition_key = std::pair<uuid, partition_id>;

struct restore_point {
  metadata::remote_log log{};  // has no ranges for a backup
  // Uploaded offsets whose objects are missing or corrupt. Only below feature level 4 can they have expired instead. A
  // span between the log's start and end stays in the log, so that consumers fail there instead of skipping it.
  std::vector<offset_span> missing{};
  leader_epoch highest_epoch{};           // of any upload, committed or not
  std::optional<tier::tail_plan> tail{};  // starts at the end of `log`
  bool is_inherited_tail = false;         // an earlier restore planned it, and the cluster's uploads do not pass it
  std::string backup_root{};              // empty unless the tail is a backup
  offset uploaded_end{0};                 // above end() if a checkpoint omits uploaded records

  offset start() const noexcept { return log.start; }
  offset end() const noexcept { return tail ? tail->end : log.end; }
};

// Objects of a topic, generation or partition that the snapshot does not contain.
struct unknown_objects {
  std::string topic_name;  // empty if no index is readable
  std::uint64_t size_bytes = 0;
};

// Backup objects below the log start offset, which a range mark keeps for the grace period.
struct kept_backup_range {
  partition_key key;
  offset_span offsets;
  std::string prefix;
};

struct survey {
  std::map<partition_key, restore_point> partitions;  // all that are tiered or backed up
  std::map<uuid, unknown_objects> unknown;
  std::map<partition_key, std::vector<tier::backup_chain>> backups;  // in the cluster's own root
  leader_epoch highest_backup_epoch{};
  std::vector<kept_backup_range> kept_backups;

  // The rest is set by apply_checkpoint().
  std::optional<snapshot> checkpoint;            // has the offsets and transactions to restore
  std::vector<std::string> skipped_checkpoints;  // why newer ones are incomplete
  std::set<std::string> incomplete_topics;       // records that existed at the checkpoint may not be restored
  std::set<std::string> torn_partitions;         // "orders-0": can lack part of a committed transaction
  bool omits_transactional_topics = false;       // that were neither tiered nor backed up
  bool is_checkpoint_damaged = false;            // it needs lost records, and no other checkpoint is complete
  bool are_checkpoints_outdated = false;         // none is complete, but they changed during the survey
  std::int64_t checkpoint_objective_ms = 0;      // how far the checkpoint normally lags at most
};

// Calls `job` with each number below `count`, on any threads, and returns when all calls have returned.
using job_runner = std::function<void(std::size_t count, const std::function<void(std::size_t)>& job)>;

// Stops at the first error.
result<void> run_all(const job_runner& run, std::size_t count, const std::function<result<void>(std::size_t)>& job);

// The restore points keep everything that was uploaded. Fails if the store does: an unreachable object is never treated
// as missing.
result<survey> survey_bucket(tier::object_store& store, const metadata::image& image, const job_runner& run);

// Moves the restore points back to the newest complete checkpoint, if there is one.
result<void> apply_checkpoint(tier::object_store& store, const metadata::image& image, const job_runner& run,
                              survey& bucket);

// For a cluster that takes checkpoints but has no complete one: adds the partitions with uploaded transactional records
// to `torn_partitions`. Below feature level 4, a restore never had a checkpoint, and this does nothing.
result<void> find_transactional_uploads(tier::object_store& store, const snapshot& source, const job_runner& run,
                                        survey& bucket);

struct surveyed_root {
  snapshot source;  // the newest
  survey bucket;
};

// The restore points keep everything that was uploaded.
result<surveyed_root> survey_latest(tier::object_store& store, const std::string& root, const job_runner& run);
// The restore points are at the best of the checkpoints that exist when the call begins. The cluster can be running.
result<surveyed_root> survey_at_checkpoint(tier::object_store& store, const std::string& root, const job_runner& run);

}  // namespace jackdaw::restore
