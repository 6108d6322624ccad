// What the two cluster link APIs share: how their errors and texts reach the caller.
#pragma once

#include "jackdaw/admin/requests.hpp"

namespace jackdaw::admin {

// Connects if necessary, so that a later error is about the request and not about the address or the credentials.
void load_brokers(net::client& client);

// For a request that got no response.
failure link_call_failure(const error& why);
// For a response with an error code.
failure link_refusal(std::string_view what, protocol::error_code code, std::optional<std::string_view> message);

// Messages may quote the source cluster, which must not be able to control a terminal. Returns one line of valid UTF-8
// and of bounded length.
std::string without_control_characters(std::string_view text);

}  // namespace jackdaw::admin
