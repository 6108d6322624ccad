#include "binary_formats.hpp"

#include <fmt/format.h>

#include <bit>
#include <boost/algorithm/string/case_conv.hpp>
#include <boost/json/parse.hpp>
#include <charconv>
#include <cmath>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/base/guid.hpp"
#include "json_scan.hpp"

namespace jackdaw::admin {
namespace {

// The end of the year 9999. Larger numbers are other data, and have no ISO 8601 form.
constexpr std::int64_t window_time_max = 253'402'300'799'999;

template <class T>
using bits_of_number = std::conditional_t<sizeof(T) == 4, std::int32_t, std::int64_t>;

template <class T>
result<std::string> big_endian_number_text(bytes_view bytes, std::string_view name) {
  if (bytes.size() != sizeof(T))
    return fail(errc::corrupt, fmt::format("has {} bytes, but {} has {}", bytes.size(), name, sizeof(T)));
  const auto number = std::bit_cast<T>(load_be<bits_of_number<T>>(bytes.data()));
  if constexpr (std::is_floating_point_v<T>) {
    if (std::isnan(number)) return std::string("NaN");
    if (std::isinf(number)) return std::string(number < 0 ? "-Infinity" : "Infinity");
  }
  return fmt::format("{}", number);
}

template <class T>
std::string big_endian_bytes_of(T number) {
  std::array<std::byte, sizeof(T)> bytes{};
  store_be(bytes.data(), std::bit_cast<bits_of_number<T>>(number));
  return std::string(as_text(bytes));
}

std::string_view without_json_whitespace(std::string_view text) {
  constexpr std::string_view whitespace = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(whitespace), text.size()));
  return text.substr(0, text.find_last_not_of(whitespace) + 1);
}

template <class T>
result<std::string> parse_big_endian_number(std::string_view text, const char* expected) {
  T number{};
  const auto [end, status] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (status != std::errc{} || end != text.data() + text.size())
    return fail(errc::invalid_argument, std::string("expected ") + expected);
  return big_endian_bytes_of(number);
}

bool is_uuid_string(std::string_view text) {
  constexpr std::string_view layout = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
  return std::ranges::equal(text, layout, [](char c, char expected) {
    return expected == '-' ? c == '-' : std::isxdigit(static_cast<unsigned char>(c)) != 0;
  });
}

using raw_json_members = std::map<std::string, std::string_view>;

// `json` must be a valid object. Nothing if a name is repeated, or if it has more members than a windowed key.
std::optional<raw_json_members> split_window_members(std::string_view json) {
  constexpr std::size_t members_max = 4;
  raw_json_members members;
  std::size_t begin = 1;
  std::size_t colon = 0;
  int depth = 0;
  bool is_in_string = false;
  for (std::size_t i = 1; i < json.size(); ++i) {
    const char c = json[i];
    if (c == '"') is_in_string = !is_in_string;
    if (is_in_string) {
      if (c == '\\') ++i;
      continue;
    }
    if (c == '{' || c == '[') ++depth;
    if (c == '}' || c == ']') --depth;
    if (depth == 0 && c == ':') colon = i;
    if (colon < begin || !(depth < 0 || (depth == 0 && c == ','))) continue;
    const auto name = unquoted_json(without_json_whitespace(json.substr(begin, colon - begin)));
    const auto value = without_json_whitespace(json.substr(colon + 1, i - colon - 1));
    if (members.size() == members_max || !members.emplace(name, value).second) return std::nullopt;
    begin = i + 1;
  }
  return members;
}

result<std::string> window_time_bytes(std::string_view json) {
  const auto text = unquoted_json(json);
  // A relative time, such as "now" or "-1h", is no window boundary.
  const bool is_absolute = !text.empty() && text.front() >= '0' && text.front() <= '9';
  const auto ms = parse_time_ms(is_absolute ? text : "", 0);
  if (!ms || *ms < 0 || *ms > window_time_max)
    return fail(errc::invalid_argument, "expected a time such as \"2024-05-01T10:00:00Z\" or 1714557600000");
  return big_endian_bytes_of(*ms);
}

}  // namespace

result<std::string> scalar_text(content_format format, bytes_view bytes) {
  switch (format) {
    case content_format::int32: return big_endian_number_text<std::int32_t>(bytes, "an int32");
    case content_format::int64: return big_endian_number_text<std::int64_t>(bytes, "an int64");
    case content_format::float32: return big_endian_number_text<float>(bytes, "a float");
    case content_format::float64: return big_endian_number_text<double>(bytes, "a double");
    default: break;
  }
  if (bytes.size() == 16)
    return guid_text(uuid{load_be<std::uint64_t>(bytes.data()), load_be<std::uint64_t>(bytes.data() + 8)});
  if (is_uuid_string(as_text(bytes))) return std::string(as_text(bytes));
  return fail(errc::corrupt, "is not a UUID as text or as 16 bytes");
}

