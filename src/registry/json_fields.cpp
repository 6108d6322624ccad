#include "json_fields.hpp"

#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <charconv>
#include <limits>

namespace jackdaw::registry {
namespace {

refusal wrong_field(std::string_view name, std::string_view wanted) {
  return malformed("The field '" + std::string(name) + "' must be " + std::string(wanted) + ".");
}

}  // namespace

refusable<boost::json::object> read_object(std::string_view text) {
  if (text.find_first_not_of(" \t\r\n") == std::string_view::npos) return boost::json::object();
  boost::system::error_code failure;
  boost::json::value value = boost::json::parse(text, failure);
  if (failure) return malformed("The request body is not valid JSON: " + failure.message() + ".");
  if (!value.is_object()) return malformed("The request body must be a JSON object.");
  return std::move(value.get_object());
}

const boost::json::value* field(const boost::json::object& o, std::string_view name) noexcept {
  const auto* value = o.if_contains(name);
  return value && !value->is_null() ? value : nullptr;
}

refusable<std::optional<std::string>> text_field(const boost::json::object& o, std::string_view name) {
  const auto* value = field(o, name);
  if (!value) return std::optional<std::string>();
  if (!value->is_string()) return wrong_field(name, "a string");
  return std::optional(std::string(value->get_string()));
}

refusable<std::optional<bool>> bool_field(const boost::json::object& o, std::string_view name) {
  const auto* value = field(o, name);
  if (!value) return std::optional<bool>();
  if (value->is_bool()) return std::optional(value->get_bool());
  if (value->is_string() && value->get_string() == "true") return std::optional(true);
  if (value->is_string() && value->get_string() == "false") return std::optional(false);
  return wrong_field(name, "true or false");
}

refusable<std::optional<std::int32_t>> int_field(const boost::json::object& o, std::string_view name) {
  const auto* value = field(o, name);
  if (!value) return std::optional<std::int32_t>();
  std::int64_t number = std::numeric_limits<std::int64_t>::max();
  if (value->is_int64()) number = value->get_int64();
  if (value->is_string()) {
    const std::string_view text = value->get_string();
    const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
    if (read.ptr != text.data() + text.size()) number = std::numeric_limits<std::int64_t>::max();
  }
  if (number < std::numeric_limits<std::int32_t>::min() || number > std::numeric_limits<std::int32_t>::max())
    return wrong_field(name, "a 32-bit integer");
  return std::optional(static_cast<std::int32_t>(number));
}

refusable<std::vector<std::string>> texts_field(const boost::json::object& o, std::string_view name) {
  std::vector<std::string> texts;
  const auto* value = field(o, name);
  if (!value) return texts;
  if (!value->is_array()) return wrong_field(name, "an array of strings");
  for (const auto& item : value->get_array()) {
    if (!item.is_string()) return wrong_field(name, "an array of strings");
    texts.emplace_back(item.get_string());
  }
  return texts;
}

std::string upper_case(std::string_view word) {
  std::string upper(word);
  for (char& c : upper) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
  return upper;
}

}  // namespace jackdaw::registry
