// What another node's shard 0 sends for the metadata quorum: a frame that only looks like a request, and has no answer.
#pragma once

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/broker/reply.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

// Tells by the key that the frame begins with.
bool is_peer_message(bytes_view frame) noexcept;
// Brings the message to shard 0. One that is damaged, of another cluster or for another node closes the connection.
void take_peer_message(shard_state& shard, const connection& c, std::shared_ptr<buffer> frame, reply_sink sink);

// A message on a connection that this node opened. It is dropped unless the connection leads to a controller listener.
void take_controller_message(shard_state& control_shard, const peer_address& link, const buffer& frame);

// A connection on a controller listener has closed.
void close_peer_route(shard_state& shard, connection_id id);

// Why this node is not the one that a peer wants to reach; empty if it is. Node -1 matches any node.
std::string identity_mismatch(const shard_state& shard, std::string_view cluster_id, broker_id node);

// Sends a greeting to every other node; on shard 0. So there is a connection between any two nodes, whose end tells
// each at once of the other's death, whichever node leads the quorum.
void greet_others(shard_state& control_shard);

}  // namespace jackdaw::broker
