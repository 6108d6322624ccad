#include "jackdaw/security/unenforced_restrictions.hpp"

#include <algorithm>
#include <map>

#include "jackdaw/base/text.hpp"
#include "jackdaw/base/unenforced_settings.hpp"
#include "jackdaw/security/login_policy.hpp"
#include "jackdaw/security/scram.hpp"
#include "oauth_options.hpp"

namespace jackdaw::security {
namespace {

using environment_pairs = std::vector<std::pair<std::string, std::string>>;

constexpr std::string_view known_login_modules[] = {
    "com.ibm.security.auth.module.Krb5LoginModule",
    "com.sun.security.auth.module.Krb5LoginModule",
    "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule",
    "org.apache.kafka.common.security.plain.PlainLoginModule",
    "org.apache.kafka.common.security.scram.ScramLoginModule",
    "org.apache.zookeeper.server.auth.DigestLoginModule"};

constexpr std::string_view java_option_variables[] = {
    "EXTRA_ARGS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "KAFKA_JVM_PERFORMANCE_OPTS", "KAFKA_OPTS", "_JAVA_OPTIONS"};

struct tls_property_rule {
  std::string_view name;
  std::string_view problem;
  std::string_view fix;
};

constexpr std::string_view use_openssl_configuration = "Move the restriction to OpenSSL's configuration file";
constexpr tls_property_rule tls_property_rules[] = {
    {"com.sun.net.ssl.checkRevocation", "enables certificate revocation checks, which Jackdaw does not perform",
     "Deny the principals of revoked certificates with ACLs, and remove the option"},
    {"java.security.properties", "selects a Java security file, which can restrict TLS and which Jackdaw does not read",
     "Move its restrictions to ssl.enabled.protocols and ssl.cipher.suites, and remove the option"},
    {"jdk.tls.namedGroups", "restricts TLS key exchange only in a JVM", use_openssl_configuration},
    {"jdk.tls.server.SignatureSchemes", "restricts TLS signatures only in a JVM", use_openssl_configuration},
    {"jdk.tls.server.cipherSuites", "restricts TLS cipher suites only in a JVM",
     "Move the list to ssl.cipher.suites, and remove the option"}};

std::vector<listener_config> kafka_and_http_listeners(const broker_config& config) {
  std::vector<listener_config> all;
  for (const auto* group : {&config.listeners, &config.controller_listeners, &config.http_listeners,
                            &config.registry_listeners, &config.console_listeners})
    all.insert(all.end(), group->begin(), group->end());
  return all;
}

std::vector<std::string> enabled_mechanisms(const broker_config& config, const listener_config& l) {
  if (!has_sasl(l.security)) return {};
  const auto enabled = value_of_listener(config, l.name, "sasl.enabled.mechanisms");
  std::vector<std::string> names = enabled.list();
  // No client can authenticate with an unsupported mechanism, so its plugins restrict nothing.
  std::erase_if(names, [](const std::string& name) {
    return name != plain_mechanism && name != oauth_mechanism && name != gssapi_mechanism &&
           !scram_mechanism_named(name);
  });
  return names;
}

bool applies_to_listener(const broker_config& config, const listener_config& l, std::string_view key) {
  if (const auto prefix = listener_prefix(l.name); key.starts_with(prefix)) key.remove_prefix(prefix.size());
  if (key.starts_with("listener.name.")) return false;
  if (key.starts_with("ssl.") || key == "enable.fips") return has_tls(l.security);
  if (key == "security.providers") return has_tls(l.security) || has_sasl(l.security);
  if (key.starts_with("sasl.oauthbearer."))
    return std::ranges::count(enabled_mechanisms(config, l), oauth_mechanism) != 0;
  if (key.starts_with("sasl.")) return has_sasl(l.security);
  const auto mechanism_end = key.find(".sasl.");
  if (mechanism_end == std::string_view::npos) return true;
  return std::ranges::any_of(enabled_mechanisms(config, l), [&](const std::string& mechanism) {
    return equal_ignoring_case(mechanism, key.substr(0, mechanism_end));
  });
}

// A class name without a package cannot be mistaken for another vendor's module.
bool is_known_login_module(const std::string& name) {
  return std::ranges::any_of(known_login_modules, [&name](std::string_view known) {
    return name == known || name == known.substr(known.rfind('.') + 1);
  });
}

void add_login_modules(const broker_config& config, const listener_config& l, const jaas_entries& jaas,
                       unenforced_restrictions& to) {
  for (const auto& mechanism : enabled_mechanisms(config, l)) {
    const auto modules = login_modules(config, l, mechanism, jaas);
    if (!modules) continue;  // reported by the code that needs the modules
    for (const auto& m : *modules) {
      if (is_known_login_module(m.name) || std::ranges::count(to, m.name, &unenforced_restriction::name) != 0) continue;
      to.push_back({m.name,
                    "Login module " + m.name + " of listener " + l.name +
                        " is a Java plugin, which Jackdaw cannot load: its credential checks would not run",
                    "Use Kafka's login module for " + mechanism});
    }
  }
}

// The -DNAME=VALUE options of all variables that reach Kafka's JVM.
std::multimap<std::string, std::string> system_properties(const environment_pairs& environment) {
  std::multimap<std::string, std::string> all;
  for (const auto& [variable, value] : environment) {
    if (std::ranges::count(java_option_variables, std::string_view(variable)) == 0) continue;
    std::string text = value;
    std::ranges::replace_if(
        text, [](char c) { return c == '\t' || c == '\r' || c == '\n'; }, ' ');
    for (const auto word : split(text, ' ')) {
      const auto option = trim(word, "\"'");
      const auto equals = option.find('=');
      if (option.starts_with("-D") && equals != std::string_view::npos)
        all.emplace(option.substr(2, equals - 2), option.substr(equals + 1));
    }
  }
  return all;
}

// Such a listener trusts the JVM's default truststore in Kafka.
bool verifies_clients_without_truststore(const broker_config& config, const listener_config& l) {
  const auto is_set = [&](std::string_view key) {
    const auto value = value_of_listener(config, l.name, key);
    return !value.is_null() && !value.text().empty() && value.text() != "none";
  };
  return has_tls(l.security) && is_set("ssl.client.auth") && !is_set("ssl.truststore.location") &&
         !is_set("ssl.truststore.certificates");
}

void add_tls_properties(const broker_config& config, const environment_pairs& environment,
                        unenforced_restrictions& to) {
  const auto listeners = kafka_and_http_listeners(config);
  if (std::ranges::none_of(listeners, [](const listener_config& l) { return has_tls(l.security); })) return;
  const auto lacks_truststore = [&config](const auto& l) { return verifies_clients_without_truststore(config, l); };
  for (const auto& [name, value] : system_properties(environment)) {
    if (value.empty() || equal_ignoring_case(value, "false")) continue;
    const auto* rule = std::ranges::find(tls_property_rules, std::string_view(name), &tls_property_rule::name);
    if (rule != std::end(tls_property_rules))
      to.push_back({name, "The JVM option -D" + name + ' ' + std::string(rule->problem), std::string(rule->fix)});
    if (name == "javax.net.ssl.trustStore" && std::ranges::any_of(listeners, lacks_truststore))
      to.push_back({name, "The JVM option -D" + name + " selects the CAs of client certificates only in a JVM",
                    "Set ssl.truststore.location"});
  }
}

// Strimzi also reads each JAAS option from a system property or an environment variable, which take precedence.
void add_global_strimzi_options(const environment_pairs& environment, unenforced_restrictions& to) {
  const auto add = [&to](const std::string& name) {
    auto option = to_lower(name);
    std::ranges::replace(option, '_', '.');
    if (is_harmless_oauth_option(option)) return;
    to.push_back({name, "Jackdaw does not read the Strimzi option " + name + " from the environment or JVM options",
                  "Move it to the listener's sasl.jaas.config as " + option});
  };
  for (const auto& variable : environment) add(variable.first);
  for (const auto& property : system_properties(environment)) add(property.first);
}

}  // namespace

unenforced_restrictions unenforced_in_settings(const broker_config& config) {
  const auto listeners = kafka_and_http_listeners(config);
  unenforced_restrictions found;
  for (const auto* values : {&config.settings, &config.unknown_settings}) {
    for (const auto& entry : *values) {
      const std::string& key = entry.first;
      const auto loss = loss_if_ignored(key, entry.second);
      if (!loss || !loss->restricts_access) continue;
      if (std::ranges::none_of(listeners, [&](const auto& l) { return applies_to_listener(config, l, key); })) continue;
      found.push_back(
          {key, key + " selects a plugin or feature that Jackdaw does not have: " + std::string(loss->consequence),
           "Replace it with built-in settings, and remove it"});
    }
  }
  return found;
}

unenforced_restrictions unenforced_outside_settings(const broker_config& config, const jaas_entries& jaas,
                                                    const environment_pairs& environment) {
  unenforced_restrictions found;
  bool has_strimzi = false;
  for (const auto& l : kafka_and_http_listeners(config)) {
    add_login_modules(config, l, jaas, found);
    has_strimzi = has_strimzi || (has_sasl(l.security) && selects_strimzi_validator(config, l));
  }
  add_tls_properties(config, environment, found);
  if (has_strimzi) add_global_strimzi_options(environment, found);
  return found;
}

bool is_loss_accepted(const broker_config& config, std::string_view name) {
  return std::ranges::count(config.import_kafka_ignore_settings, name) != 0;
}

result<void> reject_unenforced(const broker_config& config, const unenforced_restrictions& found) {
  std::string lines;
  for (const auto& one : found) {
    if (is_loss_accepted(config, one.name)) continue;
    if (!lines.empty()) lines += '\n';
    lines += "Cannot enforce an access restriction: " + one.problem + ". " + one.fix +
             ". To start without the restriction, add " + one.name + " to jackdaw.import.kafka.ignore.settings";
  }
  if (lines.empty()) return {};
  return fail(errc::invalid_argument, std::move(lines));
}

}  // namespace jackdaw::security
