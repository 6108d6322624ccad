// Where the last record ends in each partition that a shard leads, for lag in seconds.
//
// Only the log's files know that after a restart. A scrape never waits for them: it notes which logs have changed,
// those that then stay quiet for a moment are read by a worker, and the next scrape has the answer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <unordered_map>
#include <vector>

#include "context/partition_key.hpp"
#include "context/task.hpp"
#include "jackdaw/log/end_gap.hpp"

namespace jackdaw::broker {

class partition;
class shard_state;

// Used on one shard's thread.
class end_gaps {
 public:
  // Created on first use.
  static end_gaps& on(shard_state& shard);

  // The gap that was found last; later records may lie behind it.
  log::end_gap of(const partition& p);
  // Called at the end of a scrape that asked for the gaps of `led` partitions.
  void look_up_changed(shard_state& shard, std::size_t led);

 private:
  // What changes with each write, and with compaction.
  struct log_version {
    offset high_watermark;
    std::uint64_t size_bytes = 0;
    leader_epoch epoch;
    bool operator==(const log_version&) const = default;
  };
  struct entry {
    log_version seen;  // by the last scrape
    log::end_gap gap;
    bool is_current = false;  // the gap is that of `seen`
    bool is_due = false;      // the partition is in due_
  };
  struct lookup;

  static log_version version_of(const partition& p);
  task<> look_up_due(shard_state& shard);
  std::vector<lookup> next_lookups(shard_state& shard);

  std::unordered_map<partition_key, entry, partition_key_hash> known_;
  std::vector<partition_key> due_;
  bool is_looking_ = false;
};

}  // namespace jackdaw::broker
