#include <algorithm>
#include <string>

#include "eligible_configs.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/controller/replication_defaults.hpp"

namespace jackdaw::controller {
namespace {

// Not the setting's own name: earlier releases would report it as a setting on which the brokers differ.
constexpr std::string_view static_min_isr_key = "static.min.insync.replicas";

// Where the cluster-wide value came from. Absent if an earlier release or Kafka stored the value.
constexpr std::string_view min_isr_origin_key = "min.insync.replicas.origin";
constexpr std::string_view default_origin = "default";
constexpr std::string_view explicit_origin = "explicit";

std::string_view value_or_empty(const config_map& configs, std::string_view key) {
  const auto found = configs.find(key);
  return found == configs.end() ? std::string_view() : std::string_view(found->second);
}

const config_map& cluster_wide_configs(const metadata::image& image) {
  return image.configs(metadata::config_resource::broker, metadata::default_broker_resource);
}

std::string_view min_isr_origin(const metadata::image& image) {
  return value_or_empty(image.configs(controller_state_resource, ""), min_isr_origin_key);
}

metadata::record origin_record(std::string_view origin) {
  return metadata::config_changed{controller_state_resource, "", std::string(min_isr_origin_key), std::string(origin)};
}

metadata::record cluster_min_isr_record(std::int32_t value) {
  return metadata::config_changed{metadata::config_resource::broker, metadata::default_broker_resource,
                                  std::string(min_isr_key), std::to_string(value)};
}

std::optional<std::int32_t> min_isr_in(const config_map& configs) {
  return setting_if_set<std::int32_t>(config_scope::broker, min_isr_key, {.static_broker = &configs});
}

std::optional<std::int32_t> highest_static_min_isr(const metadata::image& image, const broker_config& config) {
  auto highest = min_isr_in(config.settings);
  for (const auto& [id, broker] : image.brokers()) {
    if (!broker->coordinator_settings) continue;
    const auto text = value_or_empty(*broker->coordinator_settings, static_min_isr_key);
    if (!text.empty()) highest = std::max(highest, min_isr_in({{std::string(min_isr_key), std::string(text)}}));
  }
  return highest;
}

}  // namespace

void register_static_min_isr(const broker_config& config, config_map& registered) {
  registered.emplace(static_min_isr_key, value_or_empty(config.settings, min_isr_key));
}

bool supports_default_min_isr(const metadata::broker_registered& broker) {
  return broker.coordinator_settings && broker.coordinator_settings->contains(static_min_isr_key);
}

bool all_support_default_min_isr(const metadata::image& image) {
  return std::all_of(image.brokers().begin(), image.brokers().end(),
                     [](const auto& broker) { return supports_default_min_isr(*broker.value); });
}

std::int32_t min_isr_setting(const metadata::image& image, const config_layers& layers) {
  const auto value = setting<std::int32_t>(config_scope::topic, min_isr_key, layers);
  if (value != 1) return value;
  const auto source = effective(config_scope::topic, key_named(config_scope::topic, min_isr_key), layers).source;
  const bool is_unset = source == config_source::default_config ||
                        (source == config_source::dynamic_default_broker && min_isr_origin(image) == default_origin);
  // A leader of an earlier release acknowledges writes alone, so the other replicas must not count as eligible.
  return is_unset && all_support_default_min_isr(image) ? unset_min_isr : value;
}

std::optional<std::string> raised_min_isr(const metadata::image& image, const config_layers& layers,
                                          std::size_t replication_factor) {
  const auto value = resolve_min_isr(unset_min_isr, replication_factor);
  if (value == 1 || min_isr_setting(image, layers) != unset_min_isr) return std::nullopt;
  return std::to_string(value);
}

bool changes_default_min_isr(const metadata::image& before, const metadata::image& after) {
  return (min_isr_origin(before) == default_origin) != (min_isr_origin(after) == default_origin) ||
         all_support_default_min_isr(before) != all_support_default_min_isr(after);
}

void store_cluster_min_isr(const broker_config& config, std::vector<metadata::record>& out) {
  const auto configured = min_isr_in(config.settings);
  out.push_back(cluster_min_isr_record(configured.value_or(1)));
  out.push_back(origin_record(configured ? explicit_origin : default_origin));
}

void mark_min_isr_explicit(const metadata::image& image, std::vector<metadata::record>& out) {
  if (min_isr_origin(image) != explicit_origin) out.push_back(origin_record(explicit_origin));
}

std::vector<metadata::record> reconcile_min_isr(const metadata::image& image, const broker_config& config) {
  const auto stored = min_isr_in(cluster_wide_configs(image));
  const auto origin = min_isr_origin(image);
  if (!stored || origin == explicit_origin) return {};
  if (*stored != 1) return {origin_record(explicit_origin)};
  // Kafka and earlier releases store 1 when they enable ELR, and then ignore a value that is added to the files.
  if (origin.empty() && !keeps_eligible_replicas(image)) return {origin_record(explicit_origin)};
  if (const auto configured = highest_static_min_isr(image, config)) {
    std::vector<metadata::record> out{origin_record(explicit_origin)};
    if (*configured != 1) out.push_back(cluster_min_isr_record(*configured));
    if (*configured == 1) forget_default_eligible(image, out);
    return out;
  }
  if (origin.empty()) return {origin_record(default_origin)};
  return {};
}

}  // namespace jackdaw::controller
