// Files that a crash left of a compaction, by this broker or by Apache Kafka.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::log {

// Finishes swaps that can't be undone any more: a segment whose .log file ends in ".swap" was whole and on the disk
// before it got that name. The files of other compactions are removed. True if a name in the directory has changed.
// errc::corrupt when such a segment is damaged and the segments that it replaces are gone.
result<bool> settle_swaps(disk& d, const std::string& directory, const std::vector<directory_entry>& entries);

// Removes segments that a compaction has merged into an earlier one, from the disk and from `bases`, and returns their
// base offsets. A second copy of the directory over a first one leaves them.
result<std::vector<offset>> remove_merged_segments(disk& d, const std::string& directory, std::vector<offset>& bases,
                                                   offset synced_end);

}  // namespace jackdaw::log
