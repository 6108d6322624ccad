#include "jackdaw/admin/registry_http.hpp"

#include <boost/json/serialize.hpp>

#include "jackdaw/admin/arguments.hpp"

namespace jackdaw::admin {
namespace {

constexpr const char* registry_content_type = "application/vnd.schemaregistry.v1+json";

std::string percent_encoded(std::string_view text) {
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
std::string http_target_of(const registry_question& question, std::string_view base) {
  while (base.ends_with('/')) base.remove_suffix(1);
  std::string out(base);
  for (const auto& part : question.path) out += '/' + percent_encoded(part);
  if (question.path.empty()) out += '/';
  char between = '?';
  for (const auto& [name, value] : question.query) {
    out += std::exchange(between, '&') + percent_encoded(name) + '=' + percent_encoded(value);
  }
  return out;
}

std::string url_of(const net::web_address& server) {
  const bool is_ipv6 = server.host.find(':') != std::string::npos;
  const std::string host = is_ipv6 ? '[' + server.host + ']' : server.host;
  return (server.is_secure ? "https://" : "http://") + host + ':' + server.port +
         (server.path == "/" ? "" : server.path);
}

// The servers belong to one registry; one that does not respond is skipped.
class http_registry final : public registry_transport {
 public:
  http_registry(std::vector<net::web_address> servers, const net::http_client_options& options) {
    for (auto& server : servers) servers_.emplace_back(std::move(server), options);
  }

  std::string url() const override { return url_of(servers_[current_].server()); }

  response send(const registry_question& request) override {
    net::http_question sent{.method = request.method, .headers = {{"Accept", registry_content_type}}};
    if (!request.body.is_null()) {
      sent.headers.emplace_back("Content-Type", registry_content_type);
      sent.body = boost::json::serialize(request.body);
    }
    std::optional<failure> first_failure;
    for (std::size_t tries = 0; tries < servers_.size(); ++tries) {
      auto& server = servers_[current_];
      sent.target = http_target_of(request, server.server().path);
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
    return {failure_kind::unreachable, "cannot reach the schema registry at " + url() + " (" + why.detail + ')',
            is_distrust ? "to trust its CA, set schema.registry.ssl.truststore.location in the --config file"
                        : "specify it with --registry URL or JACKDAW_REGISTRY"};
  }

  std::vector<net::http_client> servers_;
  std::size_t current_ = 0;
};

}  // namespace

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
                                                            const net::http_client_options& options) {
  return std::make_unique<http_registry>(std::move(servers), options);
}

}  // namespace jackdaw::admin
