// Numbers and strings in the values that read_json and read_exact_json return.
#pragma once

#include <boost/json/value.hpp>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "avro/real_text.hpp"
#include "json_text.hpp"
#include "readable_text.hpp"

namespace jackdaw::schema::avro {

inline std::optional<std::string_view> string_in(const boost::json::value& value) noexcept {
  if (!value.is_string() || spelling_of(value)) return std::nullopt;
  return view_of(value.get_string());
}

// The content of a string, or the exact spelling of a number. Empty for any other value.
inline std::string decimal_spelling_in(const boost::json::value& value) {
  if (const auto text = string_in(value)) return std::string(*text);
  std::string text;
  if (value.is_number() || spelling_of(value)) write_json(text, value);
  return text;
}

// An integer, however it is written: 3, 3.0 and 3e0 are the same to JSON.
inline std::optional<std::int64_t> whole_number_in(const boost::json::value& value) {
  if (value.is_int64()) return value.get_int64();
  if (const auto spelling = spelling_of(value)) {
    const auto number = parse_decimal(*spelling);
    if (!number) return std::nullopt;
    const auto bytes = unscaled_bytes(*number, 0);
    if (!bytes || bytes->size() > sizeof(std::int64_t)) return std::nullopt;
    std::int64_t integer = static_cast<unsigned char>(bytes->front()) >= 0x80 ? -1 : 0;
    for (const char byte : *bytes) integer = integer * 256 + static_cast<unsigned char>(byte);
    return integer;
  }
  constexpr double end = 9223372036854775808.0;  // two to the power of 63
  if (!value.is_double() || std::trunc(value.get_double()) != value.get_double()) return std::nullopt;
  if (value.get_double() < -end || value.get_double() >= end) return std::nullopt;
  return static_cast<std::int64_t>(value.get_double());
}

template <class Real>
std::optional<Real> real_number_in(const boost::json::value& value) {
  if (value.is_number()) return static_cast<Real>(value.to_number<double>());
  if (const auto spelling = spelling_of(value)) {
    Real number = 0;  // A float that is read through a double is rounded twice, which can change its last bit.
    const auto failure = std::from_chars(spelling->data(), spelling->data() + spelling->size(), number).ec;
    return failure == std::errc() ? std::optional(number) : std::nullopt;
  }
  const auto special = value.is_string() ? real_in(view_of(value.get_string())) : std::nullopt;
  if (!special || std::isfinite(*special)) return std::nullopt;
  return static_cast<Real>(*special);
}

}  // namespace jackdaw::schema::avro
