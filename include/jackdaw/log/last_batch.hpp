// No checksum covers a batch's base offset, and no later batch contradicts that of the last one. If it is too high, the
// log seems to end with a gap and a batch, as a compacted log can.
#pragma once

#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

// The offset at which the gap before the last batch starts. no_offset if there is no gap, or if the disk does not show
// it. Waits for the disk.
offset gap_before_last_batch(partition_log& log);

}  // namespace jackdaw::log
