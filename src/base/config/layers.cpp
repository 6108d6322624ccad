// Which layer sets a key: resource, dynamic broker configs, static ones, defaults.
#include <algorithm>
#include <array>
#include <limits>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/config.hpp"
#include "jackdaw/base/config_backups.hpp"
#include "text.hpp"

namespace jackdaw {
namespace {

struct layer {
  const config_map* map;
  config_source source;
};

std::array<layer, 3> broker_layers(const config_layers& layers) {
  return {{{layers.dynamic_broker, config_source::dynamic_broker},
           {layers.dynamic_default, config_source::dynamic_default_broker},
           {layers.static_broker, config_source::static_broker}}};
}

config_source resource_source(config_scope scope) {
  switch (scope) {
    case config_scope::topic: return config_source::dynamic_topic;
    case config_scope::client_metrics: return config_source::client_metrics;
    case config_scope::group: return config_source::group;
    default: return config_source::unknown;
  }
}

const std::string* find_in(const config_map* map, std::string_view name) {
  if (map == nullptr) return nullptr;
  const auto at = map->find(name);
  return at == map->end() ? nullptr : &at->second;
}

// Skips the stored default of the backups, which default_of() applies.
const std::string* find_setting(const layer& l, std::string_view name) {
  const std::string* text = find_in(l.map, name);
  const bool is_default = text != nullptr && l.source == config_source::dynamic_default_broker &&
                          *text == no_backups_by_default && name == log_remote_backup_key;
  return is_default ? nullptr : text;
}

// The broker keys that a key's value comes from: only itself for broker keys without a chain, none for topic keys that
// brokers don't have.
std::vector<config_synonym_rule> broker_rules(config_scope scope, const config_key& key) {
  if (scope != config_scope::broker && key.synonyms.empty()) return {};
  return synonyms_of(key);
}

// The value in the key's unit. A negative time is "never" in every unit (hours of -1 are milliseconds of -1).
std::string converted(const config_key& key, const config_synonym_rule& rule, std::string_view text) {
  const auto number = rule.times == 1 ? std::nullopt : config_text::to_number<std::int64_t>(config_text::trim(text));
  if (!number) return canonical(key, text);
  if (*number < 0) return "-1";
  constexpr auto most = std::numeric_limits<std::int64_t>::max();
  return std::to_string(*number > most / rule.times ? most : *number * rule.times);
}

// An undo period covers every topic, unless a setting selects the backups.
std::optional<std::string_view> default_of(const config_key& key, const config_layers& layers) {
  if (key.name != "jackdaw.remote.backup" && key.name != log_remote_backup_key) return key.fallback;
  const std::string* stored = find_in(layers.dynamic_default, log_remote_backup_key);
  const std::string_view fallback = stored != nullptr && *stored == no_backups_by_default ? "none" : *key.fallback;
  for (const layer& l : broker_layers(layers)) {
    if (const std::string* undo_ms = find_in(l.map, "jackdaw.remote.storage.undo.ms"))
      return config_text::to_number<std::int64_t>(config_text::trim(*undo_ms)).value_or(0) > 0 ? "all" : fallback;
  }
  return fallback;
}

}  // namespace

effective_value effective(config_scope scope, const config_key& key, const config_layers& layers) {
  if (scope != config_scope::broker) {
    if (const std::string* own = find_in(layers.resource, key.name))
      return {canonical(key, *own), resource_source(scope)};
  }
  const auto rules = broker_rules(scope, key);
  for (const layer& l : broker_layers(layers)) {
    for (const config_synonym_rule& rule : rules) {
      if (const std::string* text = find_setting(l, rule.name)) return {converted(key, rule, *text), l.source};
    }
  }
  if (const auto fallback = default_of(key, layers)) return {std::string(*fallback), config_source::default_config};
  for (const config_synonym_rule& rule : rules) {
    const config_key* synonym = find_key(config_scope::broker, rule.name);
    if (synonym != nullptr && synonym->fallback)
      return {converted(key, rule, *synonym->fallback), config_source::default_config};
  }
  return {};
}

config_value effective_parsed(config_scope scope, const config_key& key, const config_layers& layers) {
  const effective_value found = effective(scope, key, layers);
  if (!found.text) return {};
  auto value = parse(key, *found.text);
  return value ? std::move(*value) : default_value(key);
}

namespace {

void add_explicit(const std::vector<config_synonym_rule>& rules, const config_layers& layers,
                  std::vector<config_synonym>& out) {
  for (const layer& l : broker_layers(layers)) {
    for (const config_synonym_rule& rule : rules) {
      if (const std::string* text = find_setting(l, rule.name))
        out.push_back({std::string(rule.name), *text, l.source});
    }
  }
}

void add_defaults(const std::vector<config_synonym_rule>& rules, const config_layers& layers,
                  std::vector<config_synonym>& out) {
  for (const config_synonym_rule& rule : rules) {
    const config_key* key = find_key(config_scope::broker, rule.name);
    if (key != nullptr && key->fallback)
      out.push_back({std::string(rule.name), std::string(*default_of(*key, layers)), config_source::default_config});
  }
}

// The settings of a chain of broker keys, strongest first. As in Kafka, the list begins with the first setting of the
// key `name` itself, and is empty if that key has neither a setting nor a default: `log.retention.hours` in the
// settings file gives `retention.ms` its value, but isn't named as its source.
std::vector<config_synonym> settings_from_key(std::string_view name, const std::vector<config_synonym_rule>& chain,
                                              const config_layers& layers) {
  std::vector<config_synonym> all;
  add_explicit(chain, layers, all);
  add_defaults(chain, layers, all);
  all.erase(all.begin(), std::find_if(all.begin(), all.end(), [name](const auto& s) { return s.name == name; }));
  return all;
}

// A key in a coarser unit, such as `log.retention.minutes`, is in the chain of the key in milliseconds.
std::vector<config_synonym_rule> chain_with(const config_key& key) {
  if (const auto unit = unit_of(key); unit == "hours" || unit == "minutes") {
    const std::string in_ms = std::string(key.name.substr(0, key.name.size() - unit.size())) + "ms";
    if (const config_key* finest = find_key(config_scope::broker, in_ms); finest && !finest->synonyms.empty())
      return synonyms_of(*finest);
  }
  return synonyms_of(key);
}

described_value describe_broker_key(const config_key& key, const config_layers& layers) {
  described_value out;
  out.synonyms = settings_from_key(key.name, chain_with(key), layers);
  if (out.synonyms.empty()) return out;
  const config_synonym& own = out.synonyms.front();
  JD_ASSERT(own.value, key.name);
  out.source = own.source;
  out.text = own.source == config_source::default_config ? *own.value : canonical(key, *own.value);
  return out;
}

}  // namespace

described_value describe(config_scope scope, const config_key& key, const config_layers& layers) {
  if (scope == config_scope::broker) return describe_broker_key(key, layers);
  described_value out{effective(scope, key, layers).text, config_source::default_config, {}};
  const auto rules = broker_rules(scope, key);
  if (!rules.empty()) {
    out.synonyms = settings_from_key(rules.front().name, rules, layers);
  } else if (scope == config_scope::group && key.fallback) {
    out.synonyms.push_back({std::string(key.name), std::string(*key.fallback), config_source::default_config});
  }
  if (const std::string* own = find_in(layers.resource, key.name))
    out.synonyms.insert(out.synonyms.begin(), {std::string(key.name), canonical(key, *own), resource_source(scope)});
  if (!out.synonyms.empty()) out.source = out.synonyms.front().source;
  return out;
}

}  // namespace jackdaw
