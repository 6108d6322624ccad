// What a health check needs to know about a node that has started.
#pragma once

#include "jackdaw/broker/shard.hpp"

namespace jackdaw::broker {

// Whether the cluster operates without this broker: it is fenced, or only other nodes have an active controller.
// False during an outage of the whole quorum, and for a dedicated controller. Call it on shard 0's thread.
bool is_outside_cluster(shard& control_shard);

}  // namespace jackdaw::broker
