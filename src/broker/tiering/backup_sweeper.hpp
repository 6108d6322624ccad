// On the maintenance broker: processes the deletion queue, and adds the entries that no leader can. Those are for ended
// generations, and for the backups of deleted topics, of topics that are no longer backed up, and in inherited roots.
#pragma once

#include "jackdaw/metadata/image_builder.hpp"
#include "queue_sweep.hpp"

namespace jackdaw::broker {

class partition_store;

class backup_sweeper {
 public:
  backup_sweeper(shard_context& shard, partition_store& partitions) : shard_(shard), partitions_(partitions) {}

  void apply(const metadata::delta& change);
  void stop();
  // Whether the generation's undo period is still running.
  bool must_wait(const metadata::remote_deletion& deletion) const;

 private:
  task<> run();
  task<bool> has_purge_request();
  task<result<void>> sweep();
  task<result<void>> queue_obsolete_backups(std::string root, const std::set<std::string>* queued);

  shard_context& shard_;
  partition_store& partitions_;
  generation_waits generations_;
  std::int64_t listed_undo_ms_ = 0;  // the undo period at the last complete listing of the queue
  bool is_responsible_ = false;
  bool is_stopped_ = false;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
