// What the network layer needs to exempt other nodes from the limits for clients. Call these on the shard's thread.
#pragma once

#include "jackdaw/broker/shard.hpp"

namespace jackdaw::broker {

// Whether the connection's principal is authenticated and has CLUSTER_ACTION. Always false on a single node.
bool may_act_as_node(shard& home, connection_id id);
// False for a single node.
bool has_peers(shard& any);

}  // namespace jackdaw::broker
