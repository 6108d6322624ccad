// The configuration file of a Jackdaw node, as Kafka would read it.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/node_listeners.hpp"
#include "jackdaw/base/unenforced_settings.hpp"
#include "jackdaw/security/login_policy.hpp"
#include "setting_rules.hpp"

namespace jackdaw::migration {
namespace checks {
namespace {

std::string listener_text(const broker_config& config, const listener_config& l, std::string_view key,
                          std::string_view mechanism = {}) {
  const auto value = value_of_listener(config, l.name, key, mechanism);
  return value.is_null() ? "" : value.text();
}

bool has_strimzi_token_checks(const broker_config& config, const listener_config& l) {
  const auto options = listener_text(config, l, "sasl.jaas.config", "OAUTHBEARER");
  const std::string_view names[] = {"oauth.jwks.endpoint.uri", "oauth.custom.claim.check", "oauth.username.claim",
                                    "oauth.valid.issuer.uri", "oauth.check.audience"};
  return std::ranges::any_of(names, [&options](auto name) { return options.find(name) != std::string::npos; });
}

void check_exported_tokens(const broker_config& config, const listener_config& l, findings& found) {
  // Kafka reads the handler only with both prefixes.
  const auto key = listener_prefix(l.name) + "oauthbearer.sasl.server.callback.handler.class";
  const auto handler = config.settings.find(key);
  if (has_strimzi_token_checks(config, l) &&
      (handler == config.settings.end() || handler->second.find(strimzi_validator_class) == std::string::npos)) {
    found.push_back({severity::blocker, "unsigned_tokens",
                     "Kafka would ignore Strimzi's token checks on listener " + l.name,
                     fmt::format("Install Strimzi's OAuth library, and set {}={}", key, strimzi_validator_class)});
    return;
  }
  if (listener_text(config, l, "sasl.oauthbearer.jwks.endpoint.url", "OAUTHBEARER").empty()) return;
  if (handler != config.settings.end() && !handler->second.empty() &&
      handler->second.find("Unsecured") == std::string::npos)
    return;
  found.push_back({severity::blocker, "unsigned_tokens",
                   "Kafka would accept unsigned OAUTHBEARER tokens on listener " + l.name,
                   "Set " + key + "=org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler"});
}

void check_exported_sasl(const broker_config& config, const listener_config& l, findings& found) {
  const auto mechanisms = value_of_listener(config, l.name, "sasl.enabled.mechanisms").list();
  const bool has_scram = std::ranges::any_of(mechanisms, [](const auto& name) { return name.starts_with("SCRAM-"); });
  for (const auto& name : mechanisms) {
    if (const auto key = security::key_of_modules(l, name); !config.settings.contains(key)) {
      found.push_back({severity::warning, "jaas_configuration",
                       fmt::format("Kafka requires a JAAS login module for {} on listener {}", name, l.name),
                       "Set " + key + ", unless Kafka gets a JAAS file in KAFKA_OPTS"});
    }
    if (name == "OAUTHBEARER") check_exported_tokens(config, l, found);
    if (name == "PLAIN" && has_scram && has_tls(l.security)) {
      found.push_back({severity::warning, "plain_users",
                       "Kafka does not accept SCRAM users with the PLAIN mechanism on listener " + l.name,
                       "Switch such clients to SCRAM"});
    }
  }
}

void check_exported_stores(const broker_config& config, const listener_config& l, findings& found) {
  for (const auto& [store, inline_pem] :
       {std::pair("ssl.keystore", "ssl.keystore.key"), std::pair("ssl.truststore", "ssl.truststore.certificates")}) {
    const auto path = listener_text(config, l, fmt::format("{}.location", store));
    const bool is_pem =
        path.ends_with(".pem") || path.ends_with(".crt") || !listener_text(config, l, inline_pem).empty();
    if (!is_pem || listener_text(config, l, fmt::format("{}.type", store)) == "PEM") continue;
    found.push_back({severity::warning, "store_type",
                     fmt::format("Kafka does not detect the PEM format of {} on listener {}", store, l.name),
                     fmt::format("Set {}{}.type=PEM", listener_prefix(l.name), store)});
  }
}

void check_exported_node(const broker_config& config, findings& found) {
  if (uses_default_directory(config)) {
    found.push_back({severity::blocker, "default_log_dirs",
                     "log.dirs is not set, and Kafka's default differs from Jackdaw's",
                     "Set log.dirs to the absolute path of ./data"});
  }
  // Without a controller listener, the quorum check lists all missing settings.
  if (config.settings.contains("controller.listener.names") && !config.settings.contains("process.roles"))
    found.push_back(
        {severity::blocker, "process_roles", "Kafka requires process.roles", "Set process.roles=broker,controller"});
  if (setting<std::string>(config, "authorizer.class.name").ends_with(".AclAuthorizer")) {
    found.push_back({severity::blocker, "zookeeper_authorizer", "Kafka 4 does not have AclAuthorizer",
                     "Set authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"});
  }
  if (config.controllers_tls != "required") {
    found.push_back({severity::blocker, "controllers_tls",
                     "Kafka cannot accept both plaintext and TLS on the controller listener",
                     "Configure the same protocol on all nodes, and remove jackdaw.controllers.tls"});
  }
  if (config.remote.is_enabled() && !config.settings.contains("remote.log.storage.manager.class.name")) {
    found.push_back({severity::warning, "remote_store", "Kafka cannot enable tiered storage without a plugin",
                     "Remove remote.log.storage.system.enable from Kafka's configuration"});
  }
  const auto l = listener_of_controllers(config);
  if (l && has_sasl(l->security) &&
      listener_text(config, *l, "sasl.mechanism.controller.protocol").starts_with("SCRAM-")) {
    found.push_back({severity::warning, "controller_scram",
                     "Kafka's controllers load SCRAM credentials only after they have formed a quorum",
                     "With several controllers, use PLAIN or mTLS on listener " + l->name});
  }
}

}  // namespace
}  // namespace checks

findings check_export_settings(const broker_config& config) {
  findings found;
  checks::append(found, checks::check_unclean_election(config.settings));
  checks::check_exported_node(config, found);
  for (const auto& l : all_listeners(config)) {
    if (has_sasl(l.security)) checks::check_exported_sasl(config, l, found);
    if (has_tls(l.security)) checks::check_exported_stores(config, l, found);
  }
  std::vector<std::string_view> own;
  for (const auto& [key, value] : config.settings) {
    const bool is_for_setup = key.starts_with("jackdaw.cluster.id") || key.starts_with("jackdaw.import.");
    if (key.starts_with("jackdaw.") && !is_for_setup && !value.empty()) own.push_back(key);
  }
  if (!own.empty()) {
    found.push_back({severity::warning, "ignored_settings",
                     fmt::format("Kafka ignores these settings: {}", fmt::join(own, ", ")),
                     "Replace what depends on them, such as health checks and metrics scraping"});
  }
  return found;
}

}  // namespace jackdaw::migration
