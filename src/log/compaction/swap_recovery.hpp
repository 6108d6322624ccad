// Files that a crash left of a compaction, by this broker or by Apache Kafka.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "file_repairs.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/log/disk.hpp"
#include "opening_rules.hpp"

namespace jackdaw::log {

// Plans to finish the swaps that cannot be undone any more: a segment whose .log file ends in ".swap" was complete and
// synced before it got that name. The files of other compactions are to be removed. It only reads.
// errc::corrupt when such a segment is corrupt and the segments that it replaces are gone.
result<void> plan_swap_recovery(planned_directory& files);

// The facts for decide_merged_segments(). The log's repairs must have been applied.
std::vector<surveyed_segment> survey_overlaps(disk& d, const std::string& directory, std::span<const offset> bases);

result<void> remove_merged_segment(disk& d, const std::string& directory, offset base);

}  // namespace jackdaw::log
