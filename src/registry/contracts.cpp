#include "contracts.hpp"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <set>

#include "json_fields.hpp"

namespace jackdaw::registry {
namespace {

std::vector<std::string> sorted_once(std::vector<std::string> texts) {
  std::sort(texts.begin(), texts.end());
  texts.erase(std::unique(texts.begin(), texts.end()), texts.end());
  return texts;
}

boost::json::array array_of(const std::vector<std::string>& texts) {
  boost::json::array list;
  for (const auto& text : texts) list.emplace_back(text);
  return list;
}

boost::json::object object_of(const std::map<std::string, std::string>& pairs) {
  boost::json::object object;
  for (const auto& [name, value] : pairs) object[name] = value;
  return object;
}

refusable<std::map<std::string, std::string>> read_pairs(const boost::json::object& o, std::string_view name) {
  std::map<std::string, std::string> pairs;
  const auto* value = field(o, name);
  if (!value) return pairs;
  if (!value->is_object())
    return malformed("The field '" + std::string(name) + "' must be an object with string values.");
  for (const auto& pair : value->get_object()) {
    auto text = text_field(value->get_object(), pair.key());
    if (!text) return text.error();
    if (*text) pairs[pair.key()] = std::move(**text);
  }
  return pairs;
}

refusable<std::map<std::string, std::vector<std::string>>> read_tags(const boost::json::object& o) {
  std::map<std::string, std::vector<std::string>> tags;
  const auto* value = field(o, "tags");
  if (!value) return tags;
  if (!value->is_object()) return malformed("The field 'tags' must be an object with array values.");
  for (const auto& pair : value->get_object()) {
    auto texts = texts_field(value->get_object(), pair.key());
    if (!texts) return texts.error();
    tags[pair.key()] = sorted_once(std::move(*texts));
  }
  return tags;
}

// ---- rules

constexpr std::size_t rule_name_size_max = 256;

bool is_letter(char c) noexcept { return (c | 32) >= 'a' && (c | 32) <= 'z'; }
bool is_in_name(char c) noexcept { return is_letter(c) || (c >= '0' && c <= '9') || c == '_' || c == '-'; }

// Empty if the name is one.
std::string why_no_name(const std::optional<std::string>& name) {
  if (!name) return "Missing rule name";
  if (name->empty()) return "Empty rule name";
  if (name->size() > rule_name_size_max) return "Rule name too long";
  if (!is_letter(name->front()) && name->front() != '_') return "Illegal initial character in rule name: " + *name;
  if (!std::all_of(name->begin(), name->end(), is_in_name)) return "Illegal character in rule name: " + *name;
  return {};
}

bool is_migration_mode(std::string_view mode) noexcept {
  return mode == "UPGRADE" || mode == "DOWNGRADE" || mode == "UPDOWN";
}
bool is_data_mode(std::string_view mode) noexcept { return mode == "WRITE" || mode == "READ" || mode == "WRITEREAD"; }

std::string why_no_rule(const metadata::schema_rule& rule) {
  if (rule.type.empty()) return "Missing rule type";
  const bool has_two_ways = rule.mode == "WRITEREAD" || rule.mode == "UPDOWN";
  const bool has_two_actions =
      rule.on_success.find(',') != std::string::npos || rule.on_failure.find(',') != std::string::npos;
  if (has_two_actions && !has_two_ways) return "Multiple actions only valid with WRITEREAD and UPDOWN";
  return {};
}

refusable<metadata::schema_rule> read_rule(const boost::json::value& from) {
  if (!from.is_object()) return malformed("A rule must be an object.");
  const auto& o = from.get_object();
  const auto name = text_field(o, "name");
  if (!name) return name.error();
  if (std::string why = why_no_name(*name); !why.empty()) return invalid_rule_set(std::move(why));
  metadata::schema_rule rule;
  const std::pair<std::string_view, std::string*> texts[] = {{"name", &rule.name},
                                                             {"doc", &rule.doc},
                                                             {"kind", &rule.kind},
                                                             {"mode", &rule.mode},
                                                             {"type", &rule.type},
                                                             {"expr", &rule.expr},
                                                             {"onSuccess", &rule.on_success},
                                                             {"onFailure", &rule.on_failure}};
  for (const auto& [its_name, into] : texts) {
    auto text = text_field(o, its_name);
    if (!text) return text.error();
    if (*text) *into = std::move(**text);
  }
  auto tags = texts_field(o, "tags");
  if (!tags) return tags.error();
  rule.tags = sorted_once(std::move(*tags));
  auto params = read_pairs(o, "params");
  if (!params) return params.error();
  rule.params = std::move(*params);
  const auto is_disabled = bool_field(o, "disabled");
  if (!is_disabled) return is_disabled.error();
  rule.is_disabled = is_disabled->value_or(false);
  if (std::string why = why_no_rule(rule); !why.empty()) return invalid_rule_set(std::move(why));
  return rule;
}

refusable<std::vector<metadata::schema_rule>> read_rules(const boost::json::object& o, std::string_view name) {
  std::vector<metadata::schema_rule> rules;
  const auto* value = field(o, name);
  if (!value) return rules;
  if (!value->is_array()) return malformed("The field '" + std::string(name) + "' must be an array of rules.");
  for (const auto& item : value->get_array()) {
    auto rule = read_rule(item);
    if (!rule) return rule.error();
    rules.push_back(std::move(*rule));
  }
  return rules;
}

// Of all lists together.
std::string why_no_rule_set(const metadata::schema_rule_set& r) {
  std::vector<std::string> names;
  for (const auto* rules : {&r.migration_rules, &r.domain_rules, &r.encoding_rules}) {
    for (const auto& rule : *rules) names.push_back(rule.name);
  }
  std::sort(names.begin(), names.end());
  const auto twice = std::adjacent_find(names.begin(), names.end());
  if (twice != names.end()) return "Found rule with duplicate name '" + *twice + "'";
  const auto has_migration_mode = [](const auto& rule) { return rule.mode.empty() || is_migration_mode(rule.mode); };
  const auto has_data_mode = [](const auto& rule) { return rule.mode.empty() || is_data_mode(rule.mode); };
  if (!std::all_of(r.migration_rules.begin(), r.migration_rules.end(), has_migration_mode))
    return "Migration rules can only be UPGRADE, DOWNGRADE, UPDOWN";
  if (!std::all_of(r.domain_rules.begin(), r.domain_rules.end(), has_data_mode))
    return "Domain rules can only be WRITE, READ, WRITEREAD";
  if (!std::all_of(r.encoding_rules.begin(), r.encoding_rules.end(), has_data_mode))
    return "Encoding rules can only be WRITE, READ, WRITEREAD";
  return {};
}

boost::json::array json_of_rules(const std::vector<metadata::schema_rule>& rules) {
  boost::json::array list;
  for (const auto& rule : rules) {
    boost::json::object o;
    o["name"] = rule.name;
    const std::pair<std::string_view, const std::string*> texts[] = {
        {"doc", &rule.doc}, {"kind", &rule.kind}, {"mode", &rule.mode}, {"type", &rule.type}};
    for (const auto& [name, text] : texts) {
      if (!text->empty()) o[name] = *text;
    }
    if (!rule.tags.empty()) o["tags"] = array_of(rule.tags);
    if (!rule.params.empty()) o["params"] = object_of(rule.params);
    if (!rule.expr.empty()) o["expr"] = rule.expr;
    if (!rule.on_success.empty()) o["onSuccess"] = rule.on_success;
    if (!rule.on_failure.empty()) o["onFailure"] = rule.on_failure;
    o["disabled"] = rule.is_disabled;
    list.emplace_back(std::move(o));
  }
  return list;
}

// The first list's rules that the second doesn't name, then the second's.
std::vector<metadata::schema_rule> merged_rules(std::vector<metadata::schema_rule> under,
                                                const std::vector<metadata::schema_rule>& over) {
  std::set<std::string_view> named;
  for (const auto& rule : over) named.insert(rule.name);
  std::erase_if(under, [&](const auto& rule) { return named.contains(rule.name); });
  under.insert(under.end(), over.begin(), over.end());
  return under;
}

}  // namespace

refusable<std::optional<metadata::schema_metadata>> read_metadata(const boost::json::value* from) {
  if (!from) return std::optional<metadata::schema_metadata>();
  if (!from->is_object()) return malformed("Metadata must be an object.");
  const auto& o = from->get_object();
  auto tags = read_tags(o);
  if (!tags) return tags.error();
  auto properties = read_pairs(o, "properties");
  if (!properties) return properties.error();
  auto sensitive = texts_field(o, "sensitive");
  if (!sensitive) return sensitive.error();
  return std::optional(
      metadata::schema_metadata{std::move(*tags), std::move(*properties), sorted_once(std::move(*sensitive))});
}

refusable<std::optional<metadata::schema_rule_set>> read_rule_set(const boost::json::value* from) {
  if (!from) return std::optional<metadata::schema_rule_set>();
  if (!from->is_object()) return malformed("A rule set must be an object.");
  if (const auto* where = field(from->get_object(), "enableAt"); where && *where != "ALL")
    return unsupported("a rule set's 'enableAt' other than ALL", "omit the field, or set 'disabled' in each rule");
  metadata::schema_rule_set rule_set;
  const std::pair<std::string_view, std::vector<metadata::schema_rule>*> lists[] = {
      {"migrationRules", &rule_set.migration_rules},
      {"domainRules", &rule_set.domain_rules},
      {"encodingRules", &rule_set.encoding_rules}};
  for (const auto& [name, into] : lists) {
    auto rules = read_rules(from->get_object(), name);
    if (!rules) return rules.error();
    *into = std::move(*rules);
  }
  if (std::string why = why_no_rule_set(rule_set); !why.empty()) return invalid_rule_set(std::move(why));
  return std::optional(std::move(rule_set));
}

boost::json::value json_of(const metadata::schema_metadata& m) {
  boost::json::object o;
  if (!m.tags.empty()) {
    boost::json::object tags;
    for (const auto& [path, texts] : m.tags) tags[path] = array_of(texts);
    o["tags"] = std::move(tags);
  }
  if (!m.properties.empty()) o["properties"] = object_of(m.properties);
  if (!m.sensitive.empty()) o["sensitive"] = array_of(m.sensitive);
  return o;
}

boost::json::value json_of(const metadata::schema_rule_set& r) {
  boost::json::object o;
  if (!r.migration_rules.empty()) o["migrationRules"] = json_of_rules(r.migration_rules);
  if (!r.domain_rules.empty()) o["domainRules"] = json_of_rules(r.domain_rules);
  if (!r.encoding_rules.empty()) o["encodingRules"] = json_of_rules(r.encoding_rules);
  return o;
}

std::optional<metadata::schema_metadata> merged(const std::optional<metadata::schema_metadata>& under,
                                                const std::optional<metadata::schema_metadata>& over) {
  if (!under || !over) return over ? over : under;
  metadata::schema_metadata both = *over;
  both.tags.insert(under->tags.begin(), under->tags.end());
  both.properties.insert(under->properties.begin(), under->properties.end());
  both.sensitive.insert(both.sensitive.end(), under->sensitive.begin(), under->sensitive.end());
  both.sensitive = sorted_once(std::move(both.sensitive));
  return both;
}

std::optional<metadata::schema_rule_set> merged(const std::optional<metadata::schema_rule_set>& under,
                                                const std::optional<metadata::schema_rule_set>& over) {
  if (!under || !over) return over ? over : under;
  return metadata::schema_rule_set{merged_rules(under->migration_rules, over->migration_rules),
                                   merged_rules(under->domain_rules, over->domain_rules),
                                   merged_rules(under->encoding_rules, over->encoding_rules)};
}

std::string_view property_of(const std::optional<metadata::schema_metadata>& m, std::string_view name) {
  if (!m) return {};
  const auto found = m->properties.find(std::string(name));
  return found != m->properties.end() ? std::string_view(found->second) : std::string_view();
}

}  // namespace jackdaw::registry
