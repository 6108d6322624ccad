// The rules for the partitions of topics that have records in the bucket. They also apply on a broker without an object
// store, which then fails whatever needs the bucket.
//
//   - An elected leader leads only once its log continues the remote log (leader_reconciler.hpp).
//   - After an unclean election, it first loads lost records from the backup (backup_recovery.hpp).
//   - The log start offset follows the committed start of the remote log.
//   - Retention and compaction wait for a restore, and the leader's cleaner for the backup.
//   - With an undo period, the leader's retention and DeleteRecords wait for the upload.
#pragma once

#include <memory>

#include "local_retention.hpp"
#include "partitions/partition_store.hpp"

namespace jackdaw::broker {

class backup_recovery;
class leader_reconciler;
class restart_loader;
class tiering;
class upload_recovery;

// Until `until`, the leader's cleaner keeps the tombstones and transaction markers from offset `from` on.
void hold_removals_for_backup(partition& p, offset from, time_point until);

class tiered_partitions final : private partition_extension, private remote_source {
 public:
  // `store` is null without an object store.
  tiered_partitions(shard_context& shard, partition_store& partitions, tiering* store);
  ~tiered_partitions();

  // Call it after the partition store has applied the change.
  void apply(const metadata::delta& change);
  local_retention& retention() noexcept { return retention_; }

 private:
  std::optional<std::string_view> obstacle_to(replica::role role, partition& p) override;
  task<> prepare(partition_key key, leader_epoch epoch) override;
  offset initial_high_watermark(replica::role role, const partition& p, offset known) const override;
  bool update_log_start(partition& p) override;
  void before_retention() override;
  void limit(const partition& p, deletion_limits& limits) const override;

  remote_records read(const partition& p, const remote_query& query, const read_terms& terms) override;
  task<result<timestamp_match>> search(timestamp_query query, timestamp_match local) override;
  task<result<backed_up_records>> read_backup(partition_key key, offset from) override;
  task<std::optional<log_truncation>> find_restart(partition_key key, leader_epoch epoch, offset earliest) override;
  task<result<void>> commit_log_start(partition_key key, offset start) override;
  bool awaits_upload(partition& p, offset end) override;

  bool keeps_unuploaded_records(const partition& p) const;
  offset deletable_end(const partition& p) const;
  restart_loader& loader();

  shard_context& shard_;
  partition_store& partitions_;
  tiering* store_;
  local_retention retention_;
  std::unique_ptr<restart_loader> loader_;            // created on first use
  std::unique_ptr<leader_reconciler> reconciler_;     // created on first use
  std::unique_ptr<backup_recovery> backup_recovery_;  // created with `reconciler_`
  std::unique_ptr<upload_recovery> upload_recovery_;  // created with `reconciler_`
};

}  // namespace jackdaw::broker
