// Defaults, file, variables and overrides become one checked broker_config. Most of its fields are named by their rows
// (fields.hpp); here are the values that need more than a copy, and the rules between settings.
#include "loader.hpp"

#include <algorithm>

#include "fields.hpp"
#include "image.hpp"
#include "jackdaw/base/assert.hpp"
#include "remote_storage.hpp"
#include "sources.hpp"
#include "text.hpp"

namespace jackdaw {
namespace config_loader {

namespace {

void read_identity(settings& from, broker_config& to) {
  if (!from.has("node.id") && from.has("broker.id") && from.integer("broker.id") >= 0)
    from.fill_in("node.id", std::to_string(from.integer("broker.id")));
  if (from.has("broker.id") && from.integer("broker.id") >= 0 && from.integer("broker.id") != from.integer("node.id"))
    from.problem("broker.id", "differs from node.id=" + std::to_string(from.integer("node.id")) +
                                  "; broker.id is its former name, so set only node.id");
  to.node_id = broker_id(static_cast<std::int32_t>(from.integer("node.id")));
  from.fill_in("node.id", std::to_string(to.node_id.value()));
  from.fill_in("broker.id", std::to_string(to.node_id.value()));
  const config_list roles = from.list("process.roles");
  to.is_broker = std::find(roles.begin(), roles.end(), "broker") != roles.end();
  to.is_controller = std::find(roles.begin(), roles.end(), "controller") != roles.end();
}

endpoint_config endpoint_of(std::string_view text) {
  const auto colon = text.rfind(':');
  JD_ASSERT(colon != std::string_view::npos, text);  // the table's check refuses text without one
  return {std::string(text.substr(0, colon)),
          config_text::to_number<std::uint16_t>(text.substr(colon + 1)).value_or(0)};
}

void read_quorum(settings& from, broker_config& to) {
  for (const std::string& text : from.list("controller.quorum.voters")) {
    const auto at = text.find('@');
    JD_ASSERT(at != std::string::npos, text);
    const auto endpoint = endpoint_of(std::string_view(text).substr(at + 1));
    to.controller_quorum_voters.push_back(
        {broker_id(config_text::to_number<std::int32_t>(std::string_view(text).substr(0, at)).value_or(-1)),
         endpoint.host, endpoint.port});
  }
  const auto& voters = to.controller_quorum_voters;
  const bool among_them =
      std::any_of(voters.begin(), voters.end(), [&](const voter_config& v) { return v.id == to.node_id; });
  for (auto v = voters.begin(); v != voters.end(); ++v) {
    if (std::any_of(voters.begin(), v, [&](const voter_config& other) { return other.id == v->id; }))
      from.problem("controller.quorum.voters",
                   "node " + std::to_string(v->id.value()) + " is listed twice; each voter needs a unique node.id");
  }
  if (to.is_controller && !voters.empty() && !among_them)
    from.problem("controller.quorum.voters", "node.id=" + std::to_string(to.node_id.value()) +
                                                 " has the controller role, so it must be listed as a voter");
  if (!to.is_controller && among_them)
    from.problem(
        "controller.quorum.voters",
        "node.id=" + std::to_string(to.node_id.value()) +
            " is listed as a voter, but process.roles does not include controller; remove the voter (jackdaw quorum "
            "remove-voter " +
            std::to_string(to.node_id.value()) + ") and delete it from this list");
  for (const std::string& text : from.list("controller.quorum.bootstrap.servers"))
    to.controller_quorum_bootstrap_servers.push_back(endpoint_of(text));
}

void read_connections(settings& from, broker_config& to) {
  to.sasl_server_max_receive_size = std::max(to.sasl_server_max_receive_size, 1);
  const std::string overrides = from.text("max.connections.per.ip.overrides");
  if (auto parsed = parse_connection_overrides(overrides); !parsed)
    from.problem("max.connections.per.ip.overrides", parsed.error().detail);
}

void read_authorization(settings& from, broker_config& to) {
  // The authorizer of Kafka 4, and that of Kafka 3 with ZooKeeper: their rules are the same.
  constexpr std::string_view known[] = {"org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                        "kafka.security.authorizer.AclAuthorizer"};
  const std::string name = from.text("authorizer.class.name");
  to.is_authorization_enforced = !name.empty();
  if (!name.empty() && std::find(std::begin(known), std::end(known), name) == std::end(known)) {
    from.problem("authorizer.class.name",
                 "Java classes cannot be loaded, and ignoring this one would disable authorization; expected " +
                     std::string(known[0]) + " or an empty value");
  }
  for (std::string_view left = to.super_users; !left.empty();) {
    const auto user = config_text::trim(left.substr(0, left.find(';')));
    if (!user.empty() && user.find(':') == std::string_view::npos)
      from.problem("super.users", "expected principals such as User:admin, separated by semicolons");
    left.remove_prefix(std::min(left.find(';'), left.size() - 1) + 1);
  }
}

void read_replication(settings& from, broker_config& to) {
  to.replicas_serve_clients = from.text("replica.selector.class").ends_with(".RackAwareReplicaSelector");
  if (to.replica_fetch_wait_max_ms > to.replica_socket_timeout_ms)
    from.problem("replica.socket.timeout.ms",
                 "expected a value >= replica.fetch.wait.max.ms; otherwise every idle fetch would time out");
  if (to.replica_fetch_wait_max_ms > to.replica_lag_time_max_ms)
    from.problem(
        "replica.lag.time.max.ms",
        "expected a value >= replica.fetch.wait.max.ms; otherwise followers would leave the ISR while they wait");
}

void read_topics_and_logs(settings& from, broker_config& to) {
  to.log_dirs = from.has("log.dirs") ? from.list("log.dirs") : from.list("log.dir");
  JD_ASSERT(!to.log_dirs.empty(), from.origin("log.dirs"));
  if (to.metadata_log_dir.empty()) to.metadata_log_dir = to.log_dirs.front();
  // Without the setting, the controller derives the factor from the number of brokers.
  if (from.has("default.replication.factor"))
    to.default_replication_factor = static_cast<std::int16_t>(from.integer("default.replication.factor"));
  to.broker_session_timeout_ms = std::max(to.broker_session_timeout_ms, 100);

  for (const std::string_view key : {"log.retention.ms", "log.retention.minutes", "log.retention.hours"}) {
    if (from.has(key) && from.integer(key) == 0) from.problem(key, "expected -1 (unlimited) or a value >= 1");
  }
  if (from.has("log.roll.ms") && from.integer("log.roll.ms") < 1) from.problem("log.roll.ms", "expected a value >= 1");
  if (from.has("log.roll.jitter.ms") && from.integer("log.roll.jitter.ms") < 0)
    from.problem("log.roll.jitter.ms", "expected a value >= 0");
  if (from.integer("default.replication.factor") < 1)
    from.problem("default.replication.factor", "expected a value >= 1");
}

void read_http(settings& from, broker_config& to) {
  to.http_listeners = read_http_listeners(from, "jackdaw.http.listeners", "HTTP");
  to.registry_listeners = read_http_listeners(from, "jackdaw.schema.registry.listeners", "REGISTRY");
  to.console_listeners = read_http_listeners(from, "jackdaw.console.listeners", "CONSOLE");
  if (!to.is_broker && !to.console_listeners.empty()) {
    from.warnings().emplace_back(
        "jackdaw.console.listeners has no effect on a dedicated controller: use the console of a broker");
    to.console_listeners.clear();
  }
  // A firewall rule that was written for another listener must not expose the console.
  for (const auto* others : {&to.http_listeners, &to.registry_listeners, &to.listeners, &to.controller_listeners}) {
    for (const auto& other : *others) {
      if (other.port != 0 && std::ranges::count(to.console_listeners, other.port, &listener_config::port) != 0)
        return from.problem("jackdaw.console.listeners", "expected a port that no other listener uses, but " +
                                                             other.name + " uses " + std::to_string(other.port));
    }
  }
}

void read_import(settings& from, const std::vector<config_setting>& given, broker_config& to) {
  for (const config_setting& setting : given) {
    if (!from.has(setting.key)) to.unknown_settings.insert_or_assign(setting.key, setting.value);
  }
  for (const std::string& text : from.list("jackdaw.import.kafka.skip.nodes")) {
    const auto id = config_text::to_number<std::int32_t>(text);
    if (!id || *id < 0) return from.problem("jackdaw.import.kafka.skip.nodes", "expected node IDs, such as 2,5");
    to.import_kafka_skip_nodes.emplace_back(*id);
  }
}

// The host of NAME://HOST:PORT if it is a loopback address, or else nothing.
std::string loopback_host_of(std::string_view listener) {
  const auto slashes = listener.find("://");
  const auto colon = listener.rfind(':');
  if (slashes == std::string_view::npos || colon <= slashes) return {};
  std::string host = to_lower(listener.substr(slashes + 3, colon - slashes - 3));
  const bool is_ipv4 = host.starts_with("127.") && host.find_first_not_of("0123456789.") == std::string::npos;
  return is_ipv4 || host == "localhost" || host == "[::1]" || host == "::1" ? host : std::string();
}

// Kafka's containers set no listeners when only the advertised ones are known: they listen on those ports. A listener
// that advertises a loopback address has no remote clients, so it binds only that address. In a container it binds all
// interfaces, because published ports do not reach the loopback interface.
void default_listeners(settings& s, bool outside_configuration, bool in_container) {
  if (s.has("listeners")) return;
  if (!outside_configuration) {
    s.fill_in("listeners", in_container ? "PLAINTEXT://:9092" : "PLAINTEXT://localhost:9092");
    // A container has no clients inside. Its user has published the port on the host machine.
    if (in_container && !s.has("advertised.listeners")) s.fill_in("advertised.listeners", "PLAINTEXT://localhost:9092");
    return;
  }
  const bool is_variable = s.origin("advertised.listeners").starts_with("environment variable ");
  config_list out;
  bool has_loopback = false;
  for (const std::string& text : s.list("advertised.listeners")) {
    const auto slashes = text.find("://");
    const auto colon = text.rfind(':');
    if (slashes == std::string::npos || colon <= slashes) return;
    const std::string host = in_container ? std::string() : loopback_host_of(text);
    if (is_variable) {
      out.push_back(text.substr(0, slashes + 3) + host + text.substr(colon));
    } else if (!host.empty() && to_lower(text).starts_with("plaintext://")) {
      out.push_back("PLAINTEXT://" + host + ":9092");  // the name and port of Kafka's default
    } else {
      continue;
    }
    has_loopback = has_loopback || !host.empty();
  }
  if (!out.empty()) s.fill_in("listeners", config_text::join(out, ","));
  if (has_loopback) {
    s.warn(
        "Listening only on localhost: advertised.listeners has a loopback address, and listeners is not set. "
        "Behind a published port or a proxy, set listeners, such as PLAINTEXT://:9092");
  }
}

// Derived here so that DescribeConfigs reports the value in effect.
void default_election_timeout(settings& s) {
  constexpr std::string_view election = "controller.quorum.election.timeout.ms";
  constexpr std::string_view fetch = "controller.quorum.fetch.timeout.ms";
  if (s.has(fetch) && !s.has(election)) s.fill_in(election, std::to_string(s.integer(fetch) / 4));
}

void apply_image_conventions(settings& s, const broker_config& config, const given_settings& given,
                             read_file_function read_file) {
  if (!given.file_replaces_variables) add_image_security(s, config, given.environment, read_file);
  if (given.file_overrides_variables) check_ignored_variables(s, config, given);
  default_image_directory(s, given.environment, read_file);
  resolve_relative_directories(s, read_file);
}

void default_in_container(settings& s) {
  // Compose files for Kafka's image give no cluster id, since that image has the same default id for all clusters.
  // Health checks, metrics and the schema registry are for other containers, too.
  constexpr std::pair<std::string_view, const char*> defaults[] = {
      {"jackdaw.cluster.id.of.new", "5L6g3nShT-eMCtK--X86sw"},
      {"jackdaw.http.listeners", "http://:9644"},
      {"jackdaw.schema.registry.listeners", "http://:8081"}};
  for (const auto& [key, value] : defaults) {
    if (!s.has(key)) s.fill_in(key, value);
  }
}

}  // namespace
}  // namespace config_loader

result<loaded_config> load_broker_config(const config_input& input) {
  using namespace config_loader;
  auto given = read_sources(input);
  if (!given) return given.error();
  settings s;
  s.warnings() = given->warnings;
  auto plugin = take_plugin_settings(given->settings);
  for (const config_setting& setting : given->settings) s.add(setting, setting.origin == override_origin);
  s.settle_unknown();

  loaded_config out;
  if (given->is_in_container) default_in_container(s);
  read_identity(s, out.config);
  default_election_timeout(s);
  default_listeners(s, given->has_file_or_variables, given->is_in_container);
  if (given->is_in_container) default_image_listeners(s, given->environment, input.read_file);
  read_listeners(s, out.config);
  if (given->is_in_container) apply_image_conventions(s, out.config, *given, input.read_file);
  read_remote_storage(s, std::move(plugin), out.config);
  // From here on no key is added.
  out.config.settings = s.plain();
  const config_layers layers{.static_broker = &out.config.settings};
  fill_fields(out.config, config_scope::broker, layers);
  read_quorum(s, out.config);
  read_connections(s, out.config);
  read_authorization(s, out.config);
  read_replication(s, out.config);
  read_topics_and_logs(s, out.config);
  read_http(s, out.config);
  read_import(s, given->settings, out.config);
  reject_misspelled_keys(s, given->settings, out.config);
  warn_of_unread_keys(s, out.config);
  check_zookeeper_settings(s, given->settings, out.config, input.read_file);
  if (given->problems.empty()) check_unused_directories(s, input, *given, out.config);
  if (given->is_in_container && given->problems.empty()) check_first_image_start(s, input, *given, out.config);
  if (given->is_in_container) check_data_outside_volumes(s, out.config, input.read_file);

  std::vector<std::string> problems = s.problems();
  problems.insert(problems.end(), given->problems.begin(), given->problems.end());
  if (!problems.empty()) return fail(errc::invalid_argument, config_text::join(problems, "\n"));
  out.config.dynamic = effective_dynamic_config(layers);
  out.warnings = std::move(s.warnings());
  return out;
}

}  // namespace jackdaw
