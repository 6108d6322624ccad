#include "registry_discovery.hpp"

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <boost/json/parse.hpp>
#include <map>
#include <optional>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/authorized_operations.hpp"
#include "jackdaw/admin/configs.hpp"

namespace jackdaw::cli {
namespace {

constexpr const char* default_registry_port = "8081";  // also that of Confluent's registry
constexpr std::string_view default_broker = "localhost:9092";
constexpr std::string_view advertised_key = "advertised.listeners";
constexpr std::string_view listeners_key = "listeners";
constexpr std::string_view registry_key = "jackdaw.schema.registry.listeners";
constexpr const char* specify_registry = "specify the cluster's registry with --registry URL or JACKDAW_REGISTRY";

// Unlike a denied request, this check is not logged as an authorization failure.
bool can_describe_broker_configs(net::client& client) {
  return std::ranges::any_of(authorized_cluster_operations(client), [](const auto& entry) {
    return std::ranges::count(entry.second, metadata::acl_operation::describe_configs) != 0;
  });
}

struct broker_listeners {
  net::endpoint in_metadata;
  std::vector<std::string> advertised;  // NAME://HOST:PORT; empty if unknown
  std::vector<net::web_address> registries;
};

std::vector<std::string> list_in(const protocol::describe_configs_response::describe_configs_result& described,
                                 std::string_view key) {
  const auto config = std::ranges::find_if(described.configs, [key](const auto& c) { return c.name == key; });
  return split_list(config == described.configs.end() ? "" : std::string(config->value.value_or("")));
}

// Queries the open bootstrap connection, because advertised addresses may be unreachable. A broker describes only
// itself, so the request lists every ID that this broker can have.
std::optional<broker_listeners> describe_bootstrap_broker(net::client& client) {
  if (!can_describe_broker_configs(client)) return std::nullopt;
  const auto is_bootstrap = [&client](const net::broker_metadata& broker) {
    return std::ranges::count(client.options().bootstrap, broker.at) != 0;
  };
  const bool is_advertised = std::ranges::any_of(client.metadata().brokers(), is_bootstrap);
  std::map<std::string, net::endpoint, std::less<>> brokers;
  for (const auto& broker : client.metadata().brokers()) {
    if (!is_advertised || is_bootstrap(broker)) brokers.emplace(std::to_string(broker.id.value()), broker.at);
  }
  protocol::describe_configs_request request;
  for (const auto& [id, endpoint] : brokers) {
    auto& resource = request.resources.emplace_back();
    resource.resource_type = static_cast<std::int8_t>(admin::resource_type::broker);
    resource.resource_name = id;
    auto& keys = resource.configuration_keys.emplace();
    for (const auto key : {advertised_key, listeners_key, registry_key}) keys.emplace_back(key);
  }
  const auto response = need(client.call<protocol::describe_configs_response>(request));
  for (const auto& described : response.body.results) {
    const auto broker = brokers.find(std::string_view(described.resource_name));
    if (described.configs.empty() || broker == brokers.end()) continue;
    broker_listeners found{broker->second, list_in(described, advertised_key), {}};
    if (found.advertised.empty()) found.advertised = list_in(described, listeners_key);
    for (auto url : list_in(described, registry_key)) {
      if (url.ends_with('/')) url.pop_back();
      const bool is_https = boost::istarts_with(url, "https:");
      found.registries.push_back({.is_secure = is_https, .host = {}, .port = url.substr(url.rfind(':') + 1)});
    }
    return found;
  }
  return std::nullopt;
}

// The HOST:PORT or :PORT under which the broker is registered. Empty if a proxy has rewritten its address in Metadata.
std::string registered_address(const broker_listeners& broker) {
  std::string port = ':' + std::to_string(broker.in_metadata.port);
  std::string address = broker.in_metadata.host + port;
  for (auto url : broker.advertised) {
    std::erase_if(url, [](char c) { return c == '[' || c == ']'; });
    if (url.ends_with('/' + address) || url.ends_with(":0")) return address;
    if (url.ends_with(port)) return port;
  }
  return broker.advertised.empty() ? address : "";
}

// Empty if the response to /v1/metadata/id has none.
std::string cluster_id_in(const registry_transport::response& response) {
  boost::system::error_code ignored;
  const auto body = boost::json::parse(response.body, ignored);
  const auto* clusters = body.find_pointer("/scope/clusters", ignored);
  return clusters == nullptr ? std::string() : text_at(*clusters, "kafka-cluster");
}

class discovered_registry final : public registry_transport {
 public:
  discovered_registry(std::unique_ptr<context> cluster, bool is_cluster_specified, bool requires_tls,
                      registry_connector connector, std::chrono::milliseconds probe_timeout)
      : cluster_(std::move(cluster)),
        is_cluster_specified_(is_cluster_specified),
        requires_tls_(requires_tls),
        connector_(std::move(connector)),
        probe_timeout_(probe_timeout) {}

