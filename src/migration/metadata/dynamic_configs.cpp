#include "jackdaw/base/config.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/controller/configs.hpp"
#include "jackdaw/controller/topic_names.hpp"
#include "metadata/conversion.hpp"
#include "metadata/kafka_format.hpp"

namespace jackdaw::migration::kraft {
namespace {

using metadata::config_resource;

constexpr problem remote_segments{
    severity::blocker, "remote_segments",
    "Topics use Kafka's tiered storage, whose remote segments Jackdaw cannot read",
    "In Kafka, set remote.log.copy.disable=true and wait until the remote segments expire, or copy the records to "
    "another topic. Then set remote.storage.enable=false and remote.log.delete.on.disable=true, which deletes the "
    "remaining remote segments."};
constexpr problem adjusted_config{severity::warning, "adjusted_config",
                                  "Dynamic configs are raised to Jackdaw's minimum", "No action is required."};
constexpr problem unclean_election{
    severity::warning, "unclean_election",
    "Unclean leader election is enabled, so an out-of-sync replica can become leader if its broker starts first",
    "Stop the producers before the brokers, or disable it for the migration."};
constexpr problem dropped_config{severity::warning, "dropped_config",
                                 "Jackdaw-specific dynamic configs are not carried over",
                                 "Make sure that your applications don't depend on them."};

config_scope scope_for(config_resource type) {
  if (type == config_resource::topic) return config_scope::topic;
  if (type == config_resource::group) return config_scope::group;
  return type == config_resource::client_metrics ? config_scope::client_metrics : config_scope::broker;
}

// Kafka 3.x allowed lower values for these keys. Raising them deletes no records.
bool may_raise(std::string_view key) {
  return key == "segment.bytes" || key == "log.segment.bytes" || key == "segment.index.bytes" ||
         key == "flush.messages" || key == "segment.ms" || key == "retention.ms";
}

bool raise_to_minimum(const config_key& key, std::string& value) {
  auto unchecked = key;
  unchecked.check = {};
  if (!may_raise(key.name) || !key.check.min || !parse(unchecked, value)) return false;
  value = std::to_string(static_cast<std::int64_t>(*key.check.min));
  return true;
}

bool is_tiered(const config_map& configs) {
  return setting<bool>(config_scope::topic, "remote.storage.enable", {.resource = &configs});
}

void check_unclean_election(const metadata::config_key& resource, const config_map& configs, finding_tally& found) {
  constexpr std::string_view key = "unclean.leader.election.enable";
  if (setting<bool>(config_scope::topic, key, {.resource = &configs}))
    unclean_election.report(found, label_of(resource, key));
}

bool is_jackdaw_specific(config_resource type, std::string_view key) {
  if (controller::key_without_listener(key).starts_with("jackdaw.")) return true;
  return type == config_resource::topic &&
         (key.starts_with("confluent.") || key == "errors.deadletterqueue.topic.name");
}

}  // namespace

config_map import_configs(const metadata::config_key& resource, config_map configs, finding_tally& found) {
  // Kafka ignored these keys, so they must not take effect now.
  std::erase_if(configs, [&](const auto& config) {
    if (!config.first.starts_with("jackdaw.")) return false;
    dropped_config.report(found, label_of(resource, config.first));
    return true;
  });
  for (auto& [name, value] : configs) {
    const auto* key = find_key(scope_for(resource.type), controller::key_without_listener(name));
    // The settings check reports unknown keys and the remaining invalid values.
    if (key != nullptr && !parse(*key, value) && raise_to_minimum(*key, value))
      adjusted_config.report(found, label_of(resource, name));
  }
  check_unclean_election(resource, configs, found);
  if (resource.type != config_resource::topic) return configs;
  if (is_tiered(configs)) remote_segments.report(found, resource.name);
  // Nothing else bounds the size of a view.
  if (controller::is_internal_topic(resource.name)) configs["cleanup.policy"] = "compact";
  return configs;
}

config_map export_configs(const metadata::config_key& resource, config_map configs, finding_tally& found) {
  check_unclean_election(resource, configs, found);
  const bool is_topic = resource.type == config_resource::topic;
  const bool was_tiered = is_topic && is_tiered(configs);
  std::erase_if(configs, [&](const auto& config) {
    // Without a remote storage plugin, Kafka does not start if a topic is tiered.
    const bool is_tiering = was_tiered && (config.first.starts_with("remote.") || config.first.starts_with("local."));
    if (!is_tiering && !is_jackdaw_specific(resource.type, config.first)) return false;
    dropped_config.report(found, label_of(resource, config.first));
    return true;
  });
  if (!is_topic || !controller::is_internal_topic(resource.name)) return configs;
  // In Kafka these topics are the only copy of the state. Share state has incremental updates, which compaction loses.
  const bool is_share_state = resource.name == "__share_group_state";
  configs["cleanup.policy"] = is_share_state ? "delete" : "compact";
  if (is_share_state) configs["retention.ms"] = configs["retention.bytes"] = "-1";
  // A cluster-wide default must not let a replica with an incomplete export lead.
  configs["unclean.leader.election.enable"] = "false";
  return configs;
}

}  // namespace jackdaw::migration::kraft
