// The settings in Kafka's metadata, as Jackdaw would apply them.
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
  if (auto old = checks::check_kafka_3(controller::finalized_level(kafka, controller::metadata_version_feature)))
    found.push_back(std::move(*old));
  return found;
}

}  // namespace jackdaw::migration
