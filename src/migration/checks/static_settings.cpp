// The configuration file of a Kafka node, as Jackdaw would read it.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <set>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/initial_controllers.hpp"
#include "jackdaw/base/node_listeners.hpp"
#include "jackdaw/security/login_policy.hpp"
#include "setting_rules.hpp"

namespace jackdaw::migration {
namespace checks {
namespace {

struct node_mechanism {
  listener_config listener;
  std::string_view key;
  std::string name;
};

// The SASL mechanisms with which this node authenticates to others.
std::vector<node_mechanism> node_mechanisms(const broker_config& config) {
  std::vector<node_mechanism> all;
  const auto add = [&](const listener_config& l, std::string_view key) {
    if (has_sasl(l.security)) all.push_back({l, key, value_of_listener(config, l.name, key).text()});
  };
  for (const auto& l : config.listeners) {
    if (l.name == config.inter_broker_listener) add(l, "sasl.mechanism.inter.broker.protocol");
  }
  if (const auto l = listener_of_controllers(config)) add(*l, "sasl.mechanism.controller.protocol");
  return all;
}

// Other brokers' addresses are in the metadata. Each broker checks its own.
std::set<std::string> configured_node_hosts(const broker_config& config, const node_mechanism& m) {
  std::set<std::string> hosts;
  if (m.key == "sasl.mechanism.controller.protocol") {
    for (const auto& voter : config.controller_quorum_voters) hosts.insert(voter.host);
    for (const auto& server : config.controller_quorum_bootstrap_servers) hosts.insert(server.host);
  }
  for (const auto& l : config.advertised_listeners) {
    if (l.name == m.listener.name && !l.host.empty()) hosts.insert(l.host);
  }
  return hosts;
}

bool uses_password(std::string_view mechanism) {
  return mechanism == "PLAIN" || mechanism == "SCRAM-SHA-256" || mechanism == "SCRAM-SHA-512";
}

void check_mechanisms(const broker_config& config, findings& found) {
  for (const auto& l : all_listeners(config)) {
    if (!has_sasl(l.security)) continue;
    const auto enabled = value_of_listener(config, l.name, "sasl.enabled.mechanisms");
    for (const auto& name : enabled.list()) {
      if (uses_password(name) || name == "OAUTHBEARER" || name == security::gssapi_mechanism) continue;
      found.push_back(
          waivable(config, "sasl.enabled.mechanisms", "sasl_mechanism",
                   fmt::format("Listener {} enables {}, which Jackdaw does not support", l.name, name),
                   "Move its clients to SCRAM, PLAIN, OAUTHBEARER, GSSAPI or mTLS, and remove the mechanism"));
    }
  }
  for (const auto& m : node_mechanisms(config)) {
    if (uses_password(m.name) || m.name == security::gssapi_mechanism) continue;
    found.push_back(
        waivable(config, m.key, "sasl_mechanism",
                 fmt::format("{} is {}, with which Jackdaw nodes cannot authenticate to each other", m.key, m.name),
                 "Use PLAIN, SCRAM, GSSAPI or mTLS between the nodes"));
  }
}

void check_former_keys(const broker_config& config, findings& found) {
  const auto& unknown = config.unknown_settings;
  const auto migrating = unknown.find("zookeeper.metadata.migration.enable");
  if ((unknown.contains("zookeeper.connect") && !config.settings.contains("process.roles")) ||
      (config.is_controller && migrating != unknown.end() && boost::istarts_with(migrating->second, "true")))
    found.push_back(zookeeper_mode());
  if (unknown.contains("delegation.token.master.key") && !config.settings.contains("delegation.token.secret.key")) {
    found.push_back(waivable(config, "delegation.token.master.key", "renamed_setting",
                             "Jackdaw ignores delegation.token.master.key, so delegation tokens would stop working",
                             "Rename it to delegation.token.secret.key"));
  }
}

void check_defaults(const broker_config& config, findings& found) {
  if (uses_default_directory(config)) {
    found.push_back({severity::blocker, "default_log_dirs",
                     "log.dirs is not set, and Jackdaw's default differs from Kafka's",
                     "Set log.dirs to Kafka's data directory, which is /tmp/kafka-logs by default"});
  }
  const config_layers layers{.static_broker = &config.settings};
  if (config.is_broker && !setting_if_set<std::int64_t>(config_scope::topic, "retention.ms", layers)) {
    found.push_back({severity::warning, "default_retention",
                     "The configuration sets no retention time. Unless a topic or dynamic setting overrides it, "
                     "records are deleted after 7 days",
                     "If Kafka ran with another value, set log.retention.ms before you start Jackdaw"});
  }
}

void check_assignors(const broker_config& config, findings& found) {
  const auto is_built_in = [](const std::string& name) {
    return name.find('.') == std::string::npos || name.starts_with("org.apache.kafka.");
  };
  if (std::ranges::all_of(setting<config_list>(config, "group.consumer.assignors"), is_built_in)) return;
  found.push_back({severity::warning, "custom_assignor",
                   "group.consumer.assignors lists a Java class, which Jackdaw cannot load",
                   "Set the consumers' group.remote.assignor to uniform or range"});
}

// What Jackdaw does with an unchanged Kafka configuration, and Kafka does not.
void check_additions(const broker_config& config, findings& found) {
  std::vector<std::string> opened;
  const auto add = [&opened](const std::vector<listener_config>& listeners, std::string_view use) {
    for (const auto& l : listeners)
      opened.push_back(fmt::format("{}:{} ({})", l.host.empty() ? "0.0.0.0" : l.host, l.port, use));
  };
  add(config.http_listeners, "health checks and metrics");
  add(config.registry_listeners, "schema registry");
  if (!opened.empty()) {
    found.push_back({severity::warning, "http_listeners",
                     fmt::format("Jackdaw also listens on {}", fmt::join(opened, " and ")),
                     "To change an address, set jackdaw.http.listeners or jackdaw.schema.registry.listeners. An empty "
                     "value disables the listener"});
  }
  if (config.remote.is_from_plugin_settings) {
    found.push_back({severity::warning, "remote_store",
                     "Jackdaw will upload metadata snapshots to the bucket of Kafka's tiered storage plugin",
                     "To prevent this, set remote.log.storage.system.enable=false"});
  }
  if (setting<bool>(config, "jackdaw.auto.balance.enable")) {
    found.push_back({severity::warning, "auto_balance", "Automatic balancing is enabled, so Jackdaw can move replicas",
                     "Set jackdaw.auto.balance.enable=false until you have verified the migration"});
  }
}

// The loader reports one problem per line.
findings configuration_errors(std::string_view text) {
  if (text.find("ZooKeeper is not supported") != std::string_view::npos) return {zookeeper_mode()};
  findings found;
  while (!text.empty()) {
    const std::string line(text.substr(0, text.find('\n')));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.find("Invalid configuration authorizer.class.name=") == std::string::npos) {
      found.push_back({severity::blocker, "invalid_configuration", "jackdawd would not start: " + line,
                       "Correct the setting, or provide the variables and files that Kafka's service has"});
    } else {
      found.push_back({severity::blocker, "custom_authorizer",
                       "authorizer.class.name selects a custom authorizer, which Jackdaw cannot load",
                       "Express its rules as ACLs, and switch Kafka to StandardAuthorizer"});
    }
  }
  return found;
}

}  // namespace

finding zookeeper_mode() {
  return {severity::blocker, "zookeeper_mode",
          "Kafka runs in ZooKeeper mode, or its migration to KRaft is not finalized",
          "Migrate the cluster to KRaft with Kafka 3.9, and finalize that migration"};
}

}  // namespace checks

