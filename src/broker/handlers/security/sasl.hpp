// The part of a login that has no requests: after SaslHandshake 0 bare tokens follow, answered by bare tokens.
#pragma once

#include "clients/connection.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/broker/reply.hpp"

namespace jackdaw::broker {

// For a connection whose login exchanges bare tokens.
void take_sasl_token(shard_state& shard, connection& from, std::shared_ptr<buffer> token, reply_sink sink);

// Whether the request may be about the password of a SCRAM user who logs in by PLAIN. A node that isn't ready doesn't
// know such users yet, and clients take a refusal for final. `body` is what follows `header`.
bool needs_stored_password(const connection& from, const protocol::request_header& header, bytes_view body);

}  // namespace jackdaw::broker
