// What a newer image of the cluster means for the partitions of a shard: new ones, deleted ones, other roles, other
// settings. The cost depends on the size of the change, not on the number of partitions. And what a failed data
// directory means for the partitions in it.
#pragma once

#include <cstddef>
#include <vector>

#include "context/shard_context.hpp"
#include "discarding.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "log_cleaner.hpp"
#include "log_housekeeping.hpp"
#include "log_mover.hpp"
#include "partition_events.hpp"
#include "partition_opener.hpp"
#include "partition_roles.hpp"
#include "partition_table.hpp"
#include "taken_names.hpp"
#include "topic_configs.hpp"

namespace jackdaw::broker {

class partition_changes {
 public:
  partition_changes(shard_context& shard, partition_events& events, partition_table& table, topic_configs& configs,
                    partition_roles& roles, follower_steps& steps, lost_replicas& lost, partition_opener& opener,
                    flush_rounds& flushes, log_housekeeping& housekeeping, log_mover& mover, log_cleaner& cleaner)
      : shard_(shard),
        events_(events),
        table_(table),
        configs_(configs),
        roles_(roles),
        steps_(steps),
        lost_(lost),
        opener_(opener),
        flushes_(flushes),
        housekeeping_(housekeeping),
        mover_(mover),
        cleaner_(cleaner),
        taken_(shard.shard_count()),
        tasks_(shard.tasks) {}

  // Directories of deleted partitions go later. Only new partitions of the same names wait for that.
  void apply(const metadata::delta& change);
  // A shard of this broker has no logs of these deleted topics left. Each shard says so once.
  void topics_left(const std::vector<uuid>& topics);
  // A worker has opened, or ceased to write to, the log of a partition that was deleted meanwhile.
  void discard_directory(std::size_t directory, const log::topic_partition& name, const uuid& topic);
  // A worker closes all logs: directories of partitions that are deleted meanwhile stay until the logs are closed.
  void begin_closing() { is_closing_ = true; }
  // Waits for the leases of deleted logs.
  task<> idle() { return tasks_.idle(); }
  void end_closing(unique_function<void()> done);
  // Closes the partitions in that directory until the next start.
  void directory_failed(std::size_t directory);

 private:
  void apply_settings(const metadata::delta& change);
  void count_election(const partition_key& key, const metadata::delta& change);
  void follow(const partition_key& key, const metadata::delta& change);
  void remove(const partition_key& key, const log::topic_partition& name, const partition_problem& why);
  std::unique_ptr<hosted_partition> close(const partition_key& key, const partition_problem& why);
  void discard_all(std::vector<unwanted_directory> unwanted);
  void left(const std::vector<log::topic_partition>& names);
  void come_in(const log::topic_partition& name);

  shard_context& shard_;
  partition_events& events_;
  partition_table& table_;
  topic_configs& configs_;
  partition_roles& roles_;
  follower_steps& steps_;
  lost_replicas& lost_;
  partition_opener& opener_;
  flush_rounds& flushes_;
  log_housekeeping& housekeeping_;
  log_mover& mover_;
  log_cleaner& cleaner_;
  std::vector<unwanted_directory> unwanted_;  // of the change that is being applied
  std::vector<unwanted_directory> held_;      // until all logs are closed
  bool is_closing_ = false;
  taken_names taken_;
  task_scope tasks_;
};

}  // namespace jackdaw::broker
