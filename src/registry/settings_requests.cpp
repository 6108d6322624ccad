#include "settings_requests.hpp"

#include <algorithm>
#include <boost/json/object.hpp>

#include "contracts.hpp"
#include "json_fields.hpp"
#include "policies.hpp"
#include "scopes.hpp"

namespace jackdaw::registry {

boost::json::object json_of_settings(const metadata::registry_settings& s, const std::optional<std::string>& policy,
                                     std::string_view level_name) {
  boost::json::object o;
  if (s.alias) o["alias"] = *s.alias;
  if (s.normalize) o["normalize"] = *s.normalize;
  if (s.validate_fields) o["validateFields"] = *s.validate_fields;
  if (s.compatibility_level) o[level_name] = *s.compatibility_level;
  if (policy) o["compatibilityPolicy"] = *policy;
  if (s.compatibility_group) o["compatibilityGroup"] = *s.compatibility_group;
  if (s.default_metadata) o["defaultMetadata"] = json_of(*s.default_metadata);
  if (s.override_metadata) o["overrideMetadata"] = json_of(*s.override_metadata);
  if (s.default_rule_set) o["defaultRuleSet"] = json_of(*s.default_rule_set);
  if (s.override_rule_set) o["overrideRuleSet"] = json_of(*s.override_rule_set);
  return o;
}

namespace {

// The level has two names: one in what users send, which comes back to them, and one in what they ask for.
constexpr std::string_view sent_level = "compatibility";
constexpr std::string_view shown_level = "compatibilityLevel";

constexpr std::string_view supported_settings[] = {
    sent_level,       shown_level,       "compatibilityPolicy", "compatibilityGroup", "alias",          "normalize",
    "validateFields", "defaultMetadata", "overrideMetadata",    "defaultRuleSet",     "overrideRuleSet"};

rest_decision show_effective(const inquiry& q, const subject_name& scope) {
  auto settings = settings_in_scope(q.table, scope);
  if (!settings.compatibility_level) settings.compatibility_level = q.options.default_level;
  return answer_json(json_of_settings(settings, policy_name_in_scope(q.table, scope), shown_level));
}

// Clients require a level in the response, so it is the effective one.
rest_decision show_own(const inquiry& q, const subject_name& scope) {
  const auto* own = q.table.find_settings(scope.full());
  auto settings = own != nullptr ? *own : metadata::registry_settings();
  settings.compatibility_level = settings_in_scope(q.table, scope).compatibility_level;
  if (!settings.compatibility_level) settings.compatibility_level = q.options.default_level;
  return answer_json(json_of_settings(settings, own_policy(q.table, scope.full()), shown_level));
}

// Clients send settings that they don't use as null, or with the value that describes this registry anyway.
bool asks_for_nothing(std::string_view name, const boost::json::value& value) {
  if (name == "validateNewSchemas" || name == "validateRules") return value.is_null() || value == true;
  return value.is_null() || (name == "aliasForDeks" && value == "");
}

refusable<void> check_supported(const boost::json::object& sent) {
  std::string names;
  for (const auto& member : sent) {
    const std::string_view name = member.key();
    if (std::ranges::count(supported_settings, name) > 0 || asks_for_nothing(name, member.value())) continue;
    names += (names.empty() ? "'" : ", '") + std::string(name) + (member.value() == false ? "' = false" : "'");
  }
  if (names.empty()) return {};
  return unsupported("the setting " + names, "omit it");
}

// A field that isn't sent stays as it is, one that is null goes.
template <class Value, class Read>
refusable<void> update(const boost::json::object& sent, std::string_view name, std::optional<Value>& value,
                       const Read& read) {
  if (!sent.contains(name)) return {};
  auto now = read(sent, name);
  if (!now) return now.error();
  value = std::move(*now);
  return {};
}

refusable<std::optional<std::string>> level_field(const boost::json::object& o, std::string_view name) {
  auto text = text_field(o, name);
  if (!text || !*text) return text;
  *text = upper_case(**text);
  if (!schema::compatibility_named(**text)) return invalid_level();
  return text;
}

refusable<std::optional<std::string>> policy_field(const boost::json::object& o, std::string_view name) {
  const auto text = text_field(o, name);
  if (!text || !*text) return text;
  std::string policy = upper_case(**text);
  if (policy != "STRICT" && policy != "LENIENT") return invalid_policy(**text);
  return std::optional(std::move(policy));
}

refusable<metadata::registry_settings> updated(metadata::registry_settings s, const boost::json::object& sent) {
  const auto metadata_field = [](const auto& o, std::string_view name) { return read_metadata(field(o, name)); };
  const auto rule_set_field = [](const auto& o, std::string_view name) { return read_rule_set(field(o, name)); };
  // Python's client can send the level by either name.
  const auto level_name = !field(sent, sent_level) && field(sent, shown_level) ? shown_level : sent_level;
  const refusable<void> fields[] = {update(sent, level_name, s.compatibility_level, level_field),
                                    update(sent, "compatibilityGroup", s.compatibility_group, text_field),
                                    update(sent, "alias", s.alias, text_field),
                                    update(sent, "normalize", s.normalize, bool_field),
                                    update(sent, "validateFields", s.validate_fields, bool_field),
                                    update(sent, "defaultMetadata", s.default_metadata, metadata_field),
                                    update(sent, "overrideMetadata", s.override_metadata, metadata_field),
                                    update(sent, "defaultRuleSet", s.default_rule_set, rule_set_field),
                                    update(sent, "overrideRuleSet", s.override_rule_set, rule_set_field)};
  for (const auto& read : fields) {
    if (!read) return read.error();
  }
  if (s.alias && s.alias->empty()) s.alias.reset();
  return s;
}

bool is_for_everybody(const subject_name& scope) noexcept {
  return scope.full().empty() || scope.full() == global_context_scope;
}

bool holds_a_policy(const subject_name& scope) { return without_policy_prefix(scope.full()) != scope.full(); }

}  // namespace

refusable<rest_decision> get_settings(const inquiry& q) {
  const subject_name scope = q.scope();
  if (holds_a_policy(scope)) return invalid_subject(scope.full());
  if (q.is_set("defaultToGlobal")) return show_effective(q, scope);
  if (q.table.find_settings(scope.full()) != nullptr) return show_own(q, scope);
  if (!is_for_everybody(scope)) return level_not_configured(scope.full());
  return show_effective(q, scope);
}

refusable<rest_decision> put_settings(const inquiry& q) {
  const subject_name scope = q.scope();
  const std::string name = scope.full();
  if (!name.empty() && !is_for_everybody(scope) && !is_valid_subject(name)) return invalid_subject(name);
  if (q.call.body.find_first_not_of(" \t\r\n") == std::string::npos) return empty_body(R"({"compatibility": "FULL"})");
  const auto sent = read_object(q.call.body);
  if (!sent) return sent.error();
  if (const auto supported = check_supported(*sent); !supported) return supported.error();
  auto policy = own_policy(q.table, name);
  if (const auto read = update(*sent, "compatibilityPolicy", policy, policy_field); !read) return read.error();
  const auto* old = q.table.find_settings(name);
  auto settings = updated(old ? *old : metadata::registry_settings(), *sent);
  if (!settings) return settings.error();
  if (const auto writable = check_writable(q.table, scope); !writable && !q.is_mirroring()) return writable.error();
  rest_decision decision = answer_json(json_of_settings(*settings, policy, sent_level));
  if (policy || *settings != metadata::registry_settings()) {
    decision.changes.push_back({metadata::registry_settings_stored{name, std::move(*settings)}});
  } else if (old) {
    decision.changes.push_back({metadata::registry_settings_stored{name, std::nullopt}});
  }
  store_policy(q.table, name, policy, decision.changes);
  return decision;
}

refusable<rest_decision> delete_settings(const inquiry& q) {
  const subject_name scope = q.scope();
  if (holds_a_policy(scope)) return invalid_subject(scope.full());
  const auto* old = q.table.find_settings(scope.full());
  if (!old && !is_for_everybody(scope)) return subject_not_found(scope.full());
  if (const auto writable = check_writable(q.table, scope); !writable) return writable.error();
  rest_decision decision = show_own(q, scope);
  if (old) decision.changes.push_back({metadata::registry_settings_stored{scope.full(), std::nullopt}});
  store_policy(q.table, scope.full(), std::nullopt, decision.changes);
  return decision;
}

}  // namespace jackdaw::registry
