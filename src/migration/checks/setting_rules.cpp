#include "setting_rules.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <set>

#include "jackdaw/base/text.hpp"
#include "jackdaw/base/unenforced_settings.hpp"

namespace jackdaw::migration::checks {
namespace {

bool mentions_any(std::string_view key, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(words, [key](auto word) { return key.find(word) != std::string_view::npos; });
}

std::optional<finding> check_plugin(const broker_config& config, const std::string& key, std::string_view value) {
  const auto loss = loss_if_ignored(key, value);
  if (!loss) return std::nullopt;
  return waivable(config, key, "security_plugin",
                  fmt::format("{} selects a plugin or feature that Jackdaw does not have: {}", key, loss->consequence),
                  "Replace the plugin with built-in settings while Kafka is running");
}

std::optional<finding> check_extension(const broker_config& config, const std::string& key, std::string_view value) {
  if (!boost::iequals(value, "true")) return std::nullopt;
  if (key == "confluent.tier.enable") {
    return waivable(config, key, "remote_segments",
                    "confluent.tier.enable is true, and Jackdaw cannot read those remote segments",
                    "Copy the records to topics without tiered storage");
  }
  if (key != "confluent.key.schema.validation" && key != "confluent.value.schema.validation") return std::nullopt;
  return finding{severity::warning, "schema_validation",
                 key + " will use the built-in schema registry, which starts empty",
                 "Disable it until you have imported the schemas; otherwise Produce requests are rejected"};
}

finding invalid_value(const broker_config& config, const std::string& key, const config_key& row) {
  auto message = fmt::format("Jackdaw does not accept the value of {}, and would replace it", key);
  const auto allowed = allowed_values(row);
  const auto fix = allowed.empty() ? "Set a valid value" : "Set it to " + allowed;
  if (affects_security(key)) return {severity::blocker, "invalid_setting", message, fix};
  if (affects_data(key)) return waivable(config, key, "invalid_setting", std::move(message), fix);
  return {severity::warning, "invalid_setting", message, fix};
}

// Broker keys accept more than the topic keys that they supply: Kafka reads log.retention.ms=-2 as unlimited.
findings check_topic_defaults(const broker_config& config, const config_map& valid) {
  findings found;
  for (const auto* row : keys_of(config_scope::topic)) {
    const auto value = effective(config_scope::topic, *row, {.static_broker = &valid});
    if (value.source != config_source::default_config && value.text && !parse(*row, *value.text))
      found.push_back(invalid_value(config, std::string(synonyms_of(*row).front().name), *row));
  }
  return found;
}

bool has_no_effect(const config_key* row, std::string_view key) {
  if (row == nullptr || row->effect == config_effect::ignored) return true;
  return row->name != key && !affects_security(row->name);  // only these can be set per listener
}

// An unknown "key" can be a line of a secret whose previous line lacks its backslash.
std::string_view printable_key(std::string_view key) {
  const bool is_key = key.find('.') != std::string_view::npos && key.size() < 200 &&
                      key.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-") == std::string_view::npos;
  return is_key ? key : "[hidden]";
}

}  // namespace

const config_key* row_of(config_scope scope, std::string_view key) {
  const auto* row = find_key(scope, key);
  if (!key.starts_with("listener.name.")) return row;
  while (row == nullptr && key.find('.') != std::string_view::npos) {
    key.remove_prefix(key.find('.') + 1);
    row = find_key(scope, key);
  }
  return row;
}

bool affects_data(std::string_view key) {
  return mentions_any(key,
                      {"retention", "cleanup.policy", "compaction.lag", "cleaner.enable", "min.insync", "unclean."});
}

bool affects_security(std::string_view key) {
  return mentions_any(
      key, {"ssl.", "sasl.", "listeners", "security.", "authorizer.", "reauth", "super.users", "allow.everyone"});
}

bool uses_default_directory(const broker_config& config) {
  return !config.settings.contains("log.dirs") && !config.settings.contains("log.dir") &&
         config.log_dirs == broker_config{}.log_dirs;
}

void append(findings& to, findings more) { std::ranges::move(more, std::back_inserter(to)); }

finding waivable(const broker_config& config, std::string_view key, std::string code, std::string message,
                 const std::string& fix) {
  if (std::ranges::count(config.import_kafka_ignore_settings, key) != 0)
    return {severity::warning, std::move(code), std::move(message), {}};
  return {severity::blocker, std::move(code), std::move(message),
          fmt::format("{}. To accept the change instead, add {} to jackdaw.import.kafka.ignore.settings", fix, key)};
}

findings check_values(const broker_config& config, config_scope scope, const config_map& values) {
  findings found;
  config_map valid;
  std::set<std::string_view> ignored;
  for (const auto& [key, value] : values) {
    const auto* row = row_of(scope, key);
    if (auto plugin = check_plugin(config, key, trim(value))) {
      found.push_back(std::move(*plugin));
    } else if (auto extension = check_extension(config, key, trim(value))) {
      found.push_back(std::move(*extension));
    } else if (has_no_effect(row, key)) {
      ignored.insert(printable_key(key));
    } else if (!parse(*row, value)) {
      found.push_back(invalid_value(config, key, *row));
    } else {
      valid.emplace(key, value);
    }
  }
  if (scope == config_scope::broker) append(found, check_topic_defaults(config, valid));
  if (!ignored.empty()) {
    found.push_back({severity::warning, "ignored_settings",
                     fmt::format("Jackdaw ignores these settings: {}", fmt::join(ignored, ", ")),
                     "Check that you do not depend on them; see docs/reference/ignored-settings.md"});
  }
  return found;
}

findings check_unclean_election(const config_map& values) {
  const auto set = values.find("unclean.leader.election.enable");
  if (set == values.end() || !boost::iequals(trim(set->second), "true")) return {};
  return {
      {severity::warning, "unclean_election",
       "unclean.leader.election.enable is true, so the first broker to start can become the leader without all records",
       "Disable it until the migration is complete"}};
}

std::optional<finding> check_kafka_3(std::int16_t metadata_version) {
  constexpr std::int16_t kafka_3_9 = 21;
  if (metadata_version <= 0 || metadata_version > kafka_3_9) return std::nullopt;
  return finding{
      severity::warning, "kafka_4_behavior",
      "The cluster has the metadata.version of Kafka 3. Like Kafka 4, Jackdaw requires clients of version 2.1 or "
      "later, and by default rejects timestamps more than one hour in the future",
      "Upgrade older clients. If producers write such timestamps, set log.message.timestamp.after.max.ms"};
}

void merged_findings::add(std::string_view owner, const findings& found) {
  for (const auto& f : found) by_message_[f.message].add(owner, {f});
}

findings merged_findings::summary() const {
  findings all;
  for (const auto& [message, tally] : by_message_) append(all, tally.summary());
  return all;
}

}  // namespace jackdaw::migration::checks
