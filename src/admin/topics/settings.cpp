#include "jackdaw/admin/settings.hpp"
#include <fmt/format.h>
#include <algorithm>
#include "common/static_configs.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/log_story.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::admin {

namespace {

using settings_by_source = std::map<config_source, config_map>;

// As in Kafka, a topic's synonyms omit broker keys in coarser units, such as log.retention.hours.
bool add_coarse_synonyms(net::client& client, const std::vector<setting>& settings, settings_by_source& layers) {
  std::vector<std::string_view> keys;
  for (const auto& s : settings) {
    if (!s.is_override || s.key == nullptr) continue;
    for (const auto& rule : synonyms_of(*s.key)) {
      if (rule.times != 1) keys.push_back(rule.name);
    }
  }
  if (keys.empty()) return true;
  need(client.refresh_metadata(std::vector<std::string>{}));
  for (const auto& [id, values] : read_broker_configs(client, brokers_up(client), keys)) {
    if (!values) continue;
    for (const auto& [name, value] : *values) {
      if (value.text) layers[value.source][name] = *value.text;
    }
    return true;
  }
  return false;
}

config_scope setting_scope(const resource& of) {
  return of.type == resource_type::topic ? config_scope::topic : config_scope::broker;
}

void add_inherited_values(net::client& client, const resource& of, settings_by_source by_source,
                          std::vector<setting>& settings) {
  const bool has_coarse_keys = of.type != resource_type::topic || add_coarse_synonyms(client, settings, by_source);
  const config_layers layers{nullptr, &by_source[config_source::dynamic_broker],
                             &by_source[config_source::dynamic_default_broker],
                             &by_source[config_source::static_broker]};
  for (auto& s : settings) {
    if (!s.is_override) s.inherited = s.value;
    if (!s.is_override || s.is_sensitive || s.key == nullptr) continue;
    auto inherited = effective(setting_scope(of), *s.key, layers);
    const bool needs_coarse_keys =
        inherited.source == config_source::default_config && synonyms_of(*s.key).back().times != 1;
    if (has_coarse_keys || !needs_coarse_keys) s.inherited = std::move(inherited.text);
  }
}

// Whether the topic key, or a broker key that supplies its default, has this name.
bool is_named_by(const config_key& key, std::string_view name) {
  return key.name == name || std::ranges::count(synonyms_of(key), name, &config_synonym_rule::name) != 0;
}

bool increases_data_loss(const config_key& key, const setting_change& change) {
  const auto parsed = [&key](const std::optional<std::string>& text) {
    if (!text) return config_value();
    const auto value = parse(key, *text);
    return value ? *value : config_value();
  };
  const auto before = parsed(change.before);
  const auto after = parsed(change.after);
  if (key.name == "jackdaw.remote.storage.dismissed.dispute") return !change.after.value_or("").empty();
  if (key.name == "jackdaw.remote.storage.read.only.root")
    return !change.after || (!change.before.value_or("").empty() && change.before != change.after);
  if (key.name == "jackdaw.remote.backup")
    return change.before != "none" && change.after != "all" && (!change.after || change.before != change.after);
  if (key.name == "jackdaw.remote.storage.undo.ms" && change.before == "0") return false;
  if (after.is_null()) return true;
  if (key.name == "remote.storage.enable" || key.name == "jackdaw.retention.from.arrival")
    return !after.boolean() && before != after;
  if (key.type == config_type::boolean) return after.boolean() && before != after;
  if (key.type == config_type::list)
    return std::ranges::any_of(after.list(), [&](const auto& policy) {
      return before.is_null() || std::ranges::count(before.list(), policy) == 0;
    });
  // A negative limit means no limit.
  return after.integer() >= 0 && (before.is_null() || before.integer() < 0 || after.integer() < before.integer());
}

std::string describe_new_limit(const config_key& key, const setting_change& change) {
  const auto limit = parse(key, change.after.value_or(""));
  if (!limit || key.type != config_type::int64) return "the new limit";
  return unit_of(key) == "ms" ? format_long_duration(limit->integer())
                              : format_bytes(static_cast<double>(limit->integer()));
}

std::optional<std::string> value_after(const setting& now, const config_change& change) {
  if (change.operation == config_operation::set) return change.value;
  if (change.operation == config_operation::remove) return now.inherited;
  const auto current = now.value.value_or("");
  std::vector<std::string_view> items;
  for (const auto item : split(current, ',')) items.push_back(item);
  for (const auto item : split(change.value, ',')) {
    std::erase(items, trim(item, " "));
    if (change.operation == config_operation::append) items.push_back(trim(item, " "));
  }
  std::erase(items, std::string_view());
  return fmt::format("{}", fmt::join(items, ","));
}

// The cluster-wide resource lists only dynamic values. Without the static ones, every first value would get a warning.
std::vector<setting> read_settings_before(net::client& client, const resource& of,
                                          const std::vector<config_change>& changes) {
  auto current = read_settings(client, of);
  if (!of.name.empty()) return current;
  std::vector<std::string> unset;
  for (const auto& c : changes) {
    const bool can_lose_records = !data_loss_warning({c.name, std::nullopt, std::nullopt}).empty();
    if (can_lose_records && std::ranges::count(current, c.name, &setting::name) == 0) unset.push_back(c.name);
  }
  for (const auto& [name, value] : read_static_configs(client, unset)) {
    auto& added = current.emplace_back();
    added.name = name;
    added.value = added.inherited = value;
  }
  return current;
}

settings_plan plan_from(const std::vector<setting>& current, const std::vector<config_change>& changes) {
  const bool is_tiered = std::ranges::any_of(
      current, [](const setting& s) { return s.name == "remote.storage.enable" && s.value == "true"; });
  settings_plan plan;
  for (const auto& c : changes) {
    const auto found = std::ranges::find(current, c.name, &setting::name);
    const setting now = found == current.end() ? setting{} : *found;
    plan.changes.push_back({c.name, now.value, value_after(now, c)});
    auto warning = data_loss_warning(plan.changes.back());
    if (warning.empty()) continue;
    if (is_tiered && c.name.starts_with("retention."))
      warning += " This includes records in tiered storage. To free only disk space, lower local." + c.name + '.';
    plan.warnings.push_back(std::move(warning));
  }
  return plan;
}

}  // namespace