  discovered_registry(context& connected, bool requires_tls, registry_connector connector)
      : discovered_registry(nullptr, true, requires_tls, std::move(connector), std::chrono::seconds(1)) {
    connected_ = &connected;
  }

  std::string url() const override { return selected_ ? selected_->url() : "the cluster's schema registry"; }

  response send(const registry_question& request) override {
    if (cluster_) query_cluster();
    if (connected_ != nullptr) query_connected_cluster(*std::exchange(connected_, nullptr));
    auto untried = candidates_;
    std::optional<failure> first_failure;
    while (selected_ || select(untried, first_failure)) {
      auto received = attempt([&] { return selected_->send(request); });
      if (received) return std::move(*received);
      if (!first_failure) first_failure = received.error();
      selected_.reset();
      may_be_absent_ = false;
    }
    if (may_be_absent_) throw failure(exit_status::not_found, "the cluster has no schema registry");
    throw first_failure.value_or(usage(specify_registry));
  }

 private:
  enum class identity { verified, unknown };

  void query_cluster() {
    const auto bootstrap = need(net::parse_endpoints(cluster_->bootstrap));
    const auto queried = attempt([this] { need(cluster_->client().refresh_metadata(std::vector<std::string>{})); });
    std::vector<net::web_address> listeners;
    if (queried) {
      if (auto described = identify_cluster(cluster_->client())) listeners = std::move(*described);
    } else if (is_cluster_specified_) {
      broker_failure_ = queried.error().text;
      for (const auto& server : bootstrap) require_broker(':' + std::to_string(server.port));
    }
    add_candidates(std::move(listeners), bootstrap);
    cluster_.reset();
  }

  void query_connected_cluster(context& ctx) {
    using std::chrono::milliseconds;
    const auto start = net::client::clock::now();
    const auto listeners = identify_cluster(ctx.client());
    may_be_absent_ = !listeners || listeners->empty();
    if (listeners && listeners->empty()) return;
    // A firewall can drop the packets for an unused port, so a guess gets only a few round trips.
    const auto round_trip = std::chrono::ceil<milliseconds>(net::client::clock::now() - start);
    if (!listeners) probe_timeout_ = std::clamp(10 * round_trip, milliseconds(200), probe_timeout_);
    add_candidates(listeners.value_or(std::vector<net::web_address>()), ctx.client().options().bootstrap);
  }

  // Returns the registry listeners of the bootstrap broker, or nothing if it cannot be described.
  std::optional<std::vector<net::web_address>> identify_cluster(net::client& client) {
    const auto& metadata = client.metadata();
    cluster_id_ = metadata.cluster_id();
    broker_listeners broker;
    if (!metadata.brokers().empty()) broker.in_metadata = metadata.brokers().front().at;
    const auto described = attempt([&] { return describe_bootstrap_broker(client); });
    if (described) broker = described->value_or(broker);
    if (broker.in_metadata.port != 0) require_broker(registered_address(broker));
    if (!described || !described->has_value()) return std::nullopt;
    return std::move(broker.registries);
  }

  void add_candidates(std::vector<net::web_address> listeners, const std::vector<net::endpoint>& bootstrap) {
    accepts_unidentified_ =
        listeners.empty() || std::ranges::count(listeners, default_registry_port, &net::web_address::port) != 0;
    // The broker may not report its listeners, and a container's port may be published as the default one.
    listeners.push_back({.is_secure = requires_tls_, .host = {}, .port = default_registry_port});
    for (const auto& listener : listeners) {
      for (const auto& broker : bootstrap) add_candidate(listener, broker.host);
    }
  }

  // Jackdaw's registry rejects the probe with status 421 if none of its brokers advertises one of these addresses.
  void require_broker(const std::string& address) {
    if (!address.empty()) probe_.query.emplace_back("jackdaw_broker", address);
  }

