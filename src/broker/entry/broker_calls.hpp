// Requests of this node to a broker, whichever it is: another node, or this one.
#pragma once

#include <cstdint>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

// Asks in the name of this node. `done` runs once on this thread, at once or later, with the answer's frame, without
// its size; with nothing if there is no such broker, it can't be reached, or its answer was lost. Its address is that
// of the newest state that this shard may look at: on shard 0 the committed one.
void call_broker(shard_state& shard, broker_id to, std::int16_t version, const protocol::message_ref& message,
                 unique_function<void(bytes_view frame)> done);

}  // namespace jackdaw::broker
