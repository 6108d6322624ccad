// Notices that the process stood still (SIGSTOP, a paused container, a suspended machine), and has clients wait until
// this node knows what the cluster decided meanwhile (liveness/pause_recovery.hpp).
#pragma once

#include "entry/shard_state.hpp"
#include "jackdaw/broker/shard.hpp"

namespace jackdaw::broker {

// Once for each batch of a shard's work, on its thread. `before`: the clocks at the shard's last batch.
void hold_requests_after_pause(shard_state& s, now_t before);

// The same on every shard, while others may lead this node's partitions without its knowledge.
void hold_requests(shard_state& control_shard);

// Answers the requests that the shard held, and holds no further ones.
void serve_held(shard& s);

}  // namespace jackdaw::broker