result<std::string> scalar_bytes(input_format format, std::string_view text) {
  text = without_json_whitespace(text);
  switch (format) {
    case input_format::int32: return parse_big_endian_number<std::int32_t>(text, "a 32-bit integer");
    case input_format::int64: return parse_big_endian_number<std::int64_t>(text, "a 64-bit integer");
    case input_format::float32: return parse_big_endian_number<float>(text, "a number in the range of a float");
    case input_format::float64: return parse_big_endian_number<double>(text, "a number in the range of a double");
    default: break;
  }
  // Java writes lower case, and another spelling of a key would go to another partition.
  if (is_uuid_string(text)) return boost::algorithm::to_lower_copy(std::string(text));
  return fail(errc::invalid_argument, "expected a UUID such as 123e4567-e89b-12d3-a456-426614174000");
}

result<key_window> take_key_window(bytes_view& key, window_layout layout, std::optional<std::int64_t> size_ms) {
  const std::size_t size = layout == window_layout::time ? 8 : layout == window_layout::time_changelog ? 12 : 16;
  if (key.size() < size) return fail(errc::corrupt, fmt::format("is shorter than a window of {} bytes", size));
  const auto* const at = key.data() + key.size() - size;
  key_window window{load_be<std::int64_t>(layout == window_layout::session ? at + 8 : at)};
  if (layout == window_layout::session) window.end_ms = load_be<std::int64_t>(at);
  if (layout == window_layout::time_changelog) window.sequence = load_be<std::int32_t>(at + 8);
  const auto end_ms = window.end_ms.value_or(window.start_ms);
  if (window.start_ms < 0 || end_ms < window.start_ms || end_ms > window_time_max)
    return fail(errc::corrupt, "does not end with a valid window");
  if (!window.end_ms && size_ms && *size_ms <= window_time_max - window.start_ms)
    window.end_ms = window.start_ms + *size_ms;
  key = key.first(key.size() - size);
  return window;
}

std::string windowed_key_json(std::string_view key_json, const key_window& window) {
  auto json = fmt::format(R"({{"key":{},"start":"{}")", key_json, format_time(window.start_ms));
  if (window.end_ms) json += fmt::format(R"(,"end":"{}")", format_time(*window.end_ms));
  if (window.sequence) json += fmt::format(R"(,"sequence":{})", *window.sequence);
  json += '}';
  return json;
}

result<windowed_key_input> parse_windowed_key(std::string_view json, window_layout layout, std::string& field) {
  json = without_json_whitespace(json);
  auto members = json.starts_with('{') && is_json_text(json) ? split_window_members(json) : std::nullopt;
  if (!members || !members->contains("key"))
    return fail(errc::invalid_argument, R"(expected JSON such as {"key": "a", "start": "2024-05-01T10:00:00Z"})");
  for (const auto& member : *members) {
    field = member.first;
    if (field != "key" && field != "start" && field != "end" && field != "sequence")
      return fail(errc::invalid_argument, "a windowed key has no such member");
  }
  field = "start";
  auto bytes = window_time_bytes((*members)[field]);
  if (!bytes) return bytes.error();
  if (layout == window_layout::session) {
    field = "end";
    const auto end = window_time_bytes((*members)[field]);
    if (!end) return end.error();
    // Big-endian numbers that are not negative compare like their bytes.
    if (*end < *bytes) return fail(errc::invalid_argument, "the window ends before it starts");
    bytes->insert(0, *end);
  } else if (layout == window_layout::time_changelog) {
    field = "sequence";
    const auto sequence = scalar_bytes(input_format::int32, members->try_emplace(field, "0").first->second);
    if (!sequence) return sequence.error();
    bytes->append(*sequence);
  }
  field.clear();
  return windowed_key_input{members->at("key"), std::move(*bytes)};
}

std::string unquoted_json(std::string_view json) {
  if (!json.starts_with('"')) return std::string(json);
  boost::system::error_code ignored;
  const auto parsed = boost::json::parse(json, ignored);
  return parsed.is_string() ? std::string(parsed.get_string()) : std::string(json);
}

}  // namespace jackdaw::admin
