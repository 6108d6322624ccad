#include "tiered_topics.hpp"

#include <algorithm>
#include <set>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/config_topic.hpp"
#include "jackdaw/controller/topic_names.hpp"
#include "jackdaw/metadata/remote_updates.hpp"

namespace jackdaw::controller {
namespace {

using metadata::config_resource;
using protocol::error_code;

bool topic_flag(const config_map& configs, std::string_view key) {
  return setting<bool>(config_scope::topic, key, {.resource = &configs});
}

// The broker configs that supply a default to check_tiered_config().
config_map tiering_defaults_in(config_map configs) {
  std::erase_if(configs, [](const auto& config) {
    const std::string& key = config.first;
    return key != "log.cleanup.policy" && !key.starts_with("log.retention.") && !key.starts_with("log.local.") &&
           !key.starts_with("log.remote.");
  });
  return configs;
}

// Checks the topic in `layers` with the cluster's defaults, and on each broker that overrides them.
result<void> check_on_all_brokers(const metadata::image& image, config_layers layers) {
  if (auto checked = check_tiered_config(layers); !checked) return checked;
  for (const auto& [id, broker] : image.brokers()) {
    const auto name = std::to_string(id.value());
    const auto overrides = tiering_defaults_in(image.configs(config_resource::broker, name));
    if (overrides.empty()) continue;
    layers.dynamic_broker = &overrides;
    if (auto checked = check_tiered_config(layers); !checked)
      return fail(errc::invalid_argument, "With the configs of broker " + name + ": " + checked.error().detail);
  }
  return {};
}

verdict check_stores(const metadata::image& image) {
  std::optional<broker_id> without_store;
  bool has_any = false;
  for (const auto& [id, broker] : image.brokers()) {
    if (metadata::has_remote_store(*broker)) {
      has_any = true;
    } else if (!without_store) {
      without_store = id;
    }
  }
  if (!has_any) {
    return refuse(
        error_code::invalid_config,
        "Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage.");
  }
  if (!without_store) return {};
  return refuse(error_code::invalid_config,
                "remote.storage.enable=true requires jackdaw.remote.storage.url on every broker. Set it on broker " +
                    std::to_string(without_store->value()) +
                    ", or unregister that broker if it was permanently removed.");
}

}  // namespace

verdict check_tiering(const metadata::image& image, std::string_view topic, const config_map& configs,
                      const config_layers& layers) {
  const auto* existing = image.find_topic(topic);
  const bool was_tiered = existing != nullptr && image.is_tiered(existing->id());
  if (!topic_flag(configs, "remote.storage.enable")) {
    if (!was_tiered || topic_flag(configs, "remote.log.delete.on.disable")) return {};
    return refuse(error_code::invalid_config,
                  "Disabling remote.storage.enable permanently deletes the topic's remote records, so it requires "
                  "remote.log.delete.on.disable=true. To keep the records and only stop uploads, set "
                  "remote.log.copy.disable=true instead.");
  }
  if (!was_tiered) {
    if (auto v = check_stores(image); !v.ok()) return v;
  }
  if (is_internal_topic(topic) || topic_flag(configs, "jackdaw.schema.registry.view"))
    return refuse(error_code::invalid_config, "remote.storage.enable=true is not supported for internal topics.");
  auto with_topic = layers;
  with_topic.resource = &configs;
  const auto checked = check_on_all_brokers(image, with_topic);
  return checked ? verdict{} : refuse(error_code::invalid_config, checked.error().detail);
}

verdict check_tiered_defaults(const metadata::image& image, std::string_view broker, const config_map& configs,
                              const config_layers& layers) {
  const auto& old_configs = image.configs(config_resource::broker, broker);
  if (tiering_defaults_in(old_configs) == tiering_defaults_in(configs)) return {};
  const auto check_with = [&](const config_map& of_topic, const config_map& of_broker) {
    const bool is_default = broker == metadata::default_broker_resource;
    auto changed = layers;
    changed.resource = &of_topic;
    (is_default ? changed.dynamic_default : changed.dynamic_broker) = &of_broker;
    return is_default ? check_on_all_brokers(image, changed) : check_tiered_config(changed);
  };
  std::set<config_map> seen;  // most topics share their configs
  for (const auto& [id, remote] : image.remote_topics()) {
    const auto& name = image.find_topic(id)->name();
    const auto& of_topic = image.configs(config_resource::topic, name);
    if (!remote.is_tiered || !seen.insert(of_topic).second) continue;
    // A conflict that a static config has already caused must not block other changes.
    const auto checked = check_with(of_topic, configs);
    if (!checked && check_with(of_topic, old_configs))
      return refuse(error_code::invalid_config,
                    "The change conflicts with tiered topic " + name + ". " + checked.error().detail);
  }
  return {};
}

verdict check_store_of(const metadata::image& image, const metadata::broker_registered& broker) {
  const auto& topics = image.remote_topics();
  if (metadata::has_remote_store(broker) ||
      std::none_of(topics.begin(), topics.end(), [](const auto& topic) { return topic.value.is_tiered; }))
    return {};
  return refuse(error_code::invalid_config, "The cluster has tiered topics, but the broker has no object store.");
}

void add_tiering_records(const metadata::image& image, const uuid& topic, const config_map& configs,
                         std::vector<metadata::record>& records) {
  const bool is_tiered = topic_flag(configs, "remote.storage.enable");
  if (is_tiered == image.is_tiered(topic)) return;
  const auto generation = image.remote_generation_of(topic);
  records.emplace_back(metadata::remote_topic_changed{topic, is_tiered ? generation : generation + 1, is_tiered});
  add_remote_deletion(image, topic, records);
}

void add_remote_deletion(const metadata::image& image, const uuid& topic, std::vector<metadata::record>& records) {
  // Nothing is uploaded before the cluster has a root.
  if (!image.is_tiered(topic) || image.remote_roots().empty()) return;
  records.emplace_back(
      metadata::remote_deletion_changed{topic, image.remote_generation_of(topic), image.find_topic(topic)->name()});
}

}  // namespace jackdaw::controller
