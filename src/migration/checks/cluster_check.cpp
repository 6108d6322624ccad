#include "jackdaw/migration/cluster_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include <fmt/ranges.h>
#include "jackdaw/controller/features.hpp"
#include "jackdaw/registry/topic_view.hpp"
#include "metadata/kafka_format.hpp"
#include "setting_rules.hpp"

namespace jackdaw::migration {
namespace checks {
namespace {

// Kafka hides passwords, and keys that it does not declare, such as super.users. The loader cannot validate those.
config_input described_input(const described_values& values, const std::vector<std::string>& overrides) {
  config_input input;
  input.overrides = overrides;
  for (const auto& [key, value] : values) {
    if (value && row_of(config_scope::broker, key) != nullptr && !key.starts_with("config.providers"))
      input.overrides.insert(input.overrides.begin(), key + '=' + *value);
  }
  return input;
}

std::optional<broker_config> described_config(const described_values& values, const std::vector<std::string>& overrides,
                                              findings& found) {
  auto config = load_kafka_settings(described_input(values, overrides), found);
  constexpr std::string_view origin = "--override: ";
  for (auto& f : found) {
    if (const auto at = f.message.find(origin); at != std::string::npos) f.message.erase(at, origin.size());
  }
  if (!config) return config;
  for (const auto& [key, value] : values) {
    const auto* row = row_of(config_scope::broker, key);
    const bool is_unused = row == nullptr || (!value && row->effect == config_effect::ignored);
    if (is_unused && !key.starts_with("config.providers"))
      config->unknown_settings.emplace(key, value.value_or("[hidden]"));
  }
  if (values.contains("delegation.token.secret.key")) config->unknown_settings.erase("delegation.token.master.key");
  return config;
}

finding changed_setting(const broker_config& file, const std::string& key) {
  auto message = "Kafka runs with another value of " + key + " than the configuration file has";
  const std::string fix = "Put Kafka's value in the file";
  if (affects_data(key) || affects_security(key) || key.ends_with("log.dir") || key == "log.dirs")
    return waivable(file, key, "changed_setting", std::move(message), fix);
  return {severity::warning, "changed_setting", std::move(message), fix};
}

// Kafka may have been started with --override, or before the last edit of its file.
findings compare_with_file(const described_values& running, const broker_config& file) {
  std::set<std::string> keys;
  for (const auto& [key, value] : running) keys.insert(key);
  for (const auto& [key, value] : file.settings) keys.insert(key);
  // The loader derives these.
  for (const char* key : {"broker.id", "node.id", "controller.quorum.election.timeout.ms"}) keys.erase(key);
  std::vector<std::string_view> hidden;
  findings found;
  for (const auto& key : keys) {
    const auto* row = row_of(config_scope::broker, key);
    if (row == nullptr || row->effect == config_effect::ignored || key.starts_with("jackdaw.")) continue;

    const auto now = running.find(key);
    const auto next = file.settings.find(key);
    if (now != running.end() && !now->second) {
      if (next != file.settings.end()) {
        hidden.push_back(key);
        continue;
      }
    } else {
      const auto before = now == running.end() ? default_value(*row) : parse(*row, *now->second);
      const auto after = next == file.settings.end() ? default_value(*row) : parse(*row, next->second);
      if (before && after && *before == *after) continue;
    }
    found.push_back(changed_setting(file, key));
  }
  if (!hidden.empty()) {
    found.push_back(
        {severity::warning, "hidden_settings",
         fmt::format("Kafka hides these values, so they were not compared with the file: {}", fmt::join(hidden, ", ")),
         "Check that they have not changed since Kafka started"});
  }
  return found;
}

findings check_node_settings(const running_node& node, const broker_config& options,
                             const std::vector<std::string>& overrides) {
  findings found;
  auto config = node.file;
  if (!config && node.static_values) config = described_config(*node.static_values, overrides, found);
  if (!config) return found;
  if (!node.file) config->import_kafka_ignore_settings = options.import_kafka_ignore_settings;
  if (node.file && node.static_values) found = compare_with_file(*node.static_values, *node.file);
  append(found, check_static_settings(*config));
  if (node.static_values) std::erase_if(found, [](const finding& f) { return f.code == "default_retention"; });
  // JAAS files are checked on the nodes.
  const security::jaas_module password{"any", {{"username", "any"}, {"password", "any"}}};
  const security::jaas_module keytab{"Krb5LoginModule", {{"useKeyTab", "true"}, {"principal", "any"}}};
  append(found, check_authentication(*config, {{"KafkaServer", {password, keytab}}}));
  append(found, check_dynamic_broker_values(*config, node.dynamic_values));
  append(found, check_unclean_election(node.dynamic_values));
  return found;
}

findings check_node_disks(const running_node& node) {
  // The live records of the internal topics are converted, and usually take a small fraction of their logs.
  constexpr std::int64_t margin_bytes = std::int64_t{256} << 20U;
  constexpr std::int64_t full_bytes = std::int64_t{16} << 20U;
  findings found;
  for (const auto& d : node.directories) {
    if (d.is_offline) {
      found.push_back({severity::blocker, "offline_directory", "Log directory " + d.path + " is offline",
                       "Repair or replace it, and restart the broker"});
    } else if (d.usable_bytes >= 0 && d.usable_bytes - margin_bytes < node.internal_topic_bytes) {
      found.push_back({d.usable_bytes < full_bytes ? severity::blocker : severity::warning, "disk_space",
                       fmt::format("Log directory {} has only {} MiB free", d.path, d.usable_bytes >> 20U),
                       fmt::format("Provide at least {} MiB", (node.internal_topic_bytes + margin_bytes) >> 20U)});
    }
    if (d.has_future_replicas)
      found.push_back({severity::warning, "directory_move", "Replicas are moving between log directories",
                       "Wait until the moves complete"});
  }
  return found;
}

findings check_running_topic(const broker_config& options, const std::string& name, const running_topic& topic) {
  auto found = check_values(options, config_scope::topic, topic.settings);
  if (const auto tiered = topic.settings.find("remote.storage.enable");
      tiered != topic.settings.end() && tiered->second == "true") {
    found.push_back({severity::blocker, "remote_segments",
                     "Topics use tiered storage, and Jackdaw cannot read Kafka's remote segments",
                     "Copy the records that you need to other topics. Then delete the remote segments with "
                     "remote.storage.enable=false and remote.log.delete.on.disable=true"});
  }
  append(found, check_unclean_election(topic.settings));
  if (topic.has_offline_partitions) {
    found.push_back({severity::blocker, "offline_partitions", "Partitions have no leader",
                     "Start their brokers, or elect leaders"});
  } else if (topic.is_under_replicated) {
    found.push_back({severity::warning, "under_replicated", "Partitions are under-replicated or being reassigned",
                     "Wait until all replicas are in sync"});
  }
  if (topic.has_hanging_transactions) {
    found.push_back(
        {severity::warning, "hanging_transactions",
         "Hanging transactions block read_committed consumers, and will still do so after the import",
         "List them with jackdaw txn find-hanging, and abort them with jackdaw txn abort --partition TOPIC"});
  }
  if (name == registry::schemas_topic) {
    found.push_back(
        {severity::warning, "schemas_topic",
         "An external schema registry uses this cluster, so the built-in registry will start empty and read-only",
         "Keep the external registry, or run jackdaw schema import --from-topic after the migration"});
  }
  return found;
}

findings check_running_features(const running_cluster& cluster) {
  const auto& levels = cluster.features;
  const auto version = levels.find("metadata.version");
  if (version == levels.end()) {
    auto f = zookeeper_mode();
    f.message = "Kafka reports no metadata.version: it runs in ZooKeeper mode, or is older than 3.3";
    return {f};
  }
  findings found;
  const auto supported = controller::supported_features();
  for (const auto& [name, level] : levels) {
    const auto range = std::ranges::find(supported, name, &controller::feature_range::name);
    if (level == 0 || (range != supported.end() && level <= range->max)) continue;
    found.push_back({severity::blocker, "unsupported_feature",
                     fmt::format("Jackdaw does not support {}={}", name, level),
                     "Use a newer Jackdaw release, or downgrade the feature with kafka-features.sh"});
  }
  if (version->second < kraft::since::oldest)
    found.push_back({severity::blocker, "metadata_version", "metadata.version is older than 3.3-IV3",
                     "Upgrade it with kafka-features.sh"});
  if (cluster.has_cidr_acls && version->second < kraft::since::cidr_acls) {
    found.push_back({severity::blocker, "acl_host",
                     "ACLs have CIDR ranges, which this Kafka version ignores and Jackdaw would apply",
                     "Remove them with kafka-acls.sh"});
  }
  if (auto old = check_kafka_3(version->second)) found.push_back(std::move(*old));
  return found;
}

}  // namespace
}  // namespace checks

findings check_running_cluster(const running_cluster& cluster, const std::vector<std::string>& overrides) {
  findings found;
  // Kafka hides the values of jackdaw.import.*, so they come from the first file or the overrides.
  const auto with_file =
      std::ranges::find_if(cluster.nodes, [](const auto& entry) { return entry.second.file.has_value(); });
  const auto options = with_file != cluster.nodes.end()
                           ? with_file->second.file
                           : load_kafka_settings(checks::described_input({}, overrides), found);
  if (!options) return found;
  if (cluster.is_jackdaw)
    found.push_back({severity::blocker, "not_kafka", "The cluster already runs Jackdaw",
                     "Specify a Kafka cluster with --bootstrap"});
  if (cluster.has_invalid_quotas)
    found.push_back({severity::blocker, "invalid_quota", "Client quotas are not positive",
                     "Change or delete them with kafka-configs.sh"});
  checks::append(found, checks::check_running_features(cluster));
  checks::merged_findings merged;
  for (const auto& [id, node] : cluster.nodes) {
    const auto owner = fmt::format("node {}", id.value());
    if (node.is_offline) {
      const bool is_skipped = std::ranges::count(options->import_kafka_skip_nodes, id) != 0;
      merged.add(owner, {{is_skipped ? severity::warning : severity::blocker, "offline_node",
                          "Voters or brokers with replicas are offline",
                          "Start them, because the import waits for them. List permanently lost nodes in "
                          "jackdaw.import.kafka.skip.nodes"}});
    }
    merged.add(owner, checks::check_node_settings(node, *options, overrides));
    merged.add(owner, checks::check_node_disks(node));
  }
  for (const auto& [name, topic] : cluster.topics)
    merged.add("topic " + name, checks::check_running_topic(*options, name, topic));
  checks::append(found, merged.summary());
  return found;
}

}  // namespace jackdaw::migration
