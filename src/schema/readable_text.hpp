// Exact text forms of bytes, decimals, dates and times, for the readable JSON style of every schema language.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/base/base64.hpp"
#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/iso_8601.hpp"
#include "jackdaw/base/result.hpp"

namespace jackdaw::schema {

// Accepts only the text that to_base64 returns, so that plain text is rarely mistaken for base64.
std::optional<std::string> parse_base64(std::string_view text);

// Conversion between binary and decimal digits takes quadratic time, so the size is bounded. This allows 1,232 digits.
inline constexpr std::size_t decimal_bytes_max = 512;

// `unscaled` is a big-endian two's-complement integer. The result is "12.34", or "12E+3" for a negative or very large
// scale. Nothing if `unscaled` is empty, or exceeds decimal_bytes_max without its sign extension.
std::optional<std::string> decimal_text(bytes_view unscaled, std::int32_t scale);

struct decimal_number {
  bool is_negative = false;
  std::string digits;      // without leading zeros, so zero has none
  std::int64_t scale = 0;  // as written: 2 for "1.50", -3 for "1E3"
};
// Accepts "-12.34", "+5", ".5" and "1.2E+3".
std::optional<decimal_number> parse_decimal(std::string_view text);
// The shortest two's-complement bytes of `number` at `scale`. Never rounds: errc::invalid_argument if the number needs
// more than `scale` digits after the point, more than `precision` digits in total, or more than decimal_bytes_max.
result<std::string> unscaled_bytes(const decimal_number& number, std::int32_t scale,
                                   std::optional<std::int64_t> precision = std::nullopt);

// A unit is 10^-fraction_digits seconds: 3 for milliseconds, 9 for nanoseconds.
split_time split_time_of(std::int64_t units, int fraction_digits);
// Nothing if the time is not a whole number of units, or if the number exceeds 64 bits.
std::optional<std::int64_t> time_units_of(split_time time, int fraction_digits);

// These return nothing outside the years 0001 to 9999, or outside one day.
std::optional<std::string> iso_date_text(std::int64_t days);                          // "2024-01-31"
std::optional<std::string> iso_time_text(split_time time, int fraction_digits);       // "09:30:00.000"
std::optional<std::string> iso_date_time_text(split_time time, int fraction_digits);  // "2024-01-31T09:30:00.000"

}  // namespace jackdaw::schema
