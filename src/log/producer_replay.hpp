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
                            producer_table& producers, const std::function<void(const aborted_transaction&)>& on_abort);

// Expires no producer. False, with an empty table, if the snapshot is missing or corrupt.
result<bool> load_snapshot(disk& d, const std::string& directory, offset at, producer_table& into);

// Gets the producer snapshot at a segment's base on a worker. Recovery discards the snapshots above the recovery point,
// and a full disk can prevent one, so it may have to be rebuilt from an earlier one.
class snapshot_lookup {
 public:
  struct found {
    std::vector<std::byte> bytes;
    bool is_rebuilt = false;
  };

  snapshot_lookup(const partition_log& log, offset at);
  // errc::not_found if a segment was deleted meanwhile.
  result<found> run(disk& d);

 private:
  std::string directory_;
  offset at_;
  std::vector<offset> snapshots_;  // at or below `at_`
  std::vector<segment> segments_;  // below `at_`
};

}  // namespace jackdaw::log
