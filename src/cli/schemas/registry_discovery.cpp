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
        connector_(std::move(connector)),
        probe_timeout_(probe_timeout),
        server_{.is_secure = requires_tls, .host = {}, .port = default_registry_port} {}

  discovered_registry(context& connected, bool requires_tls, registry_connector connector)
      : discovered_registry(nullptr, true, requires_tls, std::move(connector), std::chrono::seconds(1)) {
    connected_ = &connected;
  }

  std::string url() const override { return registry_ ? registry_->url() : "the cluster's schema registry"; }

  response send(const registry_question& request) override {
    if (cluster_) query_cluster();
    if (connected_ != nullptr) query_connected_cluster(*std::exchange(connected_, nullptr));
    if (!registry_) connect();
    return registry_->send(request);
  }

 private:
  enum class presence { unknown, absent, reported };

  void query_cluster() {
    const auto bootstrap = need(net::parse_endpoints(cluster_->bootstrap));
    server_.host = bootstrap.front().host;
    const auto queried = attempt([this] { need(cluster_->client().refresh_metadata(std::vector<std::string>{})); });
    if (queried) {
      identify_cluster(cluster_->client());
    } else if (is_cluster_specified_) {
      broker_failure_ = queried.error().text;
      for (const auto& server : bootstrap) require_broker(':' + std::to_string(server.port));
    }
    cluster_.reset();
  }

  void query_connected_cluster(context& ctx) {
    using std::chrono::milliseconds;
    is_optional_ = true;
    const auto start = net::client::clock::now();
    identify_cluster(ctx.client());
    // A firewall can drop the packets for an unused port, so the default port gets only a few round trips.
    const auto round_trip = std::chrono::ceil<milliseconds>(net::client::clock::now() - start);
    if (presence_ == presence::unknown) probe_timeout_ = std::clamp(10 * round_trip, milliseconds(200), probe_timeout_);
  }

  void identify_cluster(net::client& client) {
    const auto& metadata = client.metadata();
    cluster_id_ = metadata.cluster_id();
    broker_listeners broker;
    if (!metadata.brokers().empty()) broker.in_metadata = metadata.brokers().front().at;
    const auto described = attempt([&] { return describe_bootstrap_broker(client); });
    if (described && described->has_value()) {
      broker = **described;
      presence_ = broker.registries.empty() ? presence::absent : presence::reported;
    }
    if (broker.in_metadata.port != 0) require_broker(registered_address(broker));
    const auto is_usable = [this](const net::web_address& listener) {
      return listener.is_secure || !server_.is_secure;
    };
    const auto listener = std::ranges::find_if(broker.registries, is_usable);
    if (listener != broker.registries.end()) server_ = *listener;
    accepts_unidentified_ = broker.registries.empty() ||
                            std::ranges::count(broker.registries, default_registry_port, &net::web_address::port) != 0;
    server_.host = client.bootstrap_server().host;
  }

  // Jackdaw's registry rejects the probe with status 421 if none of its brokers advertises one of these addresses.
  void require_broker(const std::string& address) {
    if (!address.empty()) probe_.query.emplace_back("jackdaw_broker", address);
  }

  void connect() {
    if (!is_optional_ || presence_ == presence::reported) {
      check_identity();
    } else if (presence_ == presence::absent || !attempt([this] { check_identity(); })) {
      throw failure(exit_status::not_found, "the cluster has no schema registry");
    }
    registry_ = connector_(server_, std::nullopt);
  }

  // Throws if the registry is unreachable or belongs to another cluster.
  void check_identity() const {
    const auto transport = connector_(server_, probe_timeout_);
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
    if (cluster_id_.empty() || reported == cluster_id_) return;
    if (!reported.empty()) throw mismatch(" belongs to cluster " + reported + ", not to cluster " + cluster_id_);
    if (received.status == 401) return;  // the command's own request reports that
    if (accepts_unidentified_ && server_.port == default_registry_port) return;
    throw mismatch(" reports no cluster ID (HTTP status " + std::to_string(received.status) + ')');
  }

  std::unique_ptr<context> cluster_;  // null after query_cluster has succeeded
  bool is_cluster_specified_;
  registry_connector connector_;
  std::chrono::milliseconds probe_timeout_;
  net::web_address server_;
  context* connected_ = nullptr;  // replaces `cluster_` until the first request
  bool is_optional_ = false;
  bool accepts_unidentified_ = false;      // some third-party registries report no cluster ID
  presence presence_ = presence::unknown;  // of a registry listener on the bootstrap broker
  std::string cluster_id_;                 // empty if no broker responded
  std::string broker_failure_;
  registry_question probe_{.path = {"v1", "metadata", "id"}};
  std::unique_ptr<registry_transport> registry_;  // null until its identity has been checked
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
