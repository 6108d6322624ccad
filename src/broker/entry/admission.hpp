// Which caller a connection has, and whether its requests are answered at all. What the caller may do with which topic
// or group is asked once a request is decoded (rights.hpp).
#pragma once

#include <string>

#include "api_entry.hpp"
#include "jackdaw/protocol/apis.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

// Notes how the client has to log in on this listener, and who it is if a certificate says so.
void meet_client(const shard_state& shard, connection& c);

// Why this caller isn't taken for a node of the cluster; empty if it is.
std::string why_no_node(const shard_state& shard, const connection& c, time_point now);

// As why_no_node, for a message of the quorum. The audit log gets the decision.
std::string admit_peer_message(const shard_state& shard, connection& c, time_point now);

// Why requests of this kind have no answer on this connection now; empty if they have.
std::string why_not_asked(const shard_state& shard, const connection& c, const api_entry& entry,
                          const protocol::api_description& api, time_point now);

// Whether another request comes in the middle of a login: some clients take the refusal of a token for a success, and
// go on.
bool is_out_of_turn(const connection& c, const api_entry& entry);

}  // namespace jackdaw::broker
