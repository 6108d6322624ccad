// Inspects JSON text in one pass, without building a tree or converting numbers.
#pragma once

#include <optional>
#include <string_view>

namespace jackdaw::admin {

// Checks the structure, but not the escapes or the exact spelling of numbers.
bool is_json_text(std::string_view text);
// Deeper values are skipped without being checked or searched.
inline constexpr int json_depth_max = 64;
// Like is_json_text, but also false if the text exceeds that depth.
bool is_shallow_json(std::string_view text);

struct field_condition {
  // Member names and array indexes, separated by dots. Without an index, any element of an array can match.
  std::string_view path;
  // The content of a string, or the spelling of a number, true, false or null. Nothing: the field only has to exist.
  std::optional<std::string_view> value{};
  // Avro wraps a union's value in an object, as in {"string": "a"}. The path can omit that level.
  bool unwraps_unions = false;
};
bool has_json_field(std::string_view json, const field_condition& condition);

}  // namespace jackdaw::admin
