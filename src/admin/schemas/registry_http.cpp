#include "jackdaw/admin/registry_http.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <charconv>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/base/uri.hpp"
#include "jackdaw/net/cancellation.hpp"
#include "jackdaw/net/oauth_token.hpp"
#include "jackdaw/net/outlets.hpp"

namespace jackdaw::admin {
namespace {

constexpr const char* registry_content_type = "application/vnd.schemaregistry.v1+json";

// Below the path of the registry's own URL.
std::string http_target_of(const registry_question& question, std::string_view base) {
  while (base.ends_with('/')) base.remove_suffix(1);
  std::string out(base);
  for (const auto& part : question.path) out += '/' + uri_encode(part);
  if (question.path.empty()) out += '/';
  char between = '?';
  for (const auto& [name, value] : question.query) {
    out += std::exchange(between, '&') + uri_encode(name) + '=' + uri_encode(value);
  }
  return out;
}

std::string url_of(const net::web_address& server) {
  const bool is_ipv6 = server.host.find(':') != std::string::npos;
  const std::string host = is_ipv6 ? '[' + server.host + ']' : server.host;
  return (server.is_secure ? "https://" : "http://") + host + ':' + server.port +
         (server.path == "/" ? "" : server.path);
}

// Retry-After in seconds. Without it, or if it is a date, the backoff doubles with the time already spent.
duration throttle_backoff(const net::http_answer& response, duration waited) {
  const auto text = response.header("Retry-After");
  std::uint32_t seconds = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), seconds);
  if (parsed.ec == std::errc{} && seconds > 0) return std::chrono::seconds(seconds);
  return std::clamp<duration>(waited, std::chrono::milliseconds(250), std::chrono::seconds(8));
}

// The servers belong to one registry; one that does not respond is skipped.
class http_registry final : public registry_transport {
 public:
  http_registry(std::vector<net::web_address> servers, const net::http_client_options& options, registry_access access)
      : options_(options), access_(std::move(access)) {
    for (auto& server : servers) servers_.emplace_back(std::move(server), options);
  }

  std::string url() const override { return url_of(servers_[current_].server()); }

  // A registry has not executed a request that it rejects with 401 or 429, so writes can be repeated too.
  response send(const registry_question& request) override {
    duration waited{};
    bool has_new_token = false;
    while (true) {
      auto received = send_once(request);
      if (received.status == 401 && access_.bearer && !std::exchange(has_new_token, true) && access_.bearer->discard())
        continue;
      if (received.status != 429) return {received.status, std::move(received.body)};
      const auto backoff = throttle_backoff(received, waited);
      waited += backoff;
      if (waited > access_.throttle_timeout || (options_.cancel && options_.cancel->is_cancelled())) {
        throw failure(failure_kind::unreachable,
                      "the schema registry at " + url() + " keeps rejecting requests with HTTP status 429",
                      "raise its rate limit, or try again later");
      }
      options_.cancel ? options_.cancel->sleep_for(backoff) : net::cancellation().sleep_for(backoff);
    }
  }

 private:
  net::http_question http_request_for(const registry_question& request, const net::web_address& server) {
    net::http_question sent{.method = request.method, .target = http_target_of(request, server.path)};
    if (access_.bearer && server.login.empty()) sent.headers = access_.bearer->headers(options_);
    sent.headers.emplace_back("Accept", registry_content_type);
    if (!request.body.is_null()) {
      sent.headers.emplace_back("Content-Type", registry_content_type);
      sent.body = boost::json::serialize(request.body);
    }
    return sent;
  }

  net::http_answer send_once(const registry_question& request) {
    std::optional<failure> first_failure;
    for (std::size_t tries = 0; tries < servers_.size(); ++tries) {
      auto& server = servers_[current_];
      auto answer = server.ask(http_request_for(request, server.server()));
      if (answer) return std::move(*answer);
      if (!first_failure) first_failure = unreachable(answer.error());
      current_ = (current_ + 1) % servers_.size();
    }
    throw *first_failure;
  }

  failure unreachable(const error& why) const {
    const bool is_distrust = why.detail.find("certificate") != std::string::npos;
    return {failure_kind::unreachable, "cannot reach the schema registry at " + url() + " (" + why.detail + ')',
            is_distrust ? "to trust its CA, set schema.registry.ssl.truststore.location in the --config file"
                        : "specify it with --registry URL or JACKDAW_REGISTRY"};
  }

  net::http_client_options options_;
  registry_access access_;
  std::vector<net::http_client> servers_;
  std::size_t current_ = 0;
};

}  // namespace

net::http_headers bearer_token::headers(const net::http_client_options& options) {
  const auto now = net::system_now().steady;
  if (!settings_.issuer.empty() && (issued_.empty() || now >= renew_at_)) {
    net::oauth_client client{settings_.issuer, settings_.client_id, settings_.client_secret, settings_.scope};
    if (options.tls)
      client.private_ca = [&options] { return result<std::shared_ptr<const net::tls_context>>(options.tls); };
    auto token = net::request_oauth_token(client, options.cancel);
    if (!token) {
      throw failure(failure_kind::failed,
                    token.error().detail + "; check bearer.auth.issuer.endpoint.url and the client credentials");
    }
    issued_ = std::move(token->value);
    renew_at_ = now + token->lifetime / 4 * 3;
  }
  net::http_headers out;
  out.emplace_back("Authorization", "Bearer " + (settings_.issuer.empty() ? settings_.token : issued_));
  if (!settings_.logical_cluster.empty()) out.emplace_back("target-sr-cluster", settings_.logical_cluster);
  if (!settings_.identity_pool.empty()) out.emplace_back("Confluent-Identity-Pool-Id", settings_.identity_pool);
  return out;
}

bool bearer_token::discard() noexcept {
  issued_.clear();
  return !settings_.issuer.empty();
}

std::vector<net::web_address> parse_registry_urls(const std::string& urls) {
  std::vector<net::web_address> servers;
  for (const auto& url : split_list(urls)) {
    auto server = net::parse_web_address(url);
    if (!server) throw usage("invalid registry URL: " + server.error().detail + "; example: http://localhost:8081");
    servers.push_back(std::move(*server));
  }
  if (servers.empty()) throw usage("the registry URL is empty; example: http://localhost:8081");
  return servers;
}

std::unique_ptr<registry_transport> http_registry_transport(std::vector<net::web_address> servers,
                                                            const net::http_client_options& options,
                                                            registry_access access) {
  return std::make_unique<http_registry>(std::move(servers), options, std::move(access));
}

}  // namespace jackdaw::admin
