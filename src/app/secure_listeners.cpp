#include "secure_listeners.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <tuple>
#include <utility>

#include "http_listeners.hpp"
#include "jackdaw/base/environment_variables.hpp"
#include "jackdaw/base/initial_controllers.hpp"
#include "jackdaw/base/java_options.hpp"
#include "jackdaw/base/node_listeners.hpp"
#include "jackdaw/disk/whole_file.hpp"
#include "jackdaw/net/log.hpp"
#include "jackdaw/security/unenforced_restrictions.hpp"
#include "kerberos_listeners.hpp"
#include "process.hpp"

namespace jackdaw::app {
namespace {

result<security::jaas_entries> jaas_of(std::string_view java_options) {
  const auto path = jaas_file_in(java_options);
  if (path.empty()) return security::jaas_entries{};
  const auto text = disk::text_file(path);
  if (!text)
    return fail(text.error().code, "Failed to read the JAAS file specified in KAFKA_OPTS: " + text.error().detail);
  auto entries = security::parse_jaas_file(*text);
  if (!entries) return fail(entries.error().code, path + ": " + entries.error().detail);
  return entries;
}

// As in Kafka, the file is required only for a SASL mechanism without its own sasl.jaas.config.
bool requires_jaas_file(const broker_config& config) {
  for (const auto& l : all_listeners(config)) {
    if (!has_sasl(l.security)) continue;
    const auto mechanisms = value_of_listener(config, l.name, "sasl.enabled.mechanisms");
    for (const auto& mechanism : mechanisms.list()) {
      if (!config.settings.contains(security::key_of_modules(l, mechanism))) return true;
    }
  }
  return false;
}

result<security::jaas_entries> load_jaas_file(const broker_config& config, std::string_view java_options) {
  auto entries = jaas_of(java_options);
  if (entries || requires_jaas_file(config)) return entries;
  net::server_log().warn("JAAS file ignored: no listener requires it. {}", entries.error().detail);
  return security::jaas_entries{};
}

result<void> check_restrictions(const broker_config& config, const security::jaas_entries& jaas) {
  auto found = security::unenforced_in_settings(config);
  for (auto& one : security::unenforced_outside_settings(config, jaas, environment_variables(environ)))
    found.push_back(std::move(one));
  if (auto accepted = security::reject_unenforced(config, found); !accepted) return accepted;
  for (const auto& one : found) net::server_log().warn("Access restriction not enforced: {}", one.problem);
  return {};
}

// Reads the name and password with which this node logs in to others: they are options of the login modules that also
// name the users of its own listener. A node that begins alone may do without: the log says so once it needs them.
result<void> read_login(const broker_config& config, const listener_config& l, const security::jaas_entries& jaas,
                        net::peer_security& to) {
  const auto modules = security::login_modules(config, l, to.mechanism, jaas);
  if (!modules) return modules.error();
  to.login_setting = security::key_of_modules(l, to.mechanism);
  auto own = security::own_login(*modules);
  // GSSAPI is the default, so a node can have that mechanism without using it.
  if (to.mechanism == security::gssapi_mechanism) {
    auto used = use_keytab_between_nodes(config, l, *modules, to);
    if (used || (!own && !begins_alone(config))) return used;
  }
  if (!own && begins_alone(config)) return {};
  if (!own)
    return fail(errc::invalid_argument, fmt::format("Missing inter-node credentials: listener {} authenticates nodes "
                                                    "with {} ({}). Add username=\"...\" password=\"...\" to {}",
                                                    l.name, to.mechanism, to.mechanism_setting, to.login_setting));
  std::tie(to.user, to.password) = std::move(*own);
  return {};
}

bool has_trust_store(const broker_config& config, const listener_config& l) {
  const auto is_set = [&](std::string_view key) { return !value_of_listener(config, l.name, key).is_null(); };
  return is_set("ssl.truststore.location") || is_set("ssl.truststore.certificates");
}

// A node that begins alone may have no keys that others trust, and go on without other nodes.
result<void> open_client_keys(const broker_config& config, const listener_config& l, net::peer_security& to,
                              std::vector<keys_in_use>& all) {
  const bool is_needed = !begins_alone(config);
  if (!is_needed && !has_trust_store(config, l)) return {};
  auto keys = open_keys(config, l, true);
  if (!keys) return is_needed ? result<void>(keys.error()) : result<void>();
  to.tls = keys->context;
  all.push_back(std::move(*keys));
  return {};
}

result<net::peer_security> security_to(const broker_config& config, const listener_config& l,
                                       std::string_view mechanism, const security::jaas_entries& jaas,
                                       std::vector<keys_in_use>& all) {
  net::peer_security to;
  if (has_tls(l.security)) {
    if (auto opened = open_client_keys(config, l, to, all); !opened) return opened.error();
  }
  if (!has_sasl(l.security)) return to;
  to.mechanism_setting = mechanism;
  to.mechanism = value_of_listener(config, l.name, mechanism).text();
  if (auto read = read_login(config, l, jaas, to); !read) return read.error();
  return to;
}

// A dedicated controller connects only to a broker whose request for the metadata log was forwarded to it, with the
// broker's protocol and a password. It prefers the stores that are configured for the brokers' listener. Those need not
// exist, because Kafka ignores them.
net::peer_security security_to_brokers(const broker_config& config, const net::peer_security& to_controllers,
                                       std::vector<keys_in_use>& all) {
  const auto l = listener_of_brokers(config);
  net::peer_security to;
  to.tls = to_controllers.tls;
  if (has_trust_store(config, l)) static_cast<void>(open_client_keys(config, l, to, all));
  return to;
}

result<void> open_ways_to_others(const broker_config& config, const security::jaas_entries& jaas,
                                 secure_listeners& out) {
  for (const auto& l : config.listeners) {
    if (l.name != config.inter_broker_listener) continue;
    auto to = security_to(config, l, "sasl.mechanism.inter.broker.protocol", jaas, out.keys);
    if (!to) return to.error();
    out.to_brokers = out.to_controllers = std::move(*to);
  }
  if (const auto l = listener_of_controllers(config)) {
    auto to = security_to(config, *l, "sasl.mechanism.controller.protocol", jaas, out.keys);
    if (!to) return to.error();
    // A broker's own keys are good for controllers, too, if its settings have none for them.
    if (config.controller_listeners.empty() && to->tls != nullptr && out.to_brokers.tls != nullptr &&
        !has_trust_store(config, *l))
      to->tls = out.to_brokers.tls;
    out.to_controllers = std::move(*to);
    if (config.controllers_tls == "accepted") out.to_controllers.tls = nullptr;
  }
  if (!config.is_broker) out.to_brokers = security_to_brokers(config, out.to_controllers, out.keys);
  return {};
}

void warn_of_re2_rules(std::string_view listener, const security::principal_mapping& mapping) {
  for (const auto& warning : mapping.syntax_warnings())
    net::server_log().warn(
        "Reading a principal mapping pattern as RE2 syntax (listener={}): {}. Kafka may map principals differently; "
        "rewrite it in ssl.principal.mapping.rules",
        listener, warning);
}

result<void> open_http_endpoints(const broker_config& config, secure_listeners& out) {
  for (const auto& [listeners, options, rules] :
       {std::tuple(&config.http_listeners, &out.http, &out.metrics_rules),
        std::tuple(&config.registry_listeners, &out.registry, &out.registry_rules),
        std::tuple(&config.console_listeners, &out.console, &out.console_rules)}) {
    auto read = http_rules_of(config, *listeners, out.policies);
    if (!read) return read.error();
    *rules = std::move(*read);
    if (!listeners->empty()) warn_of_re2_rules(listeners->front().name, rules->own_mapping);
    auto made = open_http_listeners(config, *listeners, rules->access, out.keys);
    if (!made) return made.error();
    *options = std::move(*made);
  }
  return {};
}

}  // namespace

result<secure_listeners> open_secure_listeners(const broker_config& config, std::string_view java_options) {
  const auto jaas = load_jaas_file(config, java_options);
  if (!jaas) return jaas.error();
  if (auto enforced = check_restrictions(config, *jaas); !enforced) return enforced.error();
  auto policies = security::login_policies(config, *jaas, random_secret());
  if (!policies) return policies.error();
  if (auto opened = open_keytabs(*policies); !opened) return opened.error();
  secure_listeners out;
  out.policies = std::move(*policies);
  for (const auto& p : out.policies) {
    for (const auto& name : p.left_out)
      net::server_log().warn("Ignoring unsupported SASL mechanism (mechanism={} listener={})", name, p.listener);
  }
  for (const auto* group : {&config.listeners, &config.controller_listeners}) {
    for (const auto& l : *group) {
      net::listener_options o{l.name, l.host, l.port, use_of(config, l.name), nullptr, has_sasl(l.security)};
      o.is_inter_broker = o.use != listener_use::controllers && takes_nodes(config, l.name);
      if (has_tls(l.security)) {
        auto keys = open_keys(config, l, false);
        if (!keys) return keys.error();
        if (auto checked = check_truststore(config, *keys); !checked) return checked.error();
        o.tls = keys->context;
        o.takes_plain_text = o.use == listener_use::controllers && config.controllers_tls != "required";
        out.keys.push_back(std::move(*keys));
      }
      out.options.push_back(std::move(o));
    }
  }
  if (auto opened = open_ways_to_others(config, *jaas, out); !opened) return opened.error();
  for (const auto& policy : out.policies) warn_of_re2_rules(policy.listener, policy.certificates);
  if (auto opened = open_http_endpoints(config, out); !opened) return opened.error();
  return out;
}

}  // namespace jackdaw::app
