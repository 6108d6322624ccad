// After a writeback error, the page cache has bytes that the disk lacks, and later syncs succeed.
#pragma once

#include <string>

#include "jackdaw/log/disk.hpp"

namespace jackdaw::log {

// If `path` is a segment, marks its log as after a failed sync, so that the next process writes those bytes again.
void note_failed_writeback(disk& d, const std::string& path);

}  // namespace jackdaw::log
