// Searches a log for a producer's transaction markers.
#pragma once

#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

// Call this on the log's thread, and run the job on a worker. It returns whether the local log has a marker of the
// producer below offset `before` with a timestamp of at least `since`. errc::io, errc::corrupt; errc::not_found if a
// segment was deleted meanwhile. The log must not be truncating.
unique_function<result<bool>(disk&)> prepare_marker_lookup(const partition_log& log, producer_id producer,
                                                           timestamp_ms since, offset before);

}  // namespace jackdaw::log
