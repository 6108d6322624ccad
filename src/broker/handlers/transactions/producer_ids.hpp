// New ids for producers. They come in blocks from the active controller, by AllocateProducerIds (KIP-730); each shard
// hands out its own.
#pragma once

#include <optional>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/unique_function.hpp"

namespace jackdaw::broker {

class shard_state;

// `then` runs once on this thread, at once or later. Nothing: no controller gave ids; the producer may ask again.
void take_producer_id(shard_state& shard, unique_function<void(std::optional<producer_id>)> then);

}  // namespace jackdaw::broker
