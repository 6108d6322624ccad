// IDs for new producers. The active controller allocates them in blocks, by AllocateProducerIds (KIP-730). All shards
// of a node share one pool, which is refilled before it is empty, so producers can start while no controller is active.
#pragma once

#include <optional>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/unique_function.hpp"

namespace jackdaw::broker {

class shard_state;

// `then` runs once on this thread, immediately or later. It gets no ID if the pool is empty and no controller refills
// it.
void take_producer_id(shard_state& shard, unique_function<void(std::optional<producer_id>)> then);

// Requests a block in the background if the pool is low, and retries until it has one. Only on a node that has started.
void prefetch_producer_ids(shard_state& shard);

}  // namespace jackdaw::broker
