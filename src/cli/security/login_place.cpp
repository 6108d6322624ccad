#include "login_place.hpp"

#include <algorithm>
#include <filesystem>

#include "jackdaw/admin/configs.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"
#include "kit/client_properties.hpp"

namespace jackdaw::cli {
namespace {

struct listener_settings {
  std::string places;     // SECURE://host:9093,...
  std::string protocols;  // SECURE:SASL_SSL,...
};

bool speaks(const listener_settings& settings, const std::string& listener, const std::string& protocol) {
  return listener == protocol ||
         (',' + settings.protocols + ',').find(',' + listener + ':' + protocol + ',') != std::string::npos;
}

// One broker's.
client_login login_of(const listener_settings& settings) {
  client_login found;
  for (std::size_t at = 0; at < settings.places.size();) {
    const auto end = std::min(settings.places.find(',', at), settings.places.size());
    const std::string place = settings.places.substr(at, end - at);
    at = end + 1;
    const auto name = place.substr(0, place.find("://"));
    const bool has_tls = speaks(settings, name, "SASL_SSL");
    if (!has_tls && !speaks(settings, name, "SASL_PLAINTEXT")) continue;
    if (!found.bootstrap.empty() && (found.has_tls || !has_tls)) continue;
    found.bootstrap = place.substr(name.size() + 3);
    found.has_tls = has_tls;
  }
  if (found.bootstrap.starts_with(':')) found.bootstrap = "localhost" + found.bootstrap;
  return found;
}

listener_settings settings_of(context& ctx, broker_id broker) {
  const auto response = describe_configs(ctx.client(), {resource_type::broker, std::to_string(broker.value())}, false);
  listener_settings settings;
  for (const auto& c : response.body.results.front().configs) {
    if (c.name == "advertised.listeners") settings.places = c.value.value_or("");
    if (c.name == "listeners" && settings.places.empty()) settings.places = c.value.value_or("");
    if (c.name == "listener.security.protocol.map") settings.protocols = c.value.value_or("");
  }
  return settings;
}

// While a cluster moves to TLS, only some of its brokers have it: clients can't use both kinds.
client_login login_of_all(const std::vector<client_login>& brokers) {
  client_login all;
  all.has_tls = brokers.empty() || std::any_of(brokers.begin(), brokers.end(), [](const auto& b) { return b.has_tls; });
  for (const auto& b : brokers) {
    if (b.has_tls == all.has_tls) all.bootstrap += (all.bootstrap.empty() ? "" : ",") + b.bootstrap;
  }
  return all;
}

}  // namespace

client_login find_login(context& ctx, const std::string& authority) {
  auto& client = ctx.client();
  auto cluster = need(client.call<protocol::describe_cluster_response>(protocol::describe_cluster_request()));
  std::vector<client_login> brokers;
  std::optional<failure> silence;
  for (const auto& broker : cluster.body.brokers) {
    if (brokers.size() == bootstrap_servers_max) break;
    const auto settings = attempt([&] { return settings_of(ctx, broker.broker_id); });
    if (!settings) silence = settings.error();
    if (auto login = settings ? login_of(*settings) : client_login{}; !login.bootstrap.empty())
      brokers.push_back(std::move(login));
  }
  if (brokers.empty() && silence) throw *silence;
  auto found = login_of_all(brokers);
  if (found.bootstrap.empty()) {
    ctx.note("no SASL listener is configured; see docs/security/authentication.md");
    found.bootstrap = ctx.bootstrap;
  }
  found.authority = authority_for_clients(ctx, authority);
  return found;
}

std::string authority_for_clients(const context& ctx, const std::string& given) {
  const std::string file = given.empty() && !ctx.config.empty() ? pem_truststore_of(ctx.config) : given;
  // The client that gets these settings may run in another directory.
  return file.empty() ? file : std::filesystem::absolute(file).string();
}

std::string servers_for_clients(const context& ctx, net::client& client) {
  if (!client.refresh_metadata(std::vector<std::string>{})) return ctx.bootstrap;
  std::vector<std::string> others;
  for (const auto& b : client.metadata().brokers()) others.push_back(net::to_string(b.at));
  // Another name, that of a load balancer for one, leads to all of them already.
  if (std::erase(others, ctx.bootstrap) == 0) return ctx.bootstrap;
  auto all = ctx.bootstrap;
  for (std::size_t i = 0; i < others.size() && i + 1 < bootstrap_servers_max; ++i) all += ',' + others[i];
  return all;
}

}  // namespace jackdaw::cli
