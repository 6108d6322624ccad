// What another node's shard 0 sends for the metadata quorum: a frame that only looks like a request, and has no answer.
#pragma once

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/broker/reply.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

// Tells by the key that the frame begins with.
bool is_peer_message(bytes_view frame) noexcept;
// Brings the message to shard 0. One that is damaged, of another cluster or for another node closes the connection.
void take_peer_message(shard_state& shard, const caller& by, const buffer& frame, reply_sink sink);

// Sends a greeting to every other node; on shard 0. So there is a connection between any two nodes, whose end tells
// each at once of the other's death, whichever node leads the quorum.
void greet_others(shard_state& control_shard);

}  // namespace jackdaw::broker
