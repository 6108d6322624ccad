// ASCII text as HTTP compares it.
#pragma once

#include <string_view>

#include "jackdaw/base/text.hpp"

namespace jackdaw::http {

inline bool ends_ignoring_case(std::string_view text, std::string_view end) noexcept {
  return text.size() >= end.size() && equal_ignoring_case(text.substr(text.size() - end.size()), end);
}

inline std::string_view trimmed(std::string_view text) noexcept { return trim(text, http_whitespace); }

// The text up to the separator, which is taken off with it.
inline std::string_view take_until(std::string_view& text, char separator) noexcept {
  const auto end = text.find(separator);
  const auto part = text.substr(0, end);
  text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
  return part;
}

}  // namespace jackdaw::http
