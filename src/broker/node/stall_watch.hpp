// Logs shards that are stalled. A stalled shard cannot report that itself until it resumes.
#pragma once

#include "context/shard_context.hpp"

namespace jackdaw::broker {

// Runs on shard 0 until it is cancelled.
task<> watch_for_stalls(shard_context& control_shard, duration interval);

}  // namespace jackdaw::broker
