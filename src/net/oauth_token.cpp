#include "jackdaw/net/oauth_token.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>

#include "jackdaw/base/uri.hpp"
#include "jackdaw/net/http_client.hpp"
#include "jackdaw/security/oidc.hpp"

namespace jackdaw::net {
namespace {

// Shorter than the connection's timeout, so that the operator sees this request's error.
constexpr duration oauth_timeout = std::chrono::seconds(8);
constexpr std::size_t oauth_response_bytes_max = 64 * 1024;

http_question oauth_request(const oauth_client& client, const std::string& path) {
  http_question request{.method = "POST", .target = path, .body = "grant_type=client_credentials"};
  request.headers = {{"Content-Type", "application/x-www-form-urlencoded"}, {"Accept", "application/json"}};
  if (!client.scope.empty()) request.body += "&scope=" + uri_encode(client.scope);
  return request;
}

result<http_answer> send_oauth_request(const oauth_client& client, const std::shared_ptr<const cancellation>& cancel) {
  auto endpoint = parse_web_address(client.endpoint);
  if (!endpoint) return endpoint.error();
  endpoint->login = client.id + ':' + client.secret;
  const auto request = oauth_request(client, endpoint->path);
  http_client_options options{.patience = oauth_timeout,
                              .body_bytes_max = oauth_response_bytes_max,
                              .bytes_per_second_min = oauth_response_bytes_max,
                              .cancel = cancel};
  auto response = http_client(*endpoint, options).ask(request);
  // An identity provider has either a public certificate, or one from the same private CA as the source.
  const bool is_tls_failure = !response && response.error().detail.find("TLS handshake") != std::string::npos;
  if (!is_tls_failure || !client.private_ca) return response;
  auto tls = client.private_ca();
  if (!tls) return tls.error();
  options.tls = std::move(*tls);
  return http_client(*endpoint, options).ask(request);
}

result<oauth_token> parse_oauth_response(const http_answer& response, std::string_view secret) {
  if (response.status != 200)
    return fail(errc::invalid_argument, security::describe_oauth_error(response.status, response.body, secret));
  boost::system::error_code problem;
  const auto body = boost::json::parse(response.body, problem);
  const auto* fields = body.if_object();
  const auto* token = fields != nullptr ? fields->if_contains("access_token") : nullptr;
  const auto* text = token != nullptr ? token->if_string() : nullptr;
  if (text == nullptr || text->empty() || !std::ranges::all_of(*text, [](char c) { return c > ' ' && c <= '~'; }))
    return fail(errc::corrupt, "the response has no valid access_token");
  const auto* expires_in = fields->if_contains("expires_in");  // optional
  const std::int64_t seconds = expires_in != nullptr && expires_in->is_int64() ? expires_in->get_int64() : 60;
  return oauth_token{std::string(*text), std::chrono::seconds(std::clamp<std::int64_t>(seconds, 0, 86'400))};
}

}  // namespace

result<oauth_token> request_oauth_token(const oauth_client& client, const std::shared_ptr<const cancellation>& cancel) {
  const auto response = send_oauth_request(client, cancel);
  auto token = response ? parse_oauth_response(*response, client.secret) : result<oauth_token>(response.error());
  if (token) return token;
  return fail(token.error().code,
              fmt::format("cannot get an OAuth token from {}: {}", client.endpoint, token.error().detail));
}

}  // namespace jackdaw::net
