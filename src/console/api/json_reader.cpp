#include "json_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <cmath>

#include "errors.hpp"

namespace jackdaw::console {
namespace {

using json_value = boost::json::value;

// The value that is being read.
struct json_slot {
  const json_type& type;
  void* target;
  std::string path;
  std::optional<integer_range> bounds = {};
};

void read_slot(const json_value& value, const json_slot& slot);

std::string expected_value(const json_slot& slot) {
  switch (slot.type.kind) {
    case json_kind::boolean: return "true or false";
    case json_kind::number: return "a number";
    case json_kind::string: return slot.type.name.empty() ? "a string" : std::string(slot.type.name);
    case json_kind::array: return "an array";
    case json_kind::integer: {
      const auto bounds = slot.bounds.value_or(slot.type.bounds);
      return fmt::format("an integer from {} to {}", bounds.min, bounds.max);
    }
    case json_kind::enumeration: {
      std::vector<std::string_view> names;
      for (const auto& choice : slot.type.choices) names.push_back(choice.first);
      return fmt::format("one of {}", fmt::join(names, ", "));
    }
    default: return "an object";
  }
}

[[noreturn]] void reject_slot(const json_value& value, const json_slot& slot) {
  // Only strings and containers can hold passwords, so their values are never repeated.
  const bool is_shown = slot.type.is_scalar() && slot.type.kind != json_kind::string && value.is_primitive();
  std::string shown;
  if (is_shown) shown = " " + (value.is_string() ? quoted_input(value.get_string()) : serialize(value));
  throw api_error(400, fmt::format("Invalid value{} for {}: expected {}", shown,
                                   slot.path.empty() ? "the request body" : slot.path, expected_value(slot)));
}

void check_slot_size(std::size_t size, const json_slot& slot) {
  const bool is_string = slot.type.kind == json_kind::string;
  const auto bounds = slot.bounds.value_or(is_string ? integer_range{0, default_string_bytes_max} : integer_range{});
  if (std::cmp_greater_equal(size, bounds.min) && std::cmp_less_equal(size, bounds.max)) return;
  throw api_error(400, fmt::format("Invalid size {} for {}: expected {} to {} {}", size, slot.path, bounds.min,
                                   bounds.max, is_string ? "bytes" : "elements"));
}

// Returns std::monostate if the value is invalid.
json_scalar checked_scalar(const json_value& value, const json_slot& slot) {
  const auto kind = slot.type.kind;
  if (kind == json_kind::boolean && value.is_bool()) return value.get_bool();
  if (kind == json_kind::number && value.is_number() && std::isfinite(value.to_number<double>()))
    return value.to_number<double>();
  if (kind == json_kind::integer && value.is_int64()) {
    const auto bounds = slot.bounds.value_or(slot.type.bounds);
    if (value.get_int64() >= bounds.min && value.get_int64() <= bounds.max) return value.get_int64();
  }
  if (!value.is_string()) return {};
  const std::string_view text = value.get_string();
  for (const auto& [name, number] : slot.type.choices)
    if (name == text) return number;
  if (kind != json_kind::string) return {};
  check_slot_size(text.size(), slot);
  return std::string(text);
}

std::string expected_fields(const json_type& type) {
  std::vector<std::string_view> names;
  for (const auto& known : type.fields) names.push_back(known.name);
  return names.empty() ? "none" : fmt::format("one of {}", fmt::join(names, ", "));
}

void read_slot_fields(const boost::json::object& object, const json_slot& slot, std::string_view noun) {
  const auto prefix = slot.path.empty() ? "" : slot.path + ".";
  for (const auto& member : object) {
    const auto path = prefix + std::string(member.key());
    const auto* known = slot.type.find(member.key());
    if (known == nullptr) {
      // A list's paging parameters are not part of this type, so its parameters cannot be listed here.
      const auto fix = noun == "field" ? "expected " + expected_fields(slot.type) : "see /api/v1/openapi.json";
      throw api_error(400, fmt::format("Unknown {} {}: {}", noun, quoted_input(path), fix));
    }
    if (void* target = known->locate(slot.target))
      read_slot(member.value(), {*known->type, target, path, known->bounds});
  }
  for (const auto& known : slot.type.fields) {
    if (known.is_required && !object.contains(known.name))
      throw api_error(400, fmt::format("Missing required {}: {}{}", noun, prefix, known.name));
  }
}

void read_slot(const json_value& value, const json_slot& slot) {
  const auto& type = slot.type;
  if (type.kind == json_kind::nullable) {
    if (!value.is_null()) read_slot(value, {*type.element, type.add(slot.target, {}), slot.path, slot.bounds});
  } else if (type.kind == json_kind::array && value.is_array()) {
    check_slot_size(value.get_array().size(), slot);
    std::size_t index = 0;
    for (const auto& item : value.get_array())
      read_slot(item, {*type.element, type.add(slot.target, {}), fmt::format("{}[{}]", slot.path, index++)});
  } else if (type.kind == json_kind::map && value.is_object()) {
    check_slot_size(value.get_object().size(), slot);
    for (const auto& entry : value.get_object()) {
      const auto path = fmt::format("{}[{}]", slot.path, quoted_input(entry.key()));
      check_slot_size(entry.key().size(), {type_of<std::string>(), nullptr, "the key of " + path});
      read_slot(entry.value(), {*type.element, type.add(slot.target, entry.key()), path});
    }
  } else if (type.kind == json_kind::object && value.is_object()) {
    read_slot_fields(value.get_object(), slot, "field");
  } else {
    auto scalar = checked_scalar(value, slot);
    if (std::holds_alternative<std::monostate>(scalar) || !type.set(slot.target, std::move(scalar)))
      reject_slot(value, slot);
  }
}

json_value parameter_value(const std::string& text, const json_type& type) {
  if (type.kind != json_kind::string && type.kind != json_kind::enumeration) {
    boost::json::error_code malformed;
    auto parsed = boost::json::parse(text, malformed);
    if (parsed.is_number() || parsed.is_bool()) return parsed;
  }
  return boost::json::string(text);
}

// The size of the text if the string is unterminated. Imports send megabytes in one string, so this skips to quotes.
std::size_t closing_quote(std::string_view text, std::size_t opening) noexcept {
  for (auto at = text.find('"', opening + 1); at != std::string_view::npos; at = text.find('"', at + 1)) {
    const auto backslashes = at - 1 - text.find_last_not_of('\\', at - 1);
    if (backslashes % 2 == 0) return at;
  }
  return text.size();
}

}  // namespace

void read_json(std::string_view text, const json_type& type, void* target) {
  // Windows editors add a byte order mark to the files that users pass to curl.
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);
  boost::json::error_code malformed;
  const auto value = boost::json::parse(text, malformed);
  if (malformed) throw api_error(400, "The request body is not valid JSON in UTF-8: " + malformed.message());
  read_slot(value, {type, target, ""});
}

void read_parameters(const http::header_list& parameters, const json_type& type, void* target) {
  boost::json::object object;
  for (const auto& [name, text] : parameters) {
    const auto* known = type.find(name);
    const auto& wanted = known == nullptr ? type_of<std::string>() : known->type->non_null();
    if (wanted.kind == json_kind::array) {
      auto& list = object.emplace(name, boost::json::array()).first->value().get_array();
      list.push_back(parameter_value(text, *wanted.element));
    } else if (!object.emplace(name, parameter_value(text, wanted)).second) {
      throw api_error(400, fmt::format("Duplicate parameter {}: specify it once", quoted_input(name)));
    }
  }
  read_slot_fields(object, {type, target, ""}, "parameter");
}

std::size_t parsed_size(std::string_view text) noexcept {
  constexpr std::size_t bytes_per_value = 192;
  std::size_t values = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '"') i = closing_quote(text, i);
    if (c == ',' || c == '[' || c == '{') ++values;
  }
  return 3 * text.size() + values * bytes_per_value;
}

}  // namespace jackdaw::console
