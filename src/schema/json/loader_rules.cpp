// The keywords about one type of value.
#include <fmt/format.h>

#include <algorithm>

#include "json/loader.hpp"

namespace jackdaw::schema::json_schema {
namespace {

bool has_any(const keywords& words, std::initializer_list<std::string_view> names) {
  return std::any_of(names.begin(), names.end(), [&](std::string_view name) { return words.has(name); });
}

// Draft-04 says by a boolean beside the limit whether it is exclusive.
void read_limit(keywords& words, bool is_boolean, std::string_view name, std::string_view exclusive_name,
                std::optional<decimal>& limit, std::optional<decimal>& exclusive) {
  limit = words.number(name);
  if (!is_boolean) {
    exclusive = words.number(exclusive_name);
  } else if (words.truth(exclusive_name).value_or(false)) {
    exclusive = std::exchange(limit, std::nullopt);
  }
}

}  // namespace

void loader::load_numbers(schema_node& node, schema_text& text) {
  keywords& words = text.words;
  if (!has_any(words, {"minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf"})) return;
  auto rules = std::make_unique<number_rules>();
  const bool is_boolean = !text.is_since(draft::draft_06);
  read_limit(words, is_boolean, "minimum", "exclusiveMinimum", rules->minimum, rules->exclusive_minimum);
  read_limit(words, is_boolean, "maximum", "exclusiveMaximum", rules->maximum, rules->exclusive_maximum);
  rules->multiple_of = words.number("multipleOf");
  if (rules->multiple_of && compare(*rules->multiple_of, {}) <= 0)
    words.refuse("multipleOf", "greater than 0", *words.value("multipleOf"));
  node.numbers = std::move(rules);
}

void loader::load_strings(schema_node& node, schema_text& text) {
  // Formats are notes for people here; in older drafts they tell that a schema is about strings.
  const bool is_implied_by_format = !text.is_since(draft::draft_2019_09) && text.words.has("format");
  if (!has_any(text.words, {"minLength", "maxLength", "pattern"}) && !is_implied_by_format) return;
  auto rules = std::make_unique<string_rules>();
  rules->length = {text.words.count("minLength"), text.words.count("maxLength")};
  if (const std::string_view* expression = text.words.text("pattern")) rules->pattern = compile(text, *expression);
  node.strings = std::move(rules);
}

void loader::load_arrays(schema_node& node, schema_text& text) {
  keywords& words = text.words;
  const bool is_since_2019 = text.is_since(draft::draft_2019_09);
  if (!has_any(words, {"items", "minItems", "maxItems", "uniqueItems"}) &&
      !(text.is_since(draft::draft_06) && words.has("contains")) &&
      !(is_since_2019 && has_any(words, {"prefixItems", "unevaluatedItems"})) &&
      !(!text.is_since(draft::draft_2020_12) && words.has("additionalItems")))
    return;
  auto rules = std::make_unique<array_rules>();
  rules->size = {words.count("minItems"), words.count("maxItems")};
  rules->is_unique = words.truth("uniqueItems").value_or(false);
  compares_values_ = compares_values_ || rules->is_unique;
  load_items(*rules, text);
  if (text.is_since(draft::draft_06)) rules->contained = child(text, "contains");
  rules->evaluates_contained = rules->contained != nullptr && text.is_since(draft::draft_2020_12);
  if (is_since_2019) {
    rules->unevaluated = child(text, "unevaluatedItems");
    has_unevaluated_ = has_unevaluated_ || rules->unevaluated != nullptr;
    if (rules->contained != nullptr)
      rules->contained_count = {words.count("minContains").value_or(1), words.count("maxContains")};
  }
  node.arrays = std::move(rules);
}

void loader::load_items(array_rules& rules, schema_text& text) {
  const json_value* items = text.words.value("items");
  if (text.is_since(draft::draft_2020_12)) {
    rules.first_items = children(text, "prefixItems");
    rules.has_positions = true;
    const bool* truth = items == nullptr ? nullptr : items->boolean();
    // An `items` that allows none is about how many there are, as after positions.
    (rules.first_items.empty() && truth == nullptr ? rules.every_item : rules.further_items) = child(text, "items");
    return;
  }
  if (items != nullptr && items->array() != nullptr) {
    rules.first_items = children(text, "items");
    rules.has_positions = true;
  } else {
    rules.every_item = child(text, "items");
  }
  const node_ptr further = child(text, "additionalItems");
  // One schema for all items leaves no further ones.
  if (rules.every_item == nullptr) rules.further_items = further;
}

void loader::load_objects(schema_node& node, schema_text& text) {
  keywords& words = text.words;
  const bool is_since_2019 = text.is_since(draft::draft_2019_09);
  const auto lists = [&](std::string_view name) {  // newer drafts see nothing in an empty one
    const json_value* value = words.value(name);
    return value != nullptr && !(is_since_2019 && value->object() != nullptr && value->object()->members().empty());
  };
  if (!lists("properties") && !lists("patternProperties") &&
      !has_any(words, {"required", "minProperties", "maxProperties", "additionalProperties"}) &&
      !(text.is_since(draft::draft_06) && words.has("propertyNames")) &&
      !(is_since_2019 ? has_any(words, {"dependentRequired", "dependentSchemas", "unevaluatedProperties"})
                      : words.has("dependencies")))
    return;
  auto rules = std::make_unique<object_rules>();
  rules->size = {words.count("minProperties"), words.count("maxProperties")};
  load_properties(*rules, text);
  load_patterns(*rules, text);
  rules->additional = child(text, "additionalProperties");
  if (text.is_since(draft::draft_06)) rules->names = child(text, "propertyNames");
  if (is_since_2019) {
    load_dependencies(*rules, text, "dependentRequired");
    load_dependencies(*rules, text, "dependentSchemas");
    rules->unevaluated = child(text, "unevaluatedProperties");
    has_unevaluated_ = has_unevaluated_ || rules->unevaluated != nullptr;
  } else {
    load_dependencies(*rules, text, "dependencies");
  }
  node.objects = std::move(rules);
}

void loader::load_properties(object_rules& rules, schema_text& text) {
  if (const json_object* properties = text.words.object("properties"))
    for (const json_member& member : properties->members())
      rules.properties.push_back({std::string(member.name), child(text, member.name, member.value), false});
  const json_array* required = text.words.list("required");
  // Names are looked up by views of their strings, which move while the list grows.
  rules.properties.reserve(rules.properties.size() + (required == nullptr ? 0 : required->size()));
  for (std::size_t i = 0; i < rules.properties.size(); ++i) rules.by_name.emplace(rules.properties[i].name, i);
  if (required == nullptr) return;
  for (const json_value& name : *required) {
    if (name.text() == nullptr) return text.words.refuse("required", "an array of strings", name);
    auto known = rules.by_name.find(*name.text());
    if (known == rules.by_name.end()) {
      const property& added = rules.properties.emplace_back(property{std::string(*name.text()), nullptr, false});
      known = rules.by_name.emplace(added.name, rules.properties.size() - 1).first;
    }
    property& named = rules.properties[known->second];
    if (!std::exchange(named.is_required, true)) rules.required.push_back(known->second);
  }
}

void loader::load_patterns(object_rules& rules, schema_text& text) {
  const json_object* patterns = text.words.object("patternProperties");
  if (patterns == nullptr) return;
  for (const json_member& member : patterns->members())
    rules.patterns.push_back({compile(text, member.name), child(text, member.name, member.value)});
}

void loader::load_dependencies(object_rules& rules, schema_text& text, std::string_view keyword) {
  const json_object* dependencies = text.words.object(keyword);
  if (dependencies == nullptr) return;
  for (const json_member& member : dependencies->members()) {
    const json_array* names = member.value.array();
    if (names == nullptr || keyword == "dependentSchemas") {
      rules.schemas_by.emplace(std::string(member.name), child(text, member.name, member.value));
      continue;
    }
    auto& needed = rules.required_by[std::string(member.name)];
    for (const json_value& name : *names) {
      if (name.text() == nullptr) return text.words.refuse(keyword, "arrays of strings", name);
      needed.emplace(*name.text());
    }
  }
}

}  // namespace jackdaw::schema::json_schema
