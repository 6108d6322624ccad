// Logs whose disk refuses writes: it is full, read-only or over a quota, or files may not get larger. While it does,
// other replicas lead and are in sync in their place, as far as there are any (partition_roles):
//
//   a write is refused --> that log gives way --> a worker tries the disk, again and again (disk_trial)
//     the disk takes no writes at all: every log there gives way
//     the disk takes writes, and has room to spare: its logs are replicas like any other, which catch up
//
// An only replica goes on: each write is tried, and refused if it fails.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

#include "context/partition_key.hpp"
#include "context/shard_context.hpp"
#include "disk_trial.hpp"
#include "partitions/partition.hpp"
#include "partitions/partition_table.hpp"

namespace jackdaw::broker {

class unwritable_logs {
 public:
  // What becomes of a log, or of one that couldn't be opened or made. These functions decide whether there is another
  // replica to give way to.
  struct changes {
    unique_function<void(partition&)> give_way;
    unique_function<void(const partition_key&)> give_way_unopened;
    unique_function<void(partition&)> come_back;
    unique_function<void()> open_again;
  };
  unwritable_logs(shard_context& shard, partition_table& table, changes change)
      : shard_(shard), table_(table), change_(std::move(change)), disks_(shard.storage().directory_count()) {}

  // Takes effect at the end of the batch: the caller whose write was refused may not be done with the partition.
  void write_failed(const partition_key& key, std::size_t directory) { failed_.emplace_back(key, directory); }
  void end_of_batch();
  void close() { is_closed_ = true; }

 private:
  struct tried_disk {
    disk_verdict is = disk_verdict::takes_writes;  // else a trial is under way, or due
    disk_trial next;
    trial_pauses pauses;
  };

  bool is_replicated(const partition_key& key) const;
  void mark(const partition_key& key, std::size_t directory);
  task<> try_until_writable(std::size_t directory);
  template <class F>
  void for_each_in(std::size_t directory, F&& f);

  shard_context& shard_;
  partition_table& table_;
  changes change_;
  std::vector<std::pair<partition_key, std::size_t>> failed_;
  std::vector<tried_disk> disks_;  // by data directory
  bool is_closed_ = false;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
