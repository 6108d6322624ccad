// What time alone brings about for the logs of a shard: rolling, retention, the removal of files that no reader uses
// any more. The shard decides; workers do what waits for the disk, for many logs at a time.
#pragma once

#include <vector>

#include "context/shard_context.hpp"
#include "flush_rounds.hpp"
#include "jackdaw/log/jobs.hpp"
#include "partition_progress.hpp"
#include "partition_table.hpp"

namespace jackdaw::broker {

class log_mover;

class log_housekeeping {
 public:
  log_housekeeping(shard_context& shard, partition_table& table, partition_progress& progress, flush_rounds& flushes)
      : shard_(shard), table_(table), progress_(progress), flushes_(flushes) {}

  // One round over the open logs, except logs that move to another directory. Does nothing while a round is under way.
  void begin_round(const log_mover& mover);
  // A round that only removes old files, and only of this log, where a compacted segment gets its name.
  task<> settle(partition_key key);
  // A worker may rename files of any open log during a round: no log may be cut or copied meanwhile.
  bool is_in_round() const noexcept { return is_in_round_; }
  // Waits until no round is under way.
  task<> between_rounds();

 private:
  template <class Job>
  struct leased_job {
    log_lease lease;
    Job job;
    result<void> outcome{};
  };

  template <class Job>
  task<> run_jobs(std::vector<leased_job<Job>>* jobs);
  task<> run_round(const log_mover* mover);
  void apply_retention(hosted_partition& p, const log::retention_job& job);
  task<> drop_files(std::vector<partition_key> logs);
  void end_round();

  shard_context& shard_;
  partition_table& table_;
  partition_progress& progress_;
  flush_rounds& flushes_;
  bool is_in_round_ = false;
  wait_list round_ended_;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
