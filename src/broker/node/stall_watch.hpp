// Acts for stalled shards, which can neither log nor resign. Shard 0 keeps the broker's session alive, so the
// controller would otherwise leave their partitions on a disk that hangs.
#pragma once

#include "entry/shard_state.hpp"

namespace jackdaw::broker {

// Runs on shard 0 until it is cancelled.
task<> watch_for_stalls(shard_state& control_shard, duration interval);

}  // namespace jackdaw::broker
