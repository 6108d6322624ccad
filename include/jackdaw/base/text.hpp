// Trimming, splitting and lowercasing of ASCII text, independent of the locale. Other bytes are never changed.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace jackdaw {

inline constexpr std::string_view default_whitespace = " \t\r\n";
inline constexpr std::string_view http_whitespace = " \t";  // RFC 9110, 5.6.3

// Removes the characters in `whitespace` from both ends. The result points into `text`.
constexpr std::string_view trim(std::string_view text, std::string_view whitespace = default_whitespace) noexcept {
  text.remove_prefix(std::min(text.find_first_not_of(whitespace), text.size()));
  return text.substr(0, text.find_last_not_of(whitespace) + 1);
}

// Keeps empty parts, so empty text has one part. The parts point into `text`: do not pass a temporary string.
inline std::vector<std::string_view> split(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  for (auto at = text.find(separator); at != std::string_view::npos; at = text.find(separator)) {
    parts.push_back(text.substr(0, at));
    text.remove_prefix(at + 1);
  }
  parts.push_back(text);
  return parts;
}

// The trimmed items of a comma-separated list, without the empty ones.
inline std::vector<std::string> list_items(std::string_view list, std::string_view whitespace = default_whitespace) {
  std::vector<std::string> items;
  for (const auto part : split(list, ',')) {
    if (const auto item = trim(part, whitespace); !item.empty()) items.emplace_back(item);
  }
  return items;
}

constexpr char to_lower(char c) noexcept { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

inline std::string to_lower(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) c = to_lower(c);
  return lower;
}

constexpr bool equal_ignoring_case(std::string_view a, std::string_view b) noexcept {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](char x, char y) { return to_lower(x) == to_lower(y); });
}

}  // namespace jackdaw
