// Samples a broker's throughput, latency and lag into node_statistics::history.
#pragma once

namespace jackdaw::broker {

class shard_state;

// Does nothing if sampling has already started.
void start_history(shard_state& control_shard);

}  // namespace jackdaw::broker
