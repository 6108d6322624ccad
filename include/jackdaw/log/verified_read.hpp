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
// The same for the segment ends that the lookup has checked.
void note_verified(const partition_log& log, const aborted_lookup& lookup);
// Frees the copy of the newest batch, which readers share until this call.
void release_newest_batch(const partition_log& log) noexcept;

}  // namespace jackdaw::log
