// The settings in Kafka's metadata, as Jackdaw would apply them.
#include <algorithm>
#include "jackdaw/controller/features.hpp"
#include "jackdaw/metadata/image.hpp"
#include "setting_rules.hpp"

namespace jackdaw::migration {
namespace checks {
namespace {

std::optional<finding> check_dynamic_broker_value(const broker_config& config, const std::string& key,
                                                  const std::string& value) {
  const auto* row = row_of(config_scope::broker, key);
  if (row == nullptr || row->effect == config_effect::ignored) return std::nullopt;
  const std::string fix =
      "Put the intended value in the configuration file, and delete the dynamic one with kafka-configs.sh";
  if (value.find('}', value.find(':', value.find("${"))) != std::string::npos)
    return waivable(config, key, "dynamic_setting",
                    "Jackdaw does not resolve the config provider in the dynamic value of " + key, fix);
  // Listeners and SASL are set up at startup, from the static configuration.
  if (row->update != config_update::read_only && !row->name.starts_with("sasl.")) return std::nullopt;
  if (const auto own = config.settings.find(key); own != config.settings.end() && own->second == value)
    return std::nullopt;
  auto message = key + " is set dynamically, but Jackdaw supports it only as a static setting";
  if (affects_security(key) || affects_data(key))
    return waivable(config, key, "dynamic_setting", std::move(message), fix);
  return finding{severity::warning, "dynamic_setting", std::move(message), fix};
}

// A listener is compared with Kafka's of the same name, or else with the weakest one.
bool is_weaker_than_registered(const listener_config& l, std::vector<metadata::broker_endpoint> before) {
  const auto same = std::ranges::find(before, l.name, &metadata::broker_endpoint::listener);
  if (same != before.end()) before = {*same};
  return !before.empty() && std::ranges::all_of(before, [&l](const auto& endpoint) {
    const auto protocol = static_cast<security_protocol>(endpoint.security_protocol);
    return (has_tls(protocol) && !has_tls(l.security)) || (has_sasl(protocol) && !has_sasl(l.security));
  });
}

// The configuration is not always the one that Kafka ran with: the Helm chart generates its own.
findings check_lost_security(const broker_config& config, const metadata::image& kafka) {
  findings found;
  if (!kafka.acls().empty() && !config.is_authorization_enforced) {
    found.push_back(waivable(config, "authorizer.class.name", "missing_authorizer",
                             "The cluster has ACLs, but this node's configuration does not enforce them",
                             "Set authorizer.class.name and super.users as they were before"));
  }
  const auto* registration = kafka.find_broker(config.node_id);
  for (const auto& l : config.listeners) {
    if (registration == nullptr || !is_weaker_than_registered(l, registration->endpoints)) continue;
    found.push_back(waivable(config, "listener.security.protocol.map", "weaker_listener",
                             "Listener " + l.name + " lacks the TLS or SASL that it had before",
                             "Configure its previous security protocol"));
  }
  return found;
}

}  // namespace

findings check_dynamic_broker_values(const broker_config& config, const config_map& values) {
  auto found = check_values(config, config_scope::broker, values);
  for (const auto& [key, value] : values) {
    if (auto one = check_dynamic_broker_value(config, key, value)) found.push_back(std::move(*one));
  }
  return found;
}

}  // namespace checks

findings check_dynamic_settings(const broker_config& config, const metadata::image& kafka) {
  using metadata::config_resource;
  checks::merged_findings merged;
  for (const auto& [resource, values] : kafka.all_configs()) {
    const auto& name = resource.name;
    if (resource.type == config_resource::topic) {
      merged.add("topic " + name, checks::check_values(config, config_scope::topic, *values));
    } else if (resource.type == config_resource::group) {
      merged.add("group " + name, checks::check_values(config, config_scope::group, *values));
    } else if (resource.type == config_resource::broker &&
               (name.empty() || name == std::to_string(config.node_id.value()))) {
      merged.add(name.empty() ? "all brokers" : "node " + name, checks::check_dynamic_broker_values(config, *values));
    }
  }
  auto found = merged.summary();
  checks::append(found, checks::check_lost_security(config, kafka));
  if (auto old = checks::check_kafka_3(kafka.feature_level(controller::metadata_version_feature)))
    found.push_back(std::move(*old));
  return found;
}

findings check_export_security(const broker_config& config, const metadata::image& image) {
  return checks::check_lost_security(config, image);
}

}  // namespace jackdaw::migration
