// Small helpers on text that the configuration code shares.
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/text.hpp"

namespace jackdaw::config_text {

// The whitespace of Java properties files, and line breaks.
inline constexpr std::string_view blanks = " \t\n\r\f";

constexpr bool is_blank(char c) noexcept { return blanks.find(c) != std::string_view::npos; }
constexpr std::string_view trim(std::string_view s) noexcept { return jackdaw::trim(s, blanks); }

constexpr char upper(char c) noexcept { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c; }

inline std::string to_upper(std::string_view s) {
  std::string out(s);
  for (char& c : out) c = upper(c);
  return out;
}

// Pieces between separators, trimmed; one empty piece for an empty text.
inline std::vector<std::string_view> split(std::string_view s, char separator) {
  auto parts = jackdaw::split(s, separator);
  for (auto& part : parts) part = trim(part);
  return parts;
}

// The whole of `s` as a number, a '+' allowed, as Java does.
template <class T>
std::optional<T> to_number(std::string_view s) noexcept {
  if (s.size() > 1 && s.front() == '+' && s[1] != '-') s.remove_prefix(1);
  T value{};
  const auto [end, ec] = std::from_chars(s.data(), s.data() + s.size(), value);
  if (ec != std::errc{} || end != s.data() + s.size()) return std::nullopt;
  return value;
}

template <class Items>
std::string join(const Items& items, std::string_view separator) {
  std::string out;
  bool first = true;
  for (const auto& item : items) {
    if (!first) out += separator;
    first = false;
    out += item;
  }
  return out;
}

}  // namespace jackdaw::config_text