  void add_candidate(net::web_address server, const std::string& host) {
    server.host = host;
    const auto is_same = [&server](const auto& c) {
      return c.host == server.host && c.port == server.port && c.is_secure == server.is_secure;
    };
    if ((server.is_secure || !requires_tls_) && std::ranges::none_of(candidates_, is_same))
      candidates_.push_back(std::move(server));
  }

  // Selects the first verified registry, or else the first of unknown identity, and removes it from `untried`.
  bool select(std::vector<net::web_address>& untried, std::optional<failure>& first_failure) {
    std::optional<std::size_t> best;
    for (std::size_t i = 0; i < untried.size(); ++i) {
      if (best && untried[i].port == untried[*best].port) continue;
      const auto found = attempt([&] { return identify(untried[i]); });
      if (!found) {
        if (!first_failure) first_failure = found.error();
        continue;
      }
      if (!best || *found == identity::verified) best = i;
      if (*found == identity::verified) break;
    }
    if (!best) return false;
    selected_ = connector_(untried[*best], std::nullopt);
    untried.erase(untried.begin() + static_cast<std::ptrdiff_t>(*best));
    return true;
  }

  // Throws if the registry is unreachable or belongs to another cluster.
  identity identify(const net::web_address& server) const {
    const auto transport = connector_(server, probe_timeout_);
    const auto received = transport->send(probe_);
    const auto reported = cluster_id_in(received);
    const auto mismatch = [&](const std::string& problem) {
      return failure(exit_status::failed, "the schema registry at " + transport->url() + problem, specify_registry);
    };
    if (received.status == 421 && !probe_.query.empty()) {
      throw mismatch(broker_failure_.empty() ? " belongs to another cluster"
                                             : " may belong to another cluster, and the brokers cannot confirm it (" +
                                                   broker_failure_ + ')');
    }
    if (cluster_id_.empty()) return identity::unknown;
    if (reported == cluster_id_) return identity::verified;
    if (!reported.empty()) throw mismatch(" belongs to cluster " + reported + ", not to cluster " + cluster_id_);
    if (received.status == 401) return identity::unknown;  // the command's own request reports that
    if (accepts_unidentified_ && server.port == default_registry_port) return identity::unknown;
    throw mismatch(" reports no cluster ID (HTTP status " + std::to_string(received.status) + ')');
  }

  std::unique_ptr<context> cluster_;  // null after query_cluster has succeeded
  bool is_cluster_specified_;
  bool requires_tls_;
  registry_connector connector_;
  std::chrono::milliseconds probe_timeout_;
  context* connected_ = nullptr;       // replaces `cluster_` until the first request
  bool may_be_absent_ = false;         // the registry is optional, and nothing shows that it exists
  bool accepts_unidentified_ = false;  // some third-party registries report no cluster ID
  std::string cluster_id_;             // empty if no broker responded
  std::string broker_failure_;
  registry_question probe_{.path = {"v1", "metadata", "id"}};
  std::vector<net::web_address> candidates_;
  std::unique_ptr<registry_transport> selected_;
};

}  // namespace

registry_client discover_registry(const context& ctx, const registry_properties& properties,
                                  registry_connector connector, std::chrono::milliseconds probe_timeout) {
  // A client of its own, because the first request can come from a callback of the command's client.
  auto cluster = std::make_unique<context>();
  cluster->bootstrap = ctx.is_bootstrap_given || properties.bootstrap.empty() ? ctx.bootstrap : properties.bootstrap;
  cluster->is_bootstrap_given = true;
  cluster->timeout = ctx.timeout;
  cluster->config = ctx.config;
  cluster->typed_properties = ctx.typed_properties;
  cluster->client_id = ctx.client_id;
  cluster->version = ctx.version;
  const bool is_specified = ctx.is_bootstrap_given || !properties.bootstrap.empty() || ctx.bootstrap != default_broker;
  // The command may be meant for a registry alone, and must not wait long for a broker that it does not need.
  if (!is_specified) cluster->timeout = "2s";
  return registry_client(std::make_unique<discovered_registry>(
      std::move(cluster), is_specified, properties.are_brokers_secure, std::move(connector), probe_timeout));
}

registry_client discover_reported_registry(context& ctx, const registry_properties& properties,
                                           registry_connector connector) {
  return registry_client(
      std::make_unique<discovered_registry>(ctx, properties.are_brokers_secure, std::move(connector)));
}

}  // namespace jackdaw::cli
