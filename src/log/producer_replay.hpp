// Producer state from a log's files.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "jackdaw/log/partition_log.hpp"
#include "producer_table.hpp"
#include "segment.hpp"

namespace jackdaw::log {

// Applies the segment's batches from `from` on.
result<void> replay_segment(const segment_view& v, const std::string& directory, offset from, timestamp_ms now,
                            const foreign_producers& foreign, producer_table& producers,
                            const std::function<void(const aborted_transaction&)>& on_abort);

// Expires no producer. False, with an empty table, if the snapshot is missing or corrupt.
result<bool> load_snapshot(disk& d, const std::string& directory, offset at, producer_table& into);

// Adds an offset to a sorted list, unless it is there.
void add_snapshot(std::vector<offset>& snapshots, offset at);

// Gets the producer snapshot at a segment's base on a worker. Recovery discards the snapshots above the recovery point,
// and a full disk can prevent one, so it may have to be rebuilt from an earlier one.
class snapshot_lookup {
 public:
  struct found {
    std::vector<std::byte> bytes;
    bool is_rebuilt = false;
  };

  // For the bases up to `last`.
  snapshot_lookup(const partition_log& log, offset last);
  // errc::not_found if a segment was deleted meanwhile.
  result<found> find(disk& d, offset at);
  // Makes sure that the file is valid and durable. `is_flushed`: an existing file needs no sync.
  result<void> persist(disk& d, offset at, bool is_flushed);

 private:
  std::string directory_;
  foreign_producers foreign_;
  std::vector<offset> snapshots_;
  std::vector<segment> segments_;
};

}  // namespace jackdaw::log
