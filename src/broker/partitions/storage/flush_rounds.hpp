// Flushes: records that are appended to a log while it is being synced share its next sync. Several logs of a data
// directory are synced beside each other, so that on a slow disk the last of many needn't wait for all others, but only
// so many that no disk takes the workers of another. A log whose sync failed takes no part until it is repaired.
//
//   wanted --a worker of its disk is free--> under way, alone or with a few others --> done, or wanted again meanwhile
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <vector>

#include "context/shard_context.hpp"
#include "file_budget.hpp"
#include "jackdaw/base/shared_budget.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "partitions/partition_table.hpp"
#include "partitions/replication/partition_progress.hpp"
#include "partitions/replication/partition_roles.hpp"

namespace jackdaw::broker {

class flush_rounds {
 public:
  // `ended` is called after each round.
  flush_rounds(shard_context& shard, partition_table& table, file_budget& files, partition_roles& roles,
               partition_progress& progress, unique_function<void()> ended);

  // Syncs the log as soon as its disk has a free worker.
  void want(partition& p);
  // Syncs every log of the data directory that has unsynced records.
  void want_all(std::size_t directory);
  void on_appended(partition& p, log::flush_decision decision);
  // The partition is being closed.
  void cancel_timer(partition& p) { shard_.timers.cancel(p.notes().flushing.timer); }
  // Begins the wanted flushes, as far as there are workers for them.
  void begin();
  // Rewrites the unsynced records of a log that needs it, and retries until that succeeds.
  void recover(const partition_key& key);
  // The shard closes: a recovery that fails isn't tried again, so that it doesn't hold up the close.
  void close() { is_closed_ = true; }

 private:
  struct flush {
    log_lease lease;
    log::flush_job job;
    partition_key key;
    result<void> outcome{};
  };
  struct round {
    std::size_t directory = 0;
    time_point began{};
    std::vector<flush> flushes;
    budget_lease slot;
  };
  struct disk_queue {
    std::deque<partition_key> wanted;
    std::vector<std::shared_ptr<round>> running;
    std::unique_ptr<budget_waiter> slots;
  };

  void want_later(partition& p);
  void begin(std::size_t directory);
  std::shared_ptr<round> next_round(std::size_t directory);
  void on_round_ended(const std::shared_ptr<round>& r);
  void on_flush_ended(partition& p, const flush& f);
  void failed(partition& p, const error& why);
  task<> keep_recovering(partition_key key);
  // Returns whether the log still needs a recovery.
  task<bool> try_recovery(partition* p);
  void recovered(partition& p);

  shard_context& shard_;
  partition_table& table_;
  file_budget& files_;
  partition_roles& roles_;
  partition_progress& progress_;
  unique_function<void()> ended_;
  std::vector<disk_queue> disks_;  // by data directory
  bool is_closed_ = false;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
