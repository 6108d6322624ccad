#include "protected_topics.hpp"

#include <fmt/format.h>

#include <set>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/deletion_protection.hpp"
#include "jackdaw/link/settings.hpp"
#include "jackdaw/link/sync_plan.hpp"

namespace jackdaw::controller {
namespace {

using metadata::config_resource;
using protocol::error_code;

config_layers stored_layers_of(const metadata::image& image, const broker_config& config, std::string_view topic) {
  return {.resource = &image.configs(config_resource::topic, topic),
          .dynamic_default = &image.configs(config_resource::broker, metadata::default_broker_resource),
          .static_broker = &config.settings};
}

verdict protection_verdict(const std::optional<protection_violation>& violation) {
  return violation ? refuse(error_code::policy_violation, violation->message) : verdict{};
}

// `configs` belongs to a topic or to a broker resource, so only one of the two keys applies.
bool enables_protection(const config_map& configs) {
  return setting<bool>(config_scope::topic, topic_protection_key, {.resource = &configs, .dynamic_default = &configs});
}

// They include every default that can discard records.
config_map log_configs_in(config_map broker_configs) {
  std::erase_if(broker_configs, [](const auto& config) {
    return !config.first.starts_with("log.") && !config.first.starts_with("jackdaw.log.retention.");
  });
  return broker_configs;
}

void copy_config(std::string_view key, const config_map& from, config_map& to) {
  to.erase(std::string(key));
  if (const auto found = from.find(key); found != from.end()) to.insert(*found);
}

}  // namespace

verdict check_topic_deletion(const metadata::image& image, const broker_config& config, std::string_view topic) {
  return protection_verdict(
      find_protection_violation(topic, topic_operation::delete_topic, stored_layers_of(image, config, topic)));
}

verdict keep_protected_configs(const metadata::image& image, const broker_config& config, std::string_view topic,
                               config_map& followed) {
  auto before = stored_layers_of(image, config, topic);
  auto current = *before.resource;
  // The link needs the source's value to detect tombstones that it has missed.
  copy_config("delete.retention.ms", followed, current);
  before.resource = &current;
  auto proposed = followed;
  for (const auto& entry : current) {
    if (!link::is_followed_config(entry.first)) proposed.insert(entry);
  }
  auto after = before;
  after.resource = &proposed;
  verdict first;
  // Each round resets one more config to its current value.
  while (const auto violation = find_protection_violation(topic, topic_operation::change_configs, before, after)) {
    if (first.ok()) first = protection_verdict(violation);
    copy_config(violation->config, current, proposed);
    // The minimum must not exceed the maximum.
    if (violation->config == "min.compaction.lag.ms") copy_config("max.compaction.lag.ms", current, proposed);
  }
  std::erase_if(proposed, [](const auto& entry) { return !link::is_followed_config(entry.first); });
  followed = std::move(proposed);
  return first;
}

verdict protection_guard::accept(config_resource type, std::string_view name, const config_map& after) {
  const bool is_topic = type == config_resource::topic;
  const auto key = is_topic ? topic_protection_key : default_protection_key;
  const auto& before = image_.configs(type, name);
  if (!is_topic && name != metadata::default_broker_resource && after.contains(key) && !before.contains(key))
    return refuse(error_code::invalid_config, fmt::format("{} can be set only for all brokers.", key));
  // Tools that reconcile topics delete the configs that they do not know.
  const bool inherits =
      is_topic && enables_protection(configs_after(config_resource::broker, metadata::default_broker_resource));
  if (enables_protection(before) && !after.contains(key) && !inherits) {
    return refuse(error_code::policy_violation,
                  fmt::format("Deletion protection is enabled, and the request would remove it. Set {0}=true to "
                              "keep it, or {0}=false to lift it.",
                              key));
  }
  if (!is_topic && log_configs_in(before) == log_configs_in(after)) return {};
  const resource changed{type, name};
  accepted_[changed] = after;
  auto outcome = is_topic ? check_topic(name, brokers_with_log_configs()) : check_all_topics();
  if (!outcome.ok()) accepted_.erase(changed);
  return outcome;
}

const config_map& protection_guard::configs_after(config_resource type, std::string_view name) const {
  const auto found = accepted_.find(resource{type, name});
  return found != accepted_.end() ? found->second : image_.configs(type, name);
}

std::vector<std::string> protection_guard::brokers_with_log_configs() const {
  std::vector<std::string> affected;
  for (const auto& [id, broker] : image_.brokers()) {
    auto name = std::to_string(id.value());
    if (accepted_.contains(resource{config_resource::broker, name}) ||
        !log_configs_in(image_.configs(config_resource::broker, name)).empty())
      affected.push_back(std::move(name));
  }
  return affected;
}

// With the cluster's defaults, and on each broker that overrides them.
verdict protection_guard::check_topic(std::string_view topic, const std::vector<std::string>& brokers) const {
  auto before = stored_layers_of(image_, config_, topic);
  auto after = before;
  after.resource = &configs_after(config_resource::topic, topic);
  after.dynamic_default = &configs_after(config_resource::broker, metadata::default_broker_resource);
  auto violation = find_protection_violation(topic, topic_operation::change_configs, before, after);
  for (const auto& broker : brokers) {
    if (violation) break;
    before.dynamic_broker = &image_.configs(config_resource::broker, broker);
    after.dynamic_broker = &configs_after(config_resource::broker, broker);
    violation = find_protection_violation(topic, topic_operation::change_configs, before, after);
  }
  return protection_verdict(violation);
}

verdict protection_guard::check_all_topics() const {
  const auto brokers = brokers_with_log_configs();
  std::set<config_map> seen;  // most topics share their configs
  for (const auto& [id, topic] : image_.topics()) {
    const auto& name = topic->name();
    const bool is_changed = accepted_.contains(resource{config_resource::topic, name});
    if (!is_changed && !seen.insert(image_.configs(config_resource::topic, name)).second) continue;
    if (auto v = check_topic(name, brokers); !v.ok()) return v;
  }
  return {};
}

}  // namespace jackdaw::controller
