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
// `slice` is the result of a cold read of this log. Other readers of its bytes then need no verification.
void note_verified(const partition_log& log, const read_slice& slice);
// `slice` is the slice_content::no_records of a cold read from `from`. Some consumers never advance over the empty
// batches at the end of a log, and each of their fetches would read them again.
void note_skipped(const partition_log& log, offset from, const read_slice& slice);
// The end of the noted batches if they contain `from`, or else no_offset.
offset end_of_skipped(const partition_log& log, offset from) noexcept;
// As note_verified(), for the segment ends that the lookup has checked.
void note_verified(const partition_log& log, const aborted_lookup& lookup);
// Frees the copy of the newest batch, which readers share until this call.
void release_newest_batch(const partition_log& log) noexcept;

}  // namespace jackdaw::log
