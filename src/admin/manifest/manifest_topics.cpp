// Compares topics and configs.
#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/admin/settings.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/deletion_protection.hpp"
#include "jackdaw/base/min_replication_factor.hpp"
#include "jackdaw/base/text.hpp"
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

std::string config_change_risk(const setting_change& change) {
  if (change.name != topic_protection_key && change.name != default_protection_key) return data_loss_warning(change);
  const bool lifts_protection = change.before == "true" && change.after != "true";
  return lifts_protection ? change.name + ": topics and records can be deleted without this protection." : "";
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
    if (auto risk = config_change_risk(change); !risk.empty()) entry.risks.push_back(std::move(risk));
  };
  for (const auto& [name, value] : wanted) {
    const auto before = config_in(current, name);
    if (before && is_same_config_value(find_key(scope, name), *before, value)) continue;
    if (!before) check_config_key(c, scope, entry.label, name);
    add({name, topic.empty() ? c.current_cluster_config(name) : effective_topic_config(c.cluster, topic, name), value});
  }
  for (const auto& [name, value] : current) {
    if (wanted.contains(name)) continue;
    // The cluster-wide min.insync.replicas cannot be removed (KIP-966).
    const bool is_removed =
        topic.empty() ? name != "min.insync.replicas" && c.desired.claims(manifest_section::cluster, "") && c.prunes()
                      : c.prunes_value(c.desired.claims(manifest_section::topics, topic), entry.label, name);
    if (is_removed) add({name, value, std::nullopt});
  }
  return changes;
}

// By topic config that can lose records: its default after the plan. Empty if only the brokers' files have it.
using changing_defaults = std::map<std::string, std::optional<std::string>>;

changing_defaults changing_topic_defaults(const std::vector<config_change>& cluster_changes) {
  changing_defaults defaults;
  for (const auto* key : keys_of(config_scope::topic)) {
    const std::string name(key->name);
    if (data_loss_warning({name, std::nullopt, std::nullopt}).empty()) continue;
    for (const auto& change : cluster_changes) {
      if (std::ranges::count(synonyms_of(*key), std::string_view(change.name), &config_synonym_rule::name) == 0)
        continue;
      defaults[name] = change.operation == config_operation::set ? std::optional(change.value) : std::nullopt;
    }
  }
  return defaults;
}

// Takes a topic to its final values in one request, although the defaults that it will inherit change later.
void override_changing_defaults(manifest_comparison& c, const std::string& topic, const changing_defaults& defaults,
                                std::vector<config_change>& changes) {
  for (const auto& [name, after] : defaults) {
    const auto own = std::ranges::find(changes, name, &config_change::name);
    const bool keeps_override = own != changes.end() ? own->operation == config_operation::set
                                                     : c.cluster.resources.topics.at(topic).configs.contains(name);
    if (keeps_override) continue;
    if (own != changes.end()) changes.erase(own);
    if (after || name.starts_with("retention.")) changes.push_back({name, config_operation::set, after.value_or("-1")});
    c.plan.temporary_override_removals[topic].push_back({name, config_operation::remove, ""});
  }
}

// The controller enforces the minimum only for new topics, and validates them before the plan changes it.
void check_planned_replication_factor(manifest_comparison& c, const std::string& label, std::int32_t factor) {
  const auto planned = parse(key_named(config_scope::broker, min_replication_factor_key),
                             c.planned_cluster_config(min_replication_factor_key).value_or(""));
  const auto minimum = planned ? planned->integer() : c.cluster.min_replication_factor;
  if (factor < minimum)
    c.reject(label, fmt::format("replicationFactor {} is below {}={}", factor, min_replication_factor_key, minimum));
}

