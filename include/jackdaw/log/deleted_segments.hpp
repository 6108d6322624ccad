// Segment files that were deleted while their log was open.
#pragma once

#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

// Treats them as opening does: the first ones leave a lost start (lost_start.hpp), and the others become empty segments
// that need a repair. Adds their base offsets to `missing`, even if it fails. No job may be changing the log's files.
result<void> replace_deleted_segments(partition_log& log, timestamp_ms now, std::vector<offset>& missing);

}  // namespace jackdaw::log
