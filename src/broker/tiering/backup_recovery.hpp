// Loads the records that a backed-up partition has lost from its backup, after an unclean election or a loss in its
// only replica. The partition is `preparing` meanwhile, so the leader neither serves clients nor changes the backup.
//
// A leader whose log is missing or partly loaded waits for the store. Any other makes one attempt, because a crash of
// all replicas also causes an unclean election, and must not make the partition depend on the store.
#pragma once

#include "jackdaw/restore/backup_continuation.hpp"
#include "leader_reconciler.hpp"

namespace jackdaw::broker {

class backup_recovery {
 public:
  backup_recovery(shard_context& shard, leader_reconciler& reconciler) : shard_(shard), reconciler_(reconciler) {}

  // Whether the elected leader must first compare its log with the backup.
  static bool is_needed(const shard_context& shard, const partition& p);
  // True once for an only replica that has lost records. The report gets it a new leader epoch, which a single node's
  // restart does not: the backup could not tell the lost records from new ones at the same offsets.
  static bool must_report_loss(partition& p);
  // Makes one attempt, and backs off after a failure.
  task<> take_step(partition_key key, leader_epoch epoch);

 private:
  // errc::closed means that the attempt is outdated.
  task<result<void>> find_records(partition_key key, leader_epoch epoch);
  task<result<void>> load_records(partition_key key, leader_epoch epoch);
  task<result<void>> abandon(partition_key key, leader_epoch epoch, error why);
  task<result<void>> abort_loaded_transactions(partition_key key, leader_epoch epoch);
  task<result<void>> store_removal_mark(partition_key key, leader_epoch epoch, offset end,
                                        std::optional<offset> surviving_end);

  shard_context& shard_;
  leader_reconciler& reconciler_;
  time_point store_failing_until_ = time_point::min();  // until then, leaders that need not wait make no attempt
};

}  // namespace jackdaw::broker