void plan_new_topic(manifest_comparison& c, const std::string& name, const topic_spec& topic) {
  diff_entry entry{diff_action::add, "topic " + name};
  if (topic.partitions) entry.details.push_back(fmt::format("partitions: {}", *topic.partitions));
  if (topic.replication_factor) {
    entry.details.push_back(fmt::format("replicationFactor: {}", *topic.replication_factor));
    check_planned_replication_factor(c, entry.label, *topic.replication_factor);
  }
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
    entry.details.push_back(fmt::format("partitions: {} -> {}", count, *wanted.partitions));
    c.block(entry.label, fmt::format("the partition count cannot decrease from {0} to {1}; set partitions: {0}", count,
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
  if (current.replication_factor && factor > *current.replication_factor) return;
  entry.risks.emplace_back("Removing replicas makes the topic's records survive fewer failures.");
  check_planned_replication_factor(c, entry.label, factor);
}

// Users choose the names of these topics, so ordinary topics can match too.
bool may_be_connect_topic(const cluster_snapshot& cluster, const std::string& name) {
  // MirrorMaker's heartbeats, and Debezium's schema history.
  if (name == "heartbeats" || name.ends_with(".heartbeats")) return true;
  const auto lower = to_lower(name);
  for (const auto* part :
       {"schema-history", "schema_history", "schema.history", "schemahistory", "dbhistory", "schema-changes"}) {
    if (lower.find(part) != std::string::npos) return true;
  }
  // A worker's own topics are always compacted.
  constexpr std::string_view words[] = {"config", "configs", "offset", "offsets", "status", "statuses"};
  const bool names_connect = lower.contains("connect");
  const auto matches = [&](std::string_view word) {
    return names_connect ? lower.contains(word) : lower.ends_with(word);
  };
  return std::ranges::any_of(words, matches) &&
         effective_topic_config(cluster, name, "cleanup.policy").value_or("compact").contains("compact");
}

// Topics are deleted after the cluster-wide configs have changed.
bool will_be_protected(const manifest_comparison& c, const std::string& topic) {
  if (c.changes_cluster_config(default_protection_key) &&
      !c.cluster.resources.topics.at(topic).configs.contains(topic_protection_key))
    return c.planned_cluster_config(default_protection_key) != "false";
  return effective_topic_config(c.cluster, topic, topic_protection_key) == "true";
}

void plan_topic_deletion(manifest_comparison& c, const std::string& name) {
  if (is_reserved_topic(name)) return;
  if (may_be_connect_topic(c.cluster, name)) {
    c.plan.notes.push_back("Topic " + name + " is never pruned, because it may belong to Kafka Connect.");
    return;
  }
  if (!c.prunes()) return;
  if (will_be_protected(c, name))
    c.block("topic " + name,
            fmt::format("it is protected from deletion; declare it, or set {}=false", topic_protection_key));
  c.plan.deleted_topics[name] = c.cluster.topic_ids.at(name);
  c.add({diff_action::remove, "topic " + name, {}, {"All records of the topic will be deleted."}});
}

}  // namespace

std::optional<std::string> manifest_comparison::static_config(std::string_view name) const {
  const auto values = cluster.inherited.find("");
  return values == cluster.inherited.end() ? std::nullopt : config_in(values->second, name);
}

std::optional<std::string> manifest_comparison::current_cluster_config(std::string_view name) const {
  if (auto value = config_in(cluster.resources.cluster_configs, name)) return value;
  return static_config(name);
}

std::optional<std::string> manifest_comparison::planned_cluster_config(std::string_view name) const {
  const auto change = std::ranges::find(plan.cluster_configs, name, &config_change::name);
  if (change == plan.cluster_configs.end()) return current_cluster_config(name);
  return change->operation == config_operation::set ? std::optional(change->value) : static_config(name);
}

bool manifest_comparison::changes_cluster_config(std::string_view name) const {
  return std::ranges::count(plan.cluster_configs, name, &config_change::name) != 0;
}

void compare_cluster_configs(manifest_comparison& c) {
  diff_entry entry{diff_action::change, "cluster"};
  c.plan.cluster_configs =
      compare_configs(c, "", c.desired.resources.cluster_configs, c.cluster.resources.cluster_configs, entry);
  check_connection_limits(c, entry);
  c.add(std::move(entry));
}

void compare_topics(manifest_comparison& c) {
  const auto& existing = c.cluster.resources.topics;
  const auto defaults = changing_topic_defaults(c.plan.cluster_configs);
  for (const auto& [name, wanted] : c.desired.resources.topics) {
    const auto current = existing.find(name);
    if (current == existing.end()) {
      plan_new_topic(c, name, wanted);
      continue;
    }
    diff_entry entry{diff_action::change, "topic " + name};
    if (!c.options.keep_layout) compare_topic_layout(c, name, wanted, current->second, entry);
    auto changes = compare_configs(c, name, wanted.configs, current->second.configs, entry);
    // Changes without a risk keep at least the current records, whatever the defaults are.
    if (!changes.empty() && !entry.risks.empty()) override_changing_defaults(c, name, defaults, changes);
    if (!changes.empty()) c.plan.topic_configs.emplace(name, std::move(changes));
    c.add(std::move(entry));
  }
  for (const auto& [name, topic] : existing) {
    if (!c.desired.resources.topics.contains(name) && c.desired.claims(manifest_section::topics, name))
      plan_topic_deletion(c, name);
  }
}

}  // namespace jackdaw::admin
