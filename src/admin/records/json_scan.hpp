// Inspects JSON text in one pass, without building a tree or converting numbers.
#pragma once

#include <optional>
#include <string_view>

namespace jackdaw::admin {

bool is_json_text(std::string_view text, std::size_t depth_max = 256);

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
