// Reads for clients and other replicas. That bytes are in the page cache does not show that they are intact: read-ahead
// or another program may have loaded them from the disk.
#pragma once

#include <cstdint>

#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

// As partition_log::read, but also `cold` unless this process has recently written or verified the bytes. A slice
// that is not cold is therefore slice_content::records.
result<read_outcome> read_verified(partition_log& log, timestamp_ms now, offset from, std::uint32_t max_bytes,
                                   offset upper_bound, bool min_one_batch);
// The end of the batches that read_cache::note_skipped() has recorded, if they contain `from`. Otherwise no_offset.
offset end_of_skipped(const partition_log& log, offset from) noexcept;

// What readers may change in a log: only how much work later reads need.
class read_cache {
 public:
  explicit read_cache(partition_log& log) noexcept : log_(log) {}

  // `slice` is the result of a cold read of this log. Other readers of its bytes then need no verification.
  void note_verified(const read_slice& slice);
  // The same for the segment ends and transaction indexes that the lookup has checked.
  void note_verified(const aborted_lookup& lookup);
  // `slice` is the slice_content::no_records of a cold read from `from`. Some consumers never advance over the empty
  // batches at the end of a log, and each of their fetches would read them again.
  void note_skipped(offset from, const read_slice& slice);
  // Frees the copy of the newest batch, which readers share until this call.
  void release_newest_batch() noexcept;

 private:
  partition_log& log_;
};

}  // namespace jackdaw::log
