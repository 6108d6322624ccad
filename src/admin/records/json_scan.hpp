// Inspects JSON text in one pass, without building a tree or converting numbers. Boost.JSON validates it.
// docs/development/libraries.md explains why it does not also find the fields.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace jackdaw::admin {

bool is_json_text(std::string_view text, std::size_t depth_max = 256);

struct json_extent {
  std::size_t size = 0;  // up to the end of the value, or up to the error
  bool is_valid = false;
};
// Nothing if the value might continue after `text`, which requires `is_last` to be false. Accepts invalid UTF-8.
std::optional<json_extent> first_json_value(std::string_view text, bool is_last, std::size_t depth_max);

// These require valid JSON, and keep the spelling of numbers and strings.
std::string minified_json(std::string_view json);
// Visits the members of an object, or the elements of an array with empty names.
void for_each_json_child(std::string_view json, const std::function<void(const std::string&, std::string_view)>& visit);

struct json_path {
  // Member names and array indexes, separated by dots. Without an index, any element of an array can match.
  std::string_view text;
  // Avro wraps a union's value in an object, as in {"string": "a"}. The path can omit that level.
  bool unwraps_unions = false;
  // A Protobuf field has a schema name and a JSON name, such as order_id and orderId. The path can use either.
  bool has_protobuf_names = false;
};

enum class token_kind { string, literal, null, object, array };

// A value in JSON text, or a plain string. A literal is a number, true or false.
struct value_token {
  token_kind kind = token_kind::string;
  std::string_view text{};  // of a string: without its quotes
  bool has_escapes = false;

  // Moves at least `bytes` of the text, or all of it, to the end of `out`. Resolves escapes, and never splits a UTF-8
  // character. A caller can therefore process a large value without a copy of it.
  void take_text(std::size_t bytes, std::string& out);
};

// Whether `test` accepts a value at `path`. For an array, `test` receives the array and each of its elements.
bool any_json_value(std::string_view json, const json_path& path, const std::function<bool(value_token)>& test);
// `value` is the content of a string, or the spelling of a number, true, false or null. Nothing: any value.
bool has_json_field(std::string_view json, const json_path& path, std::optional<std::string_view> value);
// The content of a string, the JSON text of another value, or a JSON array if the path matches several values.
// Nothing if the field is missing or null. Stops shortly after `bytes_max`.
std::optional<std::string> json_field_text(std::string_view json, const json_path& path, std::size_t bytes_max);

}  // namespace jackdaw::admin
