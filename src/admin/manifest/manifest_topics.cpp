// Compares topics and configs.
#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/admin/settings.hpp"
#include "jackdaw/base/deletion_protection.hpp"
#include "manifest_planner.hpp"

namespace jackdaw::admin {
namespace {

std::optional<std::string> config_in(const config_map& configs, std::string_view name) {
  const auto found = configs.find(name);
  return found == configs.end() ? std::nullopt : std::optional(found->second);
}

// Empty if it is unknown.
std::optional<std::string> effective_topic_config(const cluster_snapshot& cluster, const std::string& topic,
                                                  std::string_view name) {
  if (auto value = config_in(cluster.resources.topics.at(topic).configs, name)) return value;
  const auto inherited = cluster.inherited.find(topic);
  return inherited == cluster.inherited.end() ? std::nullopt : config_in(inherited->second, name);
}

bool is_same_config_value(const config_key* key, const std::string& a, const std::string& b) {
  if (a == b || key == nullptr) return a == b;
  const auto first = parse(*key, a);
  const auto second = parse(*key, b);
  return first && second && *first == *second;
}

void check_config_key(manifest_comparison& c, config_scope scope, const std::string& label, const std::string& name) {
  if (find_key(scope, name) != nullptr || (scope == config_scope::broker && name.starts_with("listener.name."))) return;
  const auto nearest = nearest_key(scope, name);
  c.reject(label + " config " + name, nearest ? fmt::format("unknown key; did you mean {}?", *nearest) : "unknown key");
}

// `topic` is empty for the cluster-wide configs.
std::vector<config_change> compare_configs(manifest_comparison& c, const std::string& topic, const config_map& wanted,
                                           const config_map& current, diff_entry& entry) {
  const auto scope = topic.empty() ? config_scope::broker : config_scope::topic;
  std::vector<config_change> changes;
  const auto add = [&](const setting_change& change) {
    changes.push_back(
        {change.name, change.after ? config_operation::set : config_operation::remove, change.after.value_or("")});
    const auto before = current.contains(change.name) ? *change.before
                        : change.before               ? "(default: " + *change.before + ')'
                                                      : "(default)";
    entry.details.push_back(fmt::format("{}: {} -> {}", change.name, before, change.after.value_or("(default)")));
    if (auto risk = data_loss_warning(change); !risk.empty()) entry.risks.push_back(std::move(risk));
  };
  for (const auto& [name, value] : wanted) {
    const auto before = config_in(current, name);
    if (before && is_same_config_value(find_key(scope, name), *before, value)) continue;
    if (!before) check_config_key(c, scope, entry.label, name);
    add({name, topic.empty() ? before : effective_topic_config(c.cluster, topic, name), value});
  }
  for (const auto& [name, value] : current) {
    // The cluster-wide min.insync.replicas cannot be removed (KIP-966).
    const bool is_claimed = !topic.empty() || (c.desired.claims("") && name != "min.insync.replicas");
    if (!wanted.contains(name) && is_claimed && c.prunes()) add({name, value, std::nullopt});
  }
  return changes;
}

void plan_new_topic(manifest_comparison& c, const std::string& name, const topic_spec& topic) {
  diff_entry entry{diff_action::add, "topic " + name};
  if (topic.partitions) entry.details.push_back(fmt::format("partitions: {}", *topic.partitions));
  if (topic.replication_factor)
    entry.details.push_back(fmt::format("replicationFactor: {}", *topic.replication_factor));
  for (const auto& [key, value] : topic.configs) {
    check_config_key(c, config_scope::topic, entry.label, key);
    entry.details.push_back(key + ": " + value);
  }
  c.plan.new_topics.emplace(name, topic);
  c.add(std::move(entry));
}

void compare_topic_layout(manifest_comparison& c, const std::string& name, const topic_spec& wanted,
                          const topic_spec& current, diff_entry& entry) {
  const auto count = current.partitions.value_or(0);
  if (wanted.partitions && *wanted.partitions < count) {
    c.reject(entry.label, fmt::format("the partition count cannot decrease from {0} to {1}; set partitions: {0}", count,
                                      *wanted.partitions));
  } else if (wanted.partitions && *wanted.partitions > count) {
    c.plan.partition_counts[name] = *wanted.partitions;
    entry.details.push_back(
        fmt::format("partitions: {} -> {} (keys will map to other partitions)", count, *wanted.partitions));
  }
  if (!wanted.replication_factor || wanted.replication_factor == current.replication_factor) return;
  const auto factor = *wanted.replication_factor;
  c.plan.replication_factors[name] = factor;
  entry.details.push_back(
      fmt::format("replicationFactor: {} -> {} (reassignment)",
                  current.replication_factor ? std::to_string(*current.replication_factor) : "mixed", factor));
  if (!current.replication_factor || factor < *current.replication_factor)
    entry.risks.emplace_back("Removing replicas makes the topic's records survive fewer failures.");
}

// Connect's topics can have any name, but are always compacted.
bool may_be_connect_topic(const cluster_snapshot& cluster, const std::string& name) {
  constexpr std::string_view suffixes[] = {"config", "configs", "offset", "offsets", "status", "statuses"};
  return std::ranges::any_of(suffixes, [&name](std::string_view suffix) { return name.ends_with(suffix); }) &&
         effective_topic_config(cluster, name, "cleanup.policy").value_or("compact") == "compact";
}

void plan_topic_deletion(manifest_comparison& c, const std::string& name) {
  if (is_reserved_topic(name)) return;
  if (may_be_connect_topic(c.cluster, name)) {
    c.plan.notes.push_back("Topic " + name + " is never pruned, because it may belong to Kafka Connect.");
    return;
  }
  if (!c.prunes()) return;
  if (effective_topic_config(c.cluster, name, topic_protection_key) == "true")
    return c.reject("topic " + name,
                    fmt::format("it is protected from deletion; declare it, or set {}=false", topic_protection_key));
  c.plan.deleted_topics[name] = c.cluster.topic_ids.at(name);
  c.add({diff_action::remove, "topic " + name, {}, {"All records of the topic will be deleted."}});
}

}  // namespace

void compare_cluster_configs(manifest_comparison& c) {
  diff_entry entry{diff_action::change, "cluster"};
  c.plan.cluster_configs =
      compare_configs(c, "", c.desired.resources.cluster_configs, c.cluster.resources.cluster_configs, entry);
  c.add(std::move(entry));
}

void compare_topics(manifest_comparison& c) {
  const auto& existing = c.cluster.resources.topics;
  for (const auto& [name, wanted] : c.desired.resources.topics) {
    const auto current = existing.find(name);
    if (current == existing.end()) {
      plan_new_topic(c, name, wanted);
      continue;
    }
    diff_entry entry{diff_action::change, "topic " + name};
    if (!c.options.keep_layout) compare_topic_layout(c, name, wanted, current->second, entry);
    auto changes = compare_configs(c, name, wanted.configs, current->second.configs, entry);
    if (!changes.empty()) c.plan.topic_configs.emplace(name, std::move(changes));
    c.add(std::move(entry));
  }
  for (const auto& [name, topic] : existing) {
    if (!c.desired.resources.topics.contains(name) && c.desired.claims(name)) plan_topic_deletion(c, name);
  }
}

}  // namespace jackdaw::admin
