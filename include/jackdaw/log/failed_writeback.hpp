// After a writeback error, the page cache has bytes that the disk lacks, and later syncs succeed.
#pragma once

#include <string>

#include "jackdaw/log/disk.hpp"

namespace jackdaw::log {

// If `path` is a file of a segment, marks its log as after a failed sync, for the next process.
void note_failed_writeback(disk& d, const std::string& path);

}  // namespace jackdaw::log
