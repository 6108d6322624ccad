// Flushes: records that are appended to a log while it is being synced share its next sync. Several logs of a data
// directory are synced beside each other, so that on a slow disk the last of many needn't wait for all others, but only
// so many that no disk takes the workers of another. A log whose sync failed takes no part until it is repaired.
//
//   wanted --a worker of its disk is free--> under way, alone or with a few others --> done, or wanted again meanwhile
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <vector>

#include "context/shard_context.hpp"
#include "file_budget.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "partition_progress.hpp"
#include "partition_roles.hpp"
#include "partition_table.hpp"

namespace jackdaw::broker {

class flush_rounds {
 public:
  // `ended` is called after each round.
  flush_rounds(shard_context& shard, partition_table& table, file_budget& files, partition_roles& roles,
               partition_progress& progress, unique_function<void()> ended);

  // Syncs the log as soon as its disk has a free worker.
  void want(hosted_partition& p);
  // Syncs the log when flush.ms is over.
  void want_later(hosted_partition& p);
  // Begins the wanted flushes, as far as there are workers for them.
  void begin();
  // No flush is wanted or under way.
  bool is_idle() const noexcept;
  // No partition uses this log any more. True if a round that writes to its directory is under way: `dropped` is called
  // when the round has ended.
  bool drop(const partition_key& key, unique_function<void()> dropped);
  // Repairs a log after a failed sync, or one that was opened damaged, and tries again until that succeeds.
  void repair(const partition_key& key);

 private:
  struct flush {
    partition_key key;
    const log::partition_log* log;  // another log may have taken its place when the flush is done
    log::flush_job job;
    result<void> outcome{};
  };
  struct round {
    std::size_t directory = 0;
    time_point began{};
    std::vector<flush> flushes;
    std::vector<unique_function<void()>> dropped;  // called when the round has ended
  };
  struct disk_queue {
    std::deque<partition_key> wanted;
    std::vector<std::shared_ptr<round>> running;
  };

  void begin(std::size_t directory);
  std::shared_ptr<round> take_some(std::size_t directory);
  void finished(const std::shared_ptr<round>& r);
  void take_up(const flush& f);
  void flushed(hosted_partition& p, const flush& f);
  void failed(hosted_partition& p, const flush& f);
  void repaired(hosted_partition& p);

  shard_context& shard_;
  partition_table& table_;
  file_budget& files_;
  partition_roles& roles_;
  partition_progress& progress_;
  unique_function<void()> ended_;
  std::size_t running_max_;        // rounds of one disk
  std::vector<disk_queue> disks_;  // by data directory
};

}  // namespace jackdaw::broker
