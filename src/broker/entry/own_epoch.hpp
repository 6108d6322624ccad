// The epoch with which this broker tells the controller of its partitions.
#pragma once

#include "shard_state.hpp"

namespace jackdaw::broker {

// No epoch while only an earlier process of this node is registered: the controller would take this one's reports for
// that one's.
inline broker_epoch epoch_of_this_process(const shard_state& shard) {
  const auto* self = shard.image->find_broker(shard.node_id());
  return self != nullptr && self->incarnation == shard.server().incarnation ? self->epoch : broker_epoch{};
}

}  // namespace jackdaw::broker
