#include "registry_client.hpp"

#include <boost/json/serialize.hpp>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/net/http_client.hpp"
#include "kit/client_properties.hpp"

namespace jackdaw::cli {

namespace {

namespace json = boost::json;

constexpr std::string_view own_port = "8081";  // of jackdaw.schema.registry.listeners, and of Confluent's registry
constexpr std::size_t answer_bytes_max = 256 << 20;
constexpr const char* content_type = "application/vnd.schemaregistry.v1+json";

std::string escaped(std::string_view text) {
  static constexpr char digits[] = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    const bool is_plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
                          c == '_' || c == '.' || c == '~';
    const auto byte = static_cast<unsigned char>(c);
    if (is_plain) {
      out += c;
    } else {
      out += {'%', digits[byte >> 4], digits[byte & 15]};
    }
  }
  return out;
}

// Below the path of the registry's own URL.
std::string target_of(const registry_question& question, std::string_view base) {
  while (base.ends_with('/')) base.remove_suffix(1);
  std::string out(base);
  for (const auto& part : question.path) out += '/' + escaped(part);
  if (question.path.empty()) out += '/';
  char between = '?';
  for (const auto& [name, value] : question.query) {
    out += std::exchange(between, '&') + escaped(name) + '=' + escaped(value);
  }
  return out;
}

std::string url_of(const net::web_address& server) {
  const bool is_ipv6 = server.host.find(':') != std::string::npos;
  const std::string host = is_ipv6 ? '[' + server.host + ']' : server.host;
  return (server.is_secure ? "https://" : "http://") + host + ':' + server.port +
         (server.path == "/" ? "" : server.path);
}

std::vector<net::web_address> parse_urls(const std::string& urls) {
  std::vector<net::web_address> servers;
  for (const auto& url : split_list(urls)) {
    auto server = net::parse_web_address(url);
    if (!server) throw usage("invalid registry URL: " + server.error().detail + "; example: http://localhost:8081");
    servers.push_back(std::move(*server));
  }
  if (servers.empty()) throw usage("the registry URL is empty; example: http://localhost:8081");
  return servers;
}

// The registry that each broker has. Its users are theirs, but a password isn't sent to it for everybody to read.
std::vector<net::web_address> beside_brokers(const std::string& bootstrap, const registry_properties& known) {
  const auto brokers = need(net::parse_endpoints(bootstrap));
  std::vector<net::web_address> servers;
  for (const auto& broker : brokers) {
    servers.push_back({.is_secure = known.are_brokers_secure,
                       .host = broker.host,
                       .port = std::string(own_port),
                       .login = known.are_brokers_secure ? known.broker_login : ""});
  }
  return servers;
}

// The servers belong to one registry; one that does not respond is skipped.
class http_registry final : public registry_transport {
 public:
  http_registry(std::vector<net::web_address> servers, const net::http_client_options& options) {
    for (auto& server : servers) servers_.emplace_back(std::move(server), options);
  }

  std::string url() const override { return url_of(servers_[current_].server()); }

  response send(const registry_question& request) override {
    net::http_question sent{.method = request.method, .headers = {{"Accept", content_type}}};
    if (!request.body.is_null()) {
      sent.headers.emplace_back("Content-Type", content_type);
      sent.body = json::serialize(request.body);
    }
    std::optional<failure> first_failure;
    for (std::size_t tries = 0; tries < servers_.size(); ++tries) {
      auto& server = servers_[current_];
      sent.target = target_of(request, server.server().path);
      auto answer = server.ask(sent);
      if (answer) return {answer->status, std::move(answer->body)};
      if (!first_failure) first_failure = unreachable(answer.error());
      current_ = (current_ + 1) % servers_.size();
    }
    throw *first_failure;
  }

 private:
  failure unreachable(const error& why) const {
    const bool is_distrust = why.detail.find("certificate") != std::string::npos;
    return {exit_status::unreachable, "cannot reach the schema registry at " + url() + " (" + why.detail + ')',
            is_distrust ? "to trust its CA, set schema.registry.ssl.truststore.location in the --config file"
                        : "specify it with --registry URL or JACKDAW_REGISTRY"};
  }

  std::vector<net::http_client> servers_;
  std::size_t current_ = 0;
};

registry_client connect(const context& ctx, std::vector<net::web_address> servers, const registry_properties& known) {
  const auto timeout_ms = need(parse_duration_ms(ctx.timeout));
  net::http_client_options options;
  options.patience = std::chrono::milliseconds(timeout_ms);
  options.body_bytes_max = answer_bytes_max;
  options.tls = known.tls;
  return registry_client(std::make_unique<http_registry>(std::move(servers), options));
}

}  // namespace

registry_client connect_registry(const context& ctx) {
  registry_properties known;
  if (!ctx.config.empty()) {
    known = read_registry_properties(ctx.config);
  }
  const bool is_named = !ctx.registry.empty() || !known.urls.empty();
  const std::string& bootstrap = ctx.is_bootstrap_given || known.bootstrap.empty() ? ctx.bootstrap : known.bootstrap;
  auto servers =
      is_named ? parse_urls(ctx.registry.empty() ? known.urls : ctx.registry) : beside_brokers(bootstrap, known);
  for (auto& server : servers) {
    if (server.login.empty()) server.login = known.uses_broker_login ? known.broker_login : known.login;
  }
  return connect(ctx, std::move(servers), known);
}

registry_client connect_registry(const context& ctx, const std::string& urls, const std::string& config) {
  registry_properties known;
  if (!config.empty()) {
    known = read_registry_properties(config);
  }
  auto servers = parse_urls(urls);
  for (auto& server : servers)
    if (server.login.empty()) server.login = known.login;
  return connect(ctx, std::move(servers), known);
}

}  // namespace jackdaw::cli
