// What a newer image of the cluster means for the partitions of a shard: new ones, deleted ones, other roles, other
// settings. The cost depends on the size of the change, not on the number of partitions. And what a failed data
// directory means for the partitions in it.
#pragma once

#include <cstddef>
#include <map>
#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "partition_events.hpp"
#include "partition_table.hpp"
#include "partitions/replication/partition_roles.hpp"
#include "partitions/storage/discarding.hpp"
#include "partitions/storage/log_cleaner.hpp"
#include "partitions/storage/log_mover.hpp"
#include "partitions/storage/partition_opener.hpp"
#include "partitions/storage/taken_names.hpp"
#include "topic_configs.hpp"

namespace jackdaw::broker {

class partition_changes {
 public:
  partition_changes(shard_context& shard, partition_events& events, partition_table& table, topic_configs& configs,
                    partition_roles& roles, lost_replicas& lost, partition_opener& opener, flush_rounds& flushes,
                    log_mover& mover, log_cleaner& cleaner)
      : shard_(shard),
        events_(events),
        table_(table),
        configs_(configs),
        roles_(roles),
        lost_(lost),
        opener_(opener),
        flushes_(flushes),
        mover_(mover),
        cleaner_(cleaner),

        tasks_(shard.tasks) {}

  // Directories of deleted partitions go later. Only new partitions of the same names wait for that.
  void apply(const metadata::delta& change);
  // A shard of this broker has no logs of these deleted topics left. Each shard says so once.
  void topics_left(const std::vector<uuid>& topics);
  // A worker has opened the log of a partition that was deleted meanwhile.
  void discard_directory(std::size_t directory, const log::topic_partition& name, const uuid& topic);
  // A worker closes all logs: directories of partitions that are deleted meanwhile stay until the logs are closed.
  void begin_closing() { is_closing_ = true; }
  task<> end_closing();
  // No deleted log waits for its leases.
  bool is_idle() const noexcept { return tasks_.is_idle(); }
  task<> idle() { return tasks_.idle(); }
  // Closes the partitions in that directory until the next start.
  void directory_failed(std::size_t directory);

 private:
  void apply_settings(const metadata::delta& change);
  void remove_topic(const metadata::image& before, const metadata::topic& topic);
  void remove_deleted(const metadata::image& before, const tier::topic_definition& topic, partition_id partition);
  void apply_partitions(const metadata::delta& change);
  void count_election(const metadata::topic& topic, const metadata::partition_state& before,
                      const metadata::partition_state& after);

  void follow(const partition_key& key, const metadata::delta& change);
  void remove(const partition_key& key, const log::topic_partition& name, const partition_problem& why);
  awaited_leases close(const partition_key& key, const partition_problem& why);
  task<> discard_when_returned(awaited_leases leases, unwanted_directory unwanted);
  void discard_all(std::vector<unwanted_directory> unwanted);
  task<> discard_and_free_names(std::vector<unwanted_directory> unwanted);
  void make_if_held_back(const log::topic_partition& name);

  shard_context& shard_;
  partition_events& events_;
  partition_table& table_;
  topic_configs& configs_;
  partition_roles& roles_;
  lost_replicas& lost_;
  partition_opener& opener_;
  flush_rounds& flushes_;
  log_mover& mover_;
  log_cleaner& cleaner_;
  std::vector<unwanted_directory> unwanted_;  // of the change that is being applied
  std::vector<unwanted_directory> held_;      // until all logs are closed
  std::map<partition_key, std::pair<tier::deleted_log, log::journal_pin>>
      to_upload_;  // until their directories are discarded
  bool is_closing_ = false;
  taken_names taken_;
  task_scope tasks_;
};

}  // namespace jackdaw::broker
