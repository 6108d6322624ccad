// The routes for sessions and single sign-on need neither authentication nor a worker, so the service runs them.
#pragma once

#include <memory>

#include "jackdaw/audit/record.hpp"
#include "jackdaw/broker/shard_options.hpp"
#include "jackdaw/console/authenticator.hpp"
#include "jackdaw/console/oidc.hpp"

namespace jackdaw::console {

// Throws api_error before it takes `respond`. Adds the authenticated caller to `audited`, which can be null.
void serve_session(const broker::server_info& server, authenticator& users, const http::request& request,
                   http::responder& respond, std::shared_ptr<audit::record> audited);
// The same for the two OpenID Connect routes. `flow` is null if single sign-on is disabled.
void serve_oidc(oidc_flow* flow, const http::request& request, http::responder& respond);

inline std::string caller_principal(const broker::outside_caller& caller) { return caller.type + ':' + caller.name; }

}  // namespace jackdaw::console
