#include "json/validator.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "json_text.hpp"

namespace jackdaw::schema::json_schema {
namespace {

// Of schemas within schemas for one value, members and references followed: more than 256 levels of a value need,
// unless each goes through several references.
constexpr int validation_depth_max = 1500;
// Schemas and patterns that are held against a part of a value or a name: a tenth of a microsecond each, and more for
// long texts.
// Records need about as many as they have parts; only long lists of alternatives or patterns multiply them.
constexpr std::size_t steps_min = 100'000;
constexpr std::size_t steps_per_byte = 10;
// A value of the record is shown up to here.
constexpr std::size_t shown_value_bytes_max = 60;

std::string shown(const json_value& value) {
  return shortened(write_json_text(value, member_order::as_written), shown_value_bytes_max);
}

bool is_of_type(const json_value& value, value_type type) {
  switch (type) {
    case value_type::null: return value.is_null();
    case value_type::boolean: return value.boolean() != nullptr;
    case value_type::integer: return value.number() != nullptr && decimal_of(value.number()->spelling).is_integer();
    case value_type::number: return value.number() != nullptr;
    case value_type::string: return value.text() != nullptr;
    case value_type::array: return value.array() != nullptr;
    case value_type::object: return value.object() != nullptr;
  }
  return false;
}

// Without its parts.
std::size_t steps_of_value(const json_value& value) noexcept {
  if (value.number() != nullptr) return steps_to_read(value.number()->spelling);
  return value.text() != nullptr ? steps_to_read(*value.text()) : 1;
}

std::string names_of_types(const std::vector<value_type>& types) {
  constexpr std::string_view names[] = {"null", "boolean", "integer", "number", "string", "array", "object"};
  std::string text;
  for (const value_type type : types)
    text.append(text.empty() ? "" : " or ").append(names[static_cast<std::size_t>(type)]);
  return text;
}

}  // namespace

validator::validator(std::size_t value_bytes) noexcept : steps_left_(steps_min + steps_per_byte * value_bytes) {}

bool validator::spend(std::size_t steps) noexcept {
  is_exhausted_ = is_exhausted_ || steps > steps_left_ || depth_ > validation_depth_max;
  if (!is_exhausted_) steps_left_ -= steps;
  return !is_exhausted_;
}

result<void> validator::check(const schema_node& schema, const json_value& value) {
  const bool does_fit = fits(schema, value);
  if (is_exhausted_)
    return fail(
        errc::corrupt,
        fmt::format("the value is too expensive to validate, or is nested deeper than {} levels: simplify its schema",
                    validation_depth_max));
  if (does_fit) return {};
  return fail(errc::corrupt, failure_.empty() ? "the value is not valid against its schema" : failure_);
}

void validator::note_failure(const std::string& reason) {
  std::string path;
  for (const place* at = place_; at != nullptr; at = at->outer) {
    const std::string step = at->name.data() == nullptr ? std::to_string(at->position) : std::string(at->name);
    path.insert(0, '/' + step);
    failed_field_.insert(0, at == place_ ? step : step + '.');
  }
  failure_ = fmt::format("{} {}", path.empty() ? "the value" : "field " + path, reason);
}

bool validator::fits_range(const count_range& range, std::size_t count, std::string_view unit) {
  const auto exact = static_cast<std::int64_t>(count);
  if (range.min && exact < *range.min)
    return refuse([&] { return fmt::format("has {} {}, but the minimum is {}", count, unit, *range.min); });
  if (range.max && exact > *range.max)
    return refuse([&] { return fmt::format("has {} {}, but the maximum is {}", count, unit, *range.max); });
  return true;
}

bool validator::fits(const schema_node& schema, const json_value& value) {
  if (schema.accepts_nothing) return refuse([] { return "is not allowed"; });
  if (!spend(steps_of_value(value))) return false;
  ++depth_;
  const bool does_fit = (schema.reference == nullptr || fits_once(*schema.reference, value)) &&
                        fits_type(schema, value) && (!schema.combined || fits_combinations(*schema.combined, value)) &&
                        fits_unevaluated(schema, value);
  --depth_;
  return does_fit;
}

bool validator::fits_within(const schema_node& schema, const json_value& value, place here) {
  here.outer = std::exchange(place_, &here);
  const bool does_fit = fits(schema, value);
  place_ = here.outer;
  return does_fit;
}

bool validator::fits_once(const schema_node& schema, const json_value& value) {
  if (!schema.is_shared) return fits(schema, value);
  const auto [known, is_new] = answers_.try_emplace({&schema, &value}, true);
  bool& does_fit = known->second;
  if (is_new) {
    does_fit = fits(schema, value);
  } else if (!does_fit) {
    refuse([&] { return fmt::format("is {}, which is not valid against the referenced schema", shown(value)); });
  }
  return does_fit;
}

bool validator::would_fit(const schema_node& schema, const json_value& value) {
  ++trials_;
  const bool does_fit = fits_once(schema, value);
  --trials_;
  return does_fit;
}

bool validator::fits_type(const schema_node& schema, const json_value& value) {
  const auto& types = schema.types;
  if (!types.empty() && std::none_of(types.begin(), types.end(), [&](value_type t) { return is_of_type(value, t); }))
    return refuse([&] { return fmt::format("is {}, not {}", shown(value), names_of_types(types)); });
  if (schema.constant && !is_equal(schema.constant->root(), value))
    return refuse([&] { return fmt::format("is {}, not {}", shown(value), shown(schema.constant->root())); });
  if (schema.permitted && !schema.permitted->contains(value))
    return refuse([&] { return fmt::format("is {}, which is not one of the \"enum\" values", shown(value)); });
  if (value.number() != nullptr) return !schema.numbers || fits_number(*schema.numbers, *value.number());
  if (value.text() != nullptr) return !schema.strings || fits_string(*schema.strings, *value.text());
  if (value.array() != nullptr) return !schema.arrays || fits_array(*schema.arrays, *value.array());
  if (value.object() != nullptr) return !schema.objects || fits_object(*schema.objects, value);
  return true;
}

bool validator::fits_number(const number_rules& rules, const json_number& number) {
  const decimal exact = decimal_of(number.spelling);
  const auto refuse_by = [&](std::string_view rule) {
    return refuse([&] { return fmt::format("is {}, which violates \"{}\"", number.spelling, rule); });
  };
  if (rules.minimum && compare(exact, *rules.minimum) < 0) return refuse_by("minimum");
  if (rules.maximum && compare(exact, *rules.maximum) > 0) return refuse_by("maximum");
  if (rules.exclusive_minimum && compare(exact, *rules.exclusive_minimum) <= 0) return refuse_by("exclusiveMinimum");
  if (rules.exclusive_maximum && compare(exact, *rules.exclusive_maximum) >= 0) return refuse_by("exclusiveMaximum");
  if (rules.multiple_of && !is_multiple(exact, *rules.multiple_of)) return refuse_by("multipleOf");
  return true;
}

bool validator::fits_string(const string_rules& rules, std::string_view text) {
  const auto starts_character = [](char c) { return (static_cast<unsigned char>(c) & 0xc0) != 0x80; };
  if (rules.length.min || rules.length.max) {
    const auto length = static_cast<std::size_t>(std::count_if(text.begin(), text.end(), starts_character));
    if (!fits_range(rules.length, length, "characters")) return false;
  }
  if (!rules.pattern) return true;
  if (rules.pattern->matches(text)) return true;
  return refuse([&] { return fmt::format("doesn't match the pattern \"{}\"", rules.pattern->text()); });
}

bool validator::fits_combinations(const combinations& rules, const json_value& value) {
  const auto fit = [&](const node_ptr schema) { return would_fit(*schema, value); };
  if (!std::all_of(rules.all_of.begin(), rules.all_of.end(), [&](node_ptr schema) { return fits(*schema, value); }))
    return false;
  if (!rules.any_of.empty() && std::none_of(rules.any_of.begin(), rules.any_of.end(), fit))
    return refuse([&] { return fmt::format("is {}, which matches none of the \"anyOf\" schemas", shown(value)); });
  if (!rules.one_of.empty()) {
    const auto count = std::count_if(rules.one_of.begin(), rules.one_of.end(), fit);
    if (count != 1)
      return refuse([&] {
        return fmt::format("is {}, which matches {} of the \"oneOf\" schemas instead of exactly one", shown(value),
                           count);
      });
  }
  if (rules.negated != nullptr && fit(rules.negated)) return refuse([] { return "matches the \"not\" schema"; });
  return fits_condition(rules, value);
}

bool validator::fits_condition(const combinations& rules, const json_value& value) {
  if (rules.condition == nullptr) return true;
  const node_ptr chosen = would_fit(*rules.condition, value) ? rules.consequence : rules.alternative;
  return chosen == nullptr || fits(*chosen, value);
}

}  // namespace jackdaw::schema::json_schema
