// Finds segment files that were deleted under a running broker, and reports their offsets for a repair.
#pragma once

#include <vector>

#include "context/shard_context.hpp"
#include "partitions/log_lease.hpp"

namespace jackdaw::broker {

// For many logs, which a worker lists first. A log that is busy waits for the next call.
task<> find_deleted_segments(shard_context& shard, std::vector<log_lease> logs);
// For a log whose file could not be opened. Starts in a later turn.
task<> check_segment_files(shard_context& shard, log_lease lease);
// For a log that awaits a repair.
void check_returned_files(const shard_context& shard, partition& p);

}  // namespace jackdaw::broker
