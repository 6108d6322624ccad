// Arrays and objects.
#include <fmt/format.h>

#include <algorithm>

#include "json/validator.hpp"

namespace jackdaw::schema::json_schema {
namespace {

node_ptr schema_of_item(const array_rules& rules, std::size_t position) noexcept {
  if (position < rules.first_items.size()) return rules.first_items[position];
  return rules.has_positions && rules.further_items != nullptr ? rules.further_items : rules.every_item;
}

bool has_repetition(const json_array& items) {
  std::vector<const json_value*> sorted;
  for (const json_value& item : items) sorted.push_back(&item);
  std::sort(sorted.begin(), sorted.end(), [](const auto* a, const auto* b) { return a->fingerprint < b->fingerprint; });
  const auto is_same = [](const json_value* a, const json_value* b) { return is_equal(*a, *b); };
  return std::adjacent_find(sorted.begin(), sorted.end(), is_same) != sorted.end();
}

}  // namespace

bool validator::fits_array(const array_rules& rules, const json_array& items) {
  if (!fits_range(rules.size, items.size(), "items")) return false;
  if (rules.is_unique && !spend(items.size())) return false;
  if (rules.is_unique && has_repetition(items)) return refuse([] { return "has duplicate items"; });
  for (std::size_t i = 0; i < items.size(); ++i) {
    const node_ptr schema = schema_of_item(rules, i);
    if (schema == nullptr ? !spend(1) : !fits_within(*schema, items[i], {{}, i})) return false;
  }
  return fits_contained(rules, items);
}

bool validator::fits_contained(const array_rules& rules, const json_array& items) {
  if (rules.contained == nullptr) return true;
  const auto count = std::count_if(items.begin(), items.end(),
                                   [&](const json_value& item) { return would_fit(*rules.contained, item); });
  const count_range needed{rules.contained_count.min.value_or(1), rules.contained_count.max};
  return fits_range(needed, static_cast<std::size_t>(count), "items that match the \"contains\" schema");
}

bool validator::fits_object(const object_rules& rules, const json_value& value) {
  const json_object& object = *value.object();
  return fits_range(rules.size, object.members().size(), "members") && fits_required(rules, object) &&
         std::all_of(object.members().begin(), object.members().end(),
                     [&](const json_member& member) { return fits_member(rules, member); }) &&
         fits_dependencies(rules, value);
}

bool validator::fits_required(const object_rules& rules, const json_object& object) {
  for (const std::size_t position : rules.required) {
    const std::string& name = rules.properties[position].name;
    if (object.find(name) != nullptr) continue;
    return refuse([&] {
      failed_field_ = place_ == nullptr ? name : '.' + name;  // note_failure prepends the object's path.
      return fmt::format("is missing the required property \"{}\"", name);
    });
  }
  return true;
}

bool validator::fits_member(const object_rules& rules, const json_member& member) {
  if (rules.names != nullptr) {
    // Answers are kept by the address of a value, and the name's may be another's next time.
    validator other(0);
    other.steps_left_ = steps_left_;
    const json_value name = json_text_value(member.name);
    const bool does_fit = other.would_fit(*rules.names, name);
    steps_left_ = other.steps_left_;
    is_exhausted_ = is_exhausted_ || other.is_exhausted_;
    if (!does_fit) return refuse([&] { return fmt::format("has the invalid property name \"{}\"", member.name); });
  }
  const property* known = rules.find(member.name);
  bool is_named = known != nullptr && known->schema != nullptr;
  if (is_named && !fits_within(*known->schema, member.value, {member.name})) return false;
  if (!spend(rules.patterns.size() * steps_to_read(member.name))) return false;
  for (const pattern_property& similar : rules.patterns) {
    if (!similar.pattern->matches(member.name)) continue;
    is_named = true;
    // Whether the schema of a pattern that can't be checked is meant for the member is unknown.
    if (similar.pattern->is_checked() && !fits_within(*similar.schema, member.value, {member.name})) return false;
  }
  if (is_named) return true;
  return rules.additional == nullptr ? spend(1) : fits_within(*rules.additional, member.value, {member.name});
}

bool validator::fits_dependencies(const object_rules& rules, const json_value& value) {
  if (rules.required_by.empty() && rules.schemas_by.empty()) return true;
  const json_object& object = *value.object();
  for (const json_member& member : object.members()) {
    if (const auto names = rules.required_by.find(member.name); names != rules.required_by.end())
      for (const std::string& name : names->second)
        if (object.find(name) == nullptr)
          return refuse([&] {
            return fmt::format("has \"{}\", but is missing the dependent property \"{}\"", member.name, name);
          });
    const auto schema = rules.schemas_by.find(member.name);
    if (schema != rules.schemas_by.end() && !fits(*schema->second, value)) return false;
  }
  return true;
}

}  // namespace jackdaw::schema::json_schema
