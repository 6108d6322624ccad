// Rolling, retention and the removal of unused files, for the logs of one shard. The shard decides, and a worker does
// the disk work for many logs at a time. A round skips the logs that may not start operation::retention.
#pragma once

#include <string>
#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/log/jobs.hpp"
#include "partitions/partition_events.hpp"
#include "partitions/partition_table.hpp"

namespace jackdaw::broker {

template <class Job>
struct leased_job {
  log_lease lease;
  Job job;
  result<void> outcome{};
};

class log_housekeeping {
 public:
  log_housekeeping(shard_context& shard, partition_events& events, partition_table& table)
      : shard_(shard), events_(events), table_(table) {}

  // Starts a round over all open logs, unless one is running or waiting.
  void begin_round();
  // Rounds run one at a time, so that none skips a log because another has it.
  task<> as_round(task<> work);
  bool is_in_round() const noexcept { return is_in_round_; }

  // ---- within a round
  // Renames the files of deleted and compacted segments, and removes those whose delay has passed.
  task<> drop_files(std::vector<partition_key> logs);
  // The same, but returns the paths that are due for removal.
  task<std::vector<std::string>> rename_files(std::vector<partition_key> logs);

 private:
  template <class Job>
  task<> run_jobs(std::vector<leased_job<Job>>* jobs);
  task<> apply_retention_to_all();
  // Whether it has deleted segments.
  bool apply_retention(partition& p, const log::retention_job& job);

  shard_context& shard_;
  partition_events& events_;
  partition_table& table_;
  bool is_in_round_ = false;
  bool has_full_round_ = false;  // running or waiting
  wait_list round_ended_;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
