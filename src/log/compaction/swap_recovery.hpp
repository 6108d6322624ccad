// Files that a crash left of a compaction, by this broker or by Apache Kafka.
#pragma once

#include <string>
#include <vector>

#include "file_repairs.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::log {

// Plans to finish the swaps that cannot be undone any more: a segment whose .log file ends in ".swap" was complete and
// synced before it got that name. The files of other compactions are to be removed. It only reads.
// errc::corrupt when such a segment is corrupt and the segments that it replaces are gone.
result<void> plan_swap_recovery(planned_directory& files);

// Removes segments that a compaction has merged into an earlier one, from the disk and from `bases`, and returns their
// base offsets. A second copy of the directory over a first one leaves them.
result<std::vector<offset>> remove_merged_segments(disk& d, const std::string& directory, std::vector<offset>& bases,
                                                   offset synced_end);

}  // namespace jackdaw::log
