// A log whose first segments are missing. Its log start offset does not follow, because the other replicas and the
// backup would then delete their copies. The range follows from the two start offsets, so nothing else stores it.
#pragma once

#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

// Until the log start offset reaches the first segment, a segment_insertion precedes that, or the log is emptied. In a
// tiered topic, such offsets are handled like any that are in neither tier.
bool has_lost_start(const partition_log& log) noexcept;

// The last offset of a gap that retention has found after the first segment, and may not pass. Otherwise no_offset.
offset gap_before_retention(const partition_log& log) noexcept;

// The first offset that the log should be able to read.
inline offset required_start_offset(const partition_log& log) noexcept {
  return has_lost_start(log) ? log.log_start_offset() : log.local_log_start_offset();
}

}  // namespace jackdaw::log
