#include "renewing_credentials.hpp"

#include <algorithm>
#include <boost/json/parse.hpp>
#include "s3_xml.hpp"

namespace jackdaw::store {
namespace {

boost::json::object parse_json_object(const std::string& text) {
  boost::system::error_code ignored;
  auto document = boost::json::parse(text, ignored);
  return document.is_object() ? std::move(document.get_object()) : boost::json::object();
}

// Empty unless the member is a string or an integer.
std::string scalar_member(const boost::json::object& object, const char* name) {
  const auto* value = object.if_contains(name);
  if (value != nullptr && value->is_int64()) return std::to_string(value->get_int64());
  return value != nullptr && value->is_string() ? std::string(value->get_string()) : std::string();
}

rest_error provider_error(const net::http_answer& response) {
  if (auto failure = parse_error(response); failure && !failure->code.empty()) return std::move(*failure);
  const auto oauth = parse_json_object(response.body);
  return {response.status, scalar_member(oauth, "error"), scalar_member(oauth, "error_description")};
}

}  // namespace

result<std::string> fetch_credentials(http_pool& http, const net::web_address& server, net::http_question request,
                                      duration timeout, std::string_view secret, backoff_rule retries) {
  auto response = http.send(server, request, timeout);
  for (int failures = 1; response && retries != nullptr; ++failures) {
    const auto backoff = retries(response->status, failures);
    if (!backoff) break;
    http.cancellation().sleep_for(*backoff);
    response = http.send(server, request, timeout);
  }
  if (!response) return response.error();
  if (response->status == 200) return std::move(response->body);
  const auto failure = provider_error(*response);
  return fail(is_transient(error_code_of(failure)) ? errc::io : errc::invalid_argument,
              redact(describe(failure), {secret, uri_encode(secret)}));
}

result<std::string> post_form(http_pool& http, const net::web_address& server, const query_parameters& form,
                              std::string_view secret) {
  return fetch_credentials(http, server,
                           {"POST",
                            server.path.empty() ? "/" : server.path,
                            {{"content-type", "application/x-www-form-urlencoded"}},
                            encode_query(form)},
                           http.settings().timeout, secret);
}

result<access_token> parse_access_token(const result<std::string>& body, const std::string& source) {
  const auto context = "Failed to get an access token from " + source + ": ";
  if (!body) return fail(body.error().code, context + body.error().detail);
  const auto response = parse_json_object(*body);
  access_token token{scalar_member(response, "access_token"), source};
  if (token.value.empty() || !is_header_value(token.value))
    return fail(errc::io, context + "the response contains no valid access_token");
  if (const auto seconds = parse_unsigned(scalar_member(response, "expires_in")))
    token.expires_at = host_time() + std::chrono::seconds(std::min<std::uint64_t>(*seconds, INT32_MAX));
  return token;
}

wall_time next_renewal(std::optional<wall_time> expires_at, wall_time now) {
  constexpr std::chrono::seconds margin = std::chrono::minutes(15);
  constexpr std::chrono::seconds interval = std::chrono::minutes(1);
  if (!expires_at) return now + interval;
  const auto remaining = *expires_at - now;
  return now + std::max(remaining - margin, std::clamp(remaining / 2, std::chrono::seconds(1), interval));
}

}  // namespace jackdaw::store
