// Single values in the readable JSON style. Errors give the reason without naming the value or its field.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "avro/readable_types.hpp"
#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/result.hpp"

namespace jackdaw::schema::avro {

// For an int or long. Nothing if the type is plain or the value has no ISO 8601 form.
std::optional<std::string> readable_integer(const readable_type& as, std::int64_t number);
result<std::int64_t> parse_readable_integer(const readable_type& as, std::string_view text);

// For bytes or a fixed type, except a big-decimal. Nothing if the value is a decimal that is empty or too large.
std::optional<std::string> readable_bytes(const readable_type& as, bytes_view bytes);
result<std::string> parse_readable_bytes(const readable_type& as, const type& of, std::string_view text);

// The member of the object that replaces a decimal that has no text: {"base64": ""}.
inline constexpr std::string_view base64_member = "base64";

struct scaled_decimal {
  std::string unscaled;
  std::int32_t scale = 0;
};
// Keeps the scale of the text: 2 for "1.50".
result<scaled_decimal> parse_scaled_decimal(std::string_view text);

// Whether a raw string for bytes or a fixed type is also a decimal or duration in the readable style.
bool is_ambiguous(const readable_type& as, std::string_view text);

}  // namespace jackdaw::schema::avro