std::optional<broker_config> load_kafka_settings(config_input input, findings& found) {
  auto loaded = load_broker_config(input);
  if (!loaded) {
    checks::append(found, checks::configuration_errors(loaded.error().detail));
    input.overrides.emplace_back("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    loaded = load_broker_config(input);
  }
  return loaded ? std::optional(std::move(loaded->config)) : std::nullopt;
}

findings check_static_settings(const broker_config& config) {
  auto values = config.settings;
  values.insert(config.unknown_settings.begin(), config.unknown_settings.end());
  auto found = checks::check_values(config, config_scope::broker, values);
  checks::append(found, checks::check_unclean_election(config.settings));
  checks::check_former_keys(config, found);
  checks::check_mechanisms(config, found);
  checks::check_defaults(config, found);
  checks::check_assignors(config, found);
  checks::check_additions(config, found);
  return found;
}

finding unusable_gssapi(const broker_config& config, std::string_view listener, std::string_view reason) {
  return checks::waivable(config, "sasl.enabled.mechanisms", "kerberos",
                          fmt::format("Kerberos clients could not authenticate on listener {}: {}", listener, reason),
                          "Correct this, or remove GSSAPI from the listener");
}

findings check_authentication(const broker_config& config, const security::jaas_entries& jaas) {
  findings found;
  const auto block = [&found](const std::string& why) {
    found.push_back(
        {severity::blocker, "authentication_settings", "jackdawd would not start: " + why,
         "Correct the setting. If Kafka uses a JAAS file, pass its KAFKA_OPTS to this command and to jackdawd"});
  };
  // login_policies stops at the first error, so it gets one listener at a time.
  for (const auto& l : all_listeners(config)) {
    auto single = config;
    for (auto* group : {&single.listeners, &single.controller_listeners})
      std::erase_if(*group, [&l](const listener_config& other) { return other.name != l.name; });
    const auto policies = security::login_policies(single, jaas, "unused");
    if (!policies) {
      block(policies.error().detail);
    } else if (!policies->front().gssapi_problem.empty()) {
      found.push_back(unusable_gssapi(config, l.name, policies->front().gssapi_problem));
    }
  }
  for (const auto& m : checks::node_mechanisms(config)) {
    const bool uses_keytab = m.name == security::gssapi_mechanism;
    if (begins_alone(config) || (!uses_keytab && !checks::uses_password(m.name))) continue;
    const auto modules = security::login_modules(config, m.listener, m.name, jaas);
    if (!modules) {
      block(modules.error().detail);
    } else if (uses_keytab) {
      if (const auto login = security::node_kerberos_login(config, m.listener, m.key, *modules); !login)
        block(login.error().detail);
    } else if (!security::own_login(*modules)) {
      block(security::key_of_modules(m.listener, m.name) +
            " has no username and password for connections to other nodes");
    }
  }
  return found;
}

findings check_node_tickets(const broker_config& config, const security::jaas_entries& jaas,
                            const ticket_request_function& request_ticket) {
  findings found;
  for (const auto& m : checks::node_mechanisms(config)) {
    if (m.name != security::gssapi_mechanism) continue;
    const auto modules = security::login_modules(config, m.listener, m.name, jaas);
    if (!modules) continue;  // check_authentication() reports invalid credentials
    const auto login = security::node_kerberos_login(config, m.listener, m.key, *modules);
    if (!login) continue;
    for (const auto& host : checks::configured_node_hosts(config, m)) {
      const auto ticket = request_ticket(*login, host);
      if (ticket) continue;
      found.push_back(checks::waivable(config, m.key, "kerberos",
                                       fmt::format("This node could not authenticate to others on listener {}: {}",
                                                   m.listener.name, ticket.error().detail),
                                       "Correct this, or choose another mechanism"));
      break;  // each further host could wait for the same KDC
    }
  }
  return found;
}

}  // namespace jackdaw::migration
