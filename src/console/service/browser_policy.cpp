#include "browser_policy.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/errors.hpp"
#include "assets.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::console {
namespace {

constexpr const char* content_security_policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; "
    "trusted-types 'none'";

void add_default_header(http::response& response, std::string_view name, std::string_view value) {
  if (std::ranges::none_of(response.headers, [name](const auto& header) { return header.first == name; }))
    response.headers.emplace_back(name, value);
}

}  // namespace

void finish_response(http::response& response) {
  if (!response.error_message.empty()) response.body = to_response({response.status, response.error_message}).body;
  if (response.status == 401) {
    // A Basic challenge would open the browser's password dialog.
    std::erase_if(response.headers, [](const auto& header) { return header.first == "WWW-Authenticate"; });
    response.headers.emplace_back("WWW-Authenticate", R"(Bearer realm="jackdaw")");
  }
  if (response.status == 429 || response.status == 503) add_default_header(response, "Retry-After", "1");
  add_default_header(response, "Cache-Control", "no-store");
  response.headers.insert(response.headers.end(), {{"Content-Security-Policy", content_security_policy},
                                                   {"Cross-Origin-Resource-Policy", "same-origin"},
                                                   {"Referrer-Policy", "same-origin"},
                                                   {"X-Content-Type-Options", "nosniff"}});
}

void require_json_body(const http::request& request) {
  if (request.body.empty()) return;
  const auto* header = request.header("content-type");
  const auto type = header == nullptr ? std::string() : to_lower(header->substr(0, header->find_first_of("; \t")));
  if (type != "application/json")
    throw api_error(415, fmt::format("Unsupported Content-Type {}: expected application/json", quoted_input(type)));
}

http::response asset_response(const http::request& request) {
  const auto assets = embedded_assets();
  const auto path = request.path == "/" ? "/index.html" : std::string_view(request.path);
  const auto found = std::ranges::find(assets, path, &asset::path);
  if (found == assets.end())
    throw api_error(404,
                    fmt::format("Unknown path {}: the console is at / and the API at /api/v1", quoted_input(path)));
  if (request.method != "GET") {
    api_error rejection(405, fmt::format("Invalid method {}: expected GET", quoted_input(request.method)));
    rejection.headers.emplace_back("Allow", "GET");
    return to_response(rejection);
  }
  // Browsers revalidate on every load, so that an upgrade takes effect immediately.
  http::response response{
      .content_type = std::string(found->content_type), .headers = {{"Cache-Control", "no-cache"}}, .has_etag = true};
  if (http::takes_gzip(request)) {
    response.body = found->gzipped;
    response.headers.insert(response.headers.end(), {{"Content-Encoding", "gzip"}, {"Vary", "Accept-Encoding"}});
  } else {
    response.body = http::gunzip(found->gzipped);
  }
  return response;
}

// These headers need not be trustworthy: a false claim only restricts the sender's own cookie.
bool is_secure_request(const http::request& request) {
  const auto names_https = [&request](std::string_view name) {
    const auto* value = request.header(name);
    return value != nullptr && value->starts_with("https");
  };
  return request.listener.starts_with("https:") || names_https("origin") || names_https("x-forwarded-proto");
}

// Without Path, the browser limits the cookie to /api/v1, below whatever prefix a proxy adds.
std::string set_cookie_header(const session_cookie& cookie, bool is_secure, std::string_view same_site) {
  return fmt::format("{}={}; Max-Age={}; HttpOnly; SameSite={}{}", cookie.name, cookie.value,
                     std::chrono::ceil<std::chrono::seconds>(cookie.lifetime).count(), same_site,
                     is_secure ? "; Secure" : "");
}

}  // namespace jackdaw::console
