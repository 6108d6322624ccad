// Store work that belongs to no partition. Every broker checks the cluster marker. The maintenance broker also deletes
// the objects of topics that were deleted or are no longer tiered.
#pragma once

#include <set>
#include <string>

#include "jackdaw/metadata/image_builder.hpp"
#include "remote_commits.hpp"
#include "store_jobs.hpp"

namespace jackdaw::broker {

class backup_sweeper;
class partition_store;

class store_maintenance {
 public:
  store_maintenance(shard_context& shard, partition_store& partitions, remote_commits& commits,
                    const backup_sweeper& sweeper)
      : shard_(shard), partitions_(partitions), commits_(commits), sweeper_(sweeper) {}

  void apply(const metadata::delta& change);
  void stop();

 private:
  task<> watch_marker();
  task<> delete_generation(metadata::remote_deletion deletion, std::string topic_name);
  bool awaits_inherited_roots() const;

  shard_context& shard_;
  partition_store& partitions_;
  remote_commits& commits_;
  const backup_sweeper& sweeper_;
  std::set<metadata::remote_deletion> deleting_;
  bool is_responsible_ = false;  // this is the maintenance broker
  bool is_stopped_ = false;
  wait_list root_changes_;
  task_scope watch_{shard_.tasks};
  task_scope deletions_{shard_.tasks};
};

}  // namespace jackdaw::broker
