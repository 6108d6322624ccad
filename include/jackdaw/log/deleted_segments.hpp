// Segment files that were deleted while their log was open. No offset is given up, because the files may return, or may
// hold a part of an open transaction.
#pragma once

#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

// Replaces them with empty segments that need a repair. Adds their base offsets to `missing`, even if it fails. No job
// may be changing the log's files.
result<void> replace_deleted_segments(partition_log& log, timestamp_ms now, std::vector<offset>& missing);

// Uses the files that were moved or copied back over such segments. False if there are none.
bool adopt_returned_segments(partition_log& log);

}  // namespace jackdaw::log
