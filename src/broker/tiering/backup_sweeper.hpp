// On the maintenance broker: deletes the backups of topics that were deleted or are no longer backed up, and those in
// inherited roots. A backup is first marked, and deleted only if it is still obsolete after the grace period. The image
// can be stale, and this broker's static default can differ from the leader's. Each sweep also processes the
// deletion queue, which shares the listing of those marks.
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
  task<result<void>> sweep_root(std::size_t root, queue_sweep* queue);
  task<result<void>> sweep_topic(std::size_t root, uuid topic, queue_sweep* queue);
  bool may_sweep(std::size_t root) const;
  bool is_obsolete(std::size_t root, const uuid& topic) const;

  shard_context& shard_;
  partition_store& partitions_;
  generation_waits generations_;
  std::int64_t listed_undo_ms_ = 0;  // the undo period at the last complete listing of the queue
  bool is_responsible_ = false;
  bool is_stopped_ = false;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
