// /api/v1/session. These routes need neither authentication nor a worker, so the service runs them directly.
#pragma once

#include "jackdaw/broker/shard_options.hpp"
#include "jackdaw/console/authenticator.hpp"

namespace jackdaw::console {

// Throws api_error before it takes `respond`.
void serve_session(const broker::server_info& server, authenticator& users, const http::request& request,
                   http::responder& respond);

inline std::string caller_principal(const broker::outside_caller& caller) { return caller.type + ':' + caller.name; }

}  // namespace jackdaw::console
