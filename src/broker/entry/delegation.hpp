// Executes delegated requests (jackdaw/broker/delegated_request.hpp), on this broker or in an Envelope on another.
#pragma once

#include "jackdaw/broker/delegated_request.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

// For an active controller, from the start of the outage. A console page sends several requests, and must still load.
inline constexpr duration delegated_wait_max = std::chrono::seconds(2);

// As shard::ask.
void route_delegated(shard_state& shard, const delegated_request& delegated, delegated_sink done);

// On this broker. `encoded` is a frame without its size, and can be invalid. `done` gets the response, or
// reply::action::close and a reason. `envelope` is null unless another node sent the request.
void execute_delegated(shard_state& shard, authenticated_identity identity, std::string_view address,
                       bytes_view encoded, const request* envelope, reply_sink done);

}  // namespace jackdaw::broker