std::vector<setting> read_settings(net::client& client, const resource& of) {
  const auto response = describe_configs(client, of, true);
  std::vector<setting> out;
  settings_by_source inherited;
  for (const auto& c : response.body.results.front().configs) {
    out.push_back({.name = std::string(c.name),
                   .value = std::optional<std::string>(c.value),
                   .source = static_cast<config_source>(c.config_source),
                   .is_override = c.config_source == of.own_source(),
                   .is_sensitive = c.is_sensitive,
                   .is_read_only = c.read_only,
                   .help = std::string(c.documentation.value_or("")),
                   .key = find_key(setting_scope(of), c.name)});
    for (const auto& s : c.synonyms) {
      if (s.value && s.source != of.own_source())
        inherited[static_cast<config_source>(s.source)][std::string(s.name)] = *s.value;
    }
  }
  // Without a cluster-wide default, each broker uses its own file.
  if (!of.name.empty()) add_inherited_values(client, of, std::move(inherited), out);
  std::ranges::sort(out, {}, &setting::name);
  return out;
}

std::string data_loss_warning(const setting_change& change) {
  constexpr std::pair<std::string_view, std::string_view> effects[] = {
      {"retention.ms", "records older than {} will be deleted."},
      {"retention.bytes", "partitions larger than {} will lose their oldest records."},
      {"cleanup.policy",
       "the new policy also applies to existing records. \"delete\" deletes records beyond the retention "
       "limits, and \"compact\" keeps only the latest record of each key."},
      {"delete.retention.ms", "compaction will remove tombstones sooner, so lagging consumers can miss deletions."},
      {"min.compaction.lag.ms", "compaction will remove overwritten records sooner."},
      {"min.insync.replicas",
       "writes with acks=all can be acknowledged by fewer replicas, and so survive fewer failures."},
      {"remote.storage.enable", "all records in tiered storage will be deleted. Only local records remain."},
      {"jackdaw.retention.from.arrival",
       "retention will count only from record timestamps, so recent records with old timestamps will be deleted."},
      {"jackdaw.write.caching", "a power failure can lose acknowledged records."},
      {"remote.log.copy.disable", "uploads stop, so new records will have no copy in the object store."},
      {"jackdaw.remote.backup", "backups stop for topics that the new value does not select."},
      {"jackdaw.remote.storage.undo.ms",
       "deletions older than {} can no longer be undone. Without an undo period, backups of some topics can stop."},
      {"jackdaw.remote.storage.restart.grace.ms",
       "a copy of this cluster can delete remote records sooner after it starts."},
      {"jackdaw.remote.storage.read.only.root",
       "the previous root is no longer read-only, so a takeover can delete its records."},
      {"jackdaw.remote.storage.dismissed.dispute",
       "deletions resume, and can remove remote records that another cluster needs."},
      {"jackdaw.remote.allow.missing.state",
       "replicas can start without producer state or unavailable records, which can lose records, duplicate them and "
       "expose aborted ones."},
      {"jackdaw.remote.storage.delete.inherited",
       "retention and topic deletion will permanently delete objects of the cluster that this one was restored from."},
      {"unclean.leader.election.enable",
       "an out-of-sync replica can become leader, which loses acknowledged records."}};
  for (const auto& [name, effect] : effects) {
    const auto* key = find_key(config_scope::topic, name);
    if (key == nullptr) key = find_key(config_scope::broker, name);
    if (key != nullptr && is_named_by(*key, change.name) && increases_data_loss(*key, change))
      return change.name + ": " + fmt::format(fmt::runtime(effect), describe_new_limit(*key, change));
  }
  return {};
}

settings_plan plan_settings(net::client& client, const resource& of, const std::vector<config_change>& changes) {
  change_configs(client, of, changes, true);
  return plan_from(read_settings_before(client, of, changes), changes);
}

std::vector<std::string> data_loss_warnings(net::client& client, const resource& of,
                                            const std::vector<config_change>& changes) {
  if (of.type != resource_type::topic && of.type != resource_type::broker) return {};
  change_configs(client, of, changes, true);
  const auto current = attempt([&] { return read_settings_before(client, of, changes); });
  return plan_from(current ? *current : std::vector<setting>(), changes).warnings;
}

}  // namespace jackdaw::admin
