// The HTTP rules of the console's listeners that do not depend on the route.
#pragma once

#include "jackdaw/console/authenticator.hpp"
#include "jackdaw/http/message.hpp"

namespace jackdaw::console {

// Adds the security headers, and converts errors of the HTTP server and the authenticator to the API's format.
void finish_response(http::response& response);

// Throws api_error 415. A page on another site cannot send this content type without a CORS preflight, which fails.
void require_json_body(const http::request& request);

// Throws api_error 404.
http::response asset_response(const http::request& request);

// Whether the browser uses TLS, to this node or to a proxy.
bool is_secure_request(const http::request& request);
std::string set_cookie_header(const session_cookie& cookie, bool is_secure, std::string_view same_site = "Strict");

}  // namespace jackdaw::console
