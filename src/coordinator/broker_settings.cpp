#include "jackdaw/coordinator/broker_settings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <limits>
#include <optional>

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::coordinator {
namespace {

constexpr std::string_view authorizer_key = "authorizer.class.name";
constexpr std::string_view super_users_key = "super.users";
constexpr std::string_view open_key = "allow.everyone.if.no.acl.found";
constexpr std::string_view groups_claim_key = "jackdaw.oauth.groups.claim";
constexpr std::string_view migration_key = "group.consumer.migration.policy";

const config_key& row(std::string_view name) { return key_named(config_scope::broker, name); }

// A controller apart from brokers may create topics whose size the request leaves open.
bool is_for_new_topics(const config_key& key) noexcept {
  return key.name == "num.partitions" || key.name == "default.replication.factor";
}

// The retention of offsets follows that of their topic, which a dedicated controller's own file does not define.
bool is_for_topic_retention(const config_key& key) noexcept {
  return key.name == "log.retention.ms" || key.name == "log.retention.minutes" || key.name == "log.retention.hours" ||
         key.name == "log.cleanup.policy";
}

bool is_for_acls(const config_key& key) noexcept {
  return key.name == super_users_key || key.name == open_key || key.name == groups_claim_key;
}

enum class choice : std::uint8_t { highest, lowest, set_one, newest, all };

choice choice_for(const config_key& key) noexcept {
  const bool is_number =
      key.type == config_type::int16 || key.type == config_type::int32 || key.type == config_type::int64;
  const auto has = [&key](std::string_view part) { return key.name.find(part) != std::string_view::npos; };
  // One broker that enforces ACLs is enough for members that may not see all topics.
  if (key.name == authorizer_key) return choice::set_one;
  if (key.type == config_type::list || key.name == migration_key) return choice::all;
  if (!is_number) return choice::newest;
  if (has(".min.")) return choice::lowest;
  return has(".max.") || is_for_new_topics(key) || key.name == "offsets.retention.minutes" ||
                 key.name == "transactional.id.expiration.ms"
             ? choice::highest
             : choice::newest;
}

// The value that this broker uses, set or default.
std::string value_on(const metadata::broker_registered& b, const config_key& key) {
  const auto set = b.coordinator_settings->find(key.name);
  if (set != b.coordinator_settings->end()) return canonical(key, set->second);
  return std::string(key.fallback.value_or(std::string_view()));
}

std::int64_t number_in(const config_key& key, const std::string& text) {
  const auto parsed = parse(key, text);
  return parsed ? parsed->integer() : default_value(key).integer();
}

// What any of the brokers allows. The items of the one that started last come first: the first assignor is the default.
std::string value_of_all(const std::vector<const metadata::broker_registered*>& newest_first, const config_key& key) {
  std::vector<std::string> items;
  for (const auto* b : newest_first) {
    const auto value = parse(key, value_on(*b, key));
    if (!value) continue;
    const auto own = key.type == config_type::list ? value->list() : config_list{to_lower(value->text())};
    for (const auto& item : own) {
      if (std::find(items.begin(), items.end(), item) == items.end()) items.push_back(item);
    }
  }
  if (key.name == migration_key) {
    std::erase(items, "disabled");
    if (items.empty()) return "disabled";
    return items.size() == 1 ? items.front() : "bidirectional";
  }
  return fmt::format("{}", fmt::join(items, ","));
}

std::string value_of_all(const metadata::image& image, const config_key& key) {
  std::vector<const metadata::broker_registered*> newest_first;
  for (const auto& [id, b] : image.brokers()) {
    if (b->coordinator_settings) newest_first.push_back(b.get());
  }
  std::sort(newest_first.begin(), newest_first.end(), [](const auto* a, const auto* b) { return a->epoch > b->epoch; });
  return value_of_all(newest_first, key);
}

// Nothing: no broker has said its settings.
std::optional<std::string> value_for_cluster(const metadata::image& image, const config_key& key) {
  const metadata::broker_registered* chosen = nullptr;
  const auto how = choice_for(key);
  if (how == choice::all && have_brokers_settings(image)) return value_of_all(image, key);
  const auto is_better = [&](const metadata::broker_registered& b) {
    if (how == choice::newest) return b.epoch > chosen->epoch;
    if (how == choice::set_one) return value_on(*chosen, key).empty();
    const auto here = number_in(key, value_on(b, key));
    const auto before = number_in(key, value_on(*chosen, key));
    return how == choice::highest ? here > before : here < before;
  };
  for (const auto& [id, b] : image.brokers()) {
    if (b->coordinator_settings && (chosen == nullptr || is_better(*b))) chosen = b.get();
  }
  if (chosen == nullptr) return std::nullopt;
  return value_on(*chosen, key);
}

// Every key that some broker sets.
std::vector<const config_key*> keys_in_use(const metadata::image& image) {
  std::vector<const config_key*> keys;
  for (const auto& [id, b] : image.brokers()) {
    if (!b->coordinator_settings) continue;
    for (const auto& [name, value] : *b->coordinator_settings) {
      const auto* key = find_key(config_scope::broker, name);  // null: of a later release
      if (key != nullptr && !is_for_acls(*key) && !is_for_topic_retention(*key)) keys.push_back(key);
    }
  }
  const auto by_name = [](const config_key* a, const config_key* b) { return a->name < b->name; };
  std::sort(keys.begin(), keys.end(), by_name);
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return keys;
}

// The settings in a configuration, parsed.
class reader {
 public:
  explicit reader(const config_map& brokers) { layers_.static_broker = &brokers; }
  template <class T>
  T get(std::string_view key) const {
    return setting<T>(config_scope::broker, key, layers_);
  }
  std::int32_t int32(std::string_view key) const { return get<std::int32_t>(key); }
  // Nothing: the setting has its default.
  std::optional<std::int32_t> chosen(std::string_view key) const {
    return setting_if_set<std::int32_t>(config_scope::broker, key, layers_);
  }

 private:
  config_layers layers_;
};

consumer_settings consumer_settings_from(const reader& from) {
  consumer_settings s;
  const auto protocols = from.get<config_list>("group.coordinator.rebalance.protocols");
  s.is_on = std::find(protocols.begin(), protocols.end(), "consumer") != protocols.end();
  s.session_timeout_ms = from.int32("group.consumer.session.timeout.ms");
  s.session_timeout_min_ms = from.int32("group.consumer.min.session.timeout.ms");
  s.session_timeout_max_ms = from.int32("group.consumer.max.session.timeout.ms");
  s.heartbeat_interval_ms = from.chosen("group.consumer.heartbeat.interval.ms");
  s.heartbeat_interval_min_ms = from.int32("group.consumer.min.heartbeat.interval.ms");
  s.heartbeat_interval_max_ms = from.int32("group.consumer.max.heartbeat.interval.ms");
  s.assignment_interval_ms = from.chosen("group.consumer.assignment.interval.ms");
  s.max_size = from.int32("group.consumer.max.size");
  // Java classes can't run here. If the setting names no known assignor, all known ones are offered.
  const auto known = s.assignors;
  std::vector<std::string> offered;
  const auto named = from.get<config_list>("group.consumer.assignors");
  for (const auto& name : named) {
    if (std::find(known.begin(), known.end(), name) != known.end()) offered.push_back(name);
  }
  if (!offered.empty()) s.assignors = std::move(offered);
  const auto policy = to_lower(from.get<std::string>(migration_key));
  s.may_upgrade = policy == "bidirectional" || policy == "upgrade";
  s.may_downgrade = policy == "bidirectional" || policy == "downgrade";
  return s;
}

}  // namespace

config_map settings_to_register(const config_map& configuration) {
  config_map registered;
  const auto authorizer = configuration.find(authorizer_key);
  const bool has_acls = authorizer != configuration.end() && !authorizer->second.empty();
  for (const auto& [name, value] : configuration) {
    if (name.ends_with(groups_claim_key)) {  // also with a listener's prefix
      if (has_acls && !value.empty()) registered.emplace(groups_claim_key, value);
      continue;
    }
    const auto* key = find_key(config_scope::broker, name);
    if (key == nullptr) continue;
    if (is_for_coordinator(*key) || is_for_new_topics(*key) || is_for_topic_retention(*key) ||
        (has_acls && is_for_acls(*key)))
      registered.emplace(name, value);
  }
  return registered;
}

std::optional<acl_settings> acl_settings_of_brokers(const metadata::image& image) {
  const metadata::broker_registered* newest = nullptr;
  for (const auto& [id, b] : image.brokers()) {
    if (!b->coordinator_settings || value_on(*b, row(authorizer_key)).empty()) continue;
    if (newest == nullptr || b->epoch > newest->epoch) newest = b.get();
  }
  if (newest == nullptr) return std::nullopt;
  return acl_settings{value_on(*newest, row(super_users_key)), to_lower(value_on(*newest, row(open_key))) == "true"};
}

bool has_groups_claim(const metadata::image& image) {
  const auto& brokers = image.brokers();
  return std::any_of(brokers.begin(), brokers.end(), [](const auto& b) {
    return b.value->coordinator_settings && b.value->coordinator_settings->contains(groups_claim_key);
  });
}

bool have_brokers_settings(const metadata::image& image) noexcept {
  const auto& brokers = image.brokers();
  return std::any_of(brokers.begin(), brokers.end(),
                     [](const auto& b) { return b.value->coordinator_settings.has_value(); });
}

config_map settings_of_brokers(const metadata::image& image) {
  config_map all;
  for (const auto* key : keys_in_use(image)) all.emplace(key->name, value_for_cluster(image, *key).value_or(""));
  return all;
}

std::string setting_of_brokers(const metadata::image& image, std::string_view key) {
  const auto& wanted = row(key);
  return value_for_cluster(image, wanted).value_or(std::string(wanted.fallback.value_or(std::string_view())));
}

std::vector<differing_setting> differing_settings(const metadata::image& image) {
  std::vector<differing_setting> all;
  for (const auto* key : keys_in_use(image)) {
    if (is_for_new_topics(*key)) continue;
    differing_setting d{std::string(key->name), value_for_cluster(image, *key).value_or(""), {}};
    for (const auto& [id, b] : image.brokers()) {
      if (b->coordinator_settings) d.by_broker.emplace(id, value_on(*b, *key));
    }
    const auto& first = d.by_broker.begin()->second;
    const bool is_agreed =
        std::all_of(d.by_broker.begin(), d.by_broker.end(), [&first](const auto& b) { return b.second == first; });
    if (!is_agreed) all.push_back(std::move(d));
  }
  return all;
}

node_limits limits_of_node(const broker_config& config) {
  node_limits limits;
  limits.memory_max_bytes = static_cast<std::size_t>(config.memory_groups_bytes);
  if (config.is_broker) return limits;
  const reader own(config.settings);
  limits.offsets_retention_min_ms = std::int64_t{own.chosen("offsets.retention.minutes").value_or(0)} * 60'000;
  limits.id_expiration_min_ms = own.chosen("transactional.id.expiration.ms").value_or(0);
  return limits;
}

namespace {

void lift_limits(coordinator_settings& s) {
  constexpr auto any = std::numeric_limits<std::int32_t>::max();
  constexpr auto for_ever = std::numeric_limits<std::int64_t>::max();
  s.has_acls = true;
  s.session_timeout_min_ms = 0;
  s.session_timeout_max_ms = any;
  s.offset_metadata_max_bytes = 1 << 20;
  s.offsets_retention_ms = for_ever;
  s.transactions.timeout_max_ms = any;
  s.transactions.id_expiration_ms = for_ever;
}

}  // namespace

coordinator_settings settings_from(const config_map& brokers, bool is_complete, const node_limits& node) {
  const reader from(brokers);
  coordinator_settings s;
  s.classic.initial_rebalance_delay_ms = from.int32("group.initial.rebalance.delay.ms");
  s.classic.max_size = from.int32("group.max.size");
  s.consumer = consumer_settings_from(from);
  s.session_timeout_min_ms = from.int32("group.min.session.timeout.ms");
  s.session_timeout_max_ms = from.int32("group.max.session.timeout.ms");
  s.offset_metadata_max_bytes = from.int32("offset.metadata.max.bytes");
  const auto authorizer = brokers.find(authorizer_key);
  s.has_acls = authorizer != brokers.end() && !authorizer->second.empty();
  s.offsets_retention_ms =
      std::max(from.get<std::int64_t>("offsets.retention.minutes") * 60'000, node.offsets_retention_min_ms);
  s.expiry_interval_ms = from.get<std::int64_t>("offsets.retention.check.interval.ms");
  s.transactions.timeout_max_ms = from.int32("transaction.max.timeout.ms");
  s.transactions.id_expiration_ms =
      std::max(from.get<std::int64_t>("transactional.id.expiration.ms"), node.id_expiration_min_ms);
  s.transactions.expiry_interval_ms =
      from.get<std::int64_t>("transaction.remove.expired.transaction.cleanup.interval.ms");
  s.broker_configs = &brokers;
  s.sets_broken_aside = true;
  s.memory_max_bytes = node.memory_max_bytes;
  if (!is_complete) lift_limits(s);
  return s;
}

}  // namespace jackdaw::coordinator
