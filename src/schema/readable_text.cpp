#include "readable_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/multiprecision/cpp_int.hpp>
#include <chrono>
#include <iterator>

namespace jackdaw::schema {
namespace {

using unscaled_integer = boost::multiprecision::cpp_int;

constexpr std::int64_t seconds_in_day = 86'400;
constexpr int nano_digits = 9;

constexpr std::int64_t ten_to_the(int exponent) { return exponent == 0 ? 1 : 10 * ten_to_the(exponent - 1); }

bool is_all_digits(std::string_view text) { return text.find_first_not_of("0123456789") == std::string_view::npos; }

// At most 18 digits, so that the number cannot overflow.
std::optional<std::int64_t> number_of_digits(std::string_view digits) {
  if (digits.empty() || digits.size() > 18 || !is_all_digits(digits)) return std::nullopt;
  std::int64_t number = 0;
  for (const char digit : digits) number = number * 10 + (digit - '0');
  return number;
}

// Returns whether the sign was a minus.
bool remove_sign(std::string_view& text) {
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  return is_negative;
}

std::string with_decimal_point(std::string digits, std::int32_t scale) {
  constexpr std::size_t leading_zeros_max = 100;
  if (scale == 0) return digits;
  const auto fraction = static_cast<std::size_t>(scale);
  if (scale < 0 || fraction > digits.size() + leading_zeros_max)
    return fmt::format("{}E{:+}", digits, -std::int64_t{scale});
  if (digits.size() <= fraction) digits.insert(0, fraction + 1 - digits.size(), '0');
  return digits.insert(digits.size() - fraction, 1, '.');
}

std::string twos_complement_of(bool is_negative, std::string_view digits) {
  unscaled_integer number = 0;
  for (const char digit : digits) number = number * 10 + (digit - '0');
  if (is_negative) --number;  // The bits of -n are the inverted bits of n - 1.
  std::vector<unsigned char> magnitude;
  export_bits(number, std::back_inserter(magnitude), 8);
  std::string bytes(magnitude.front() >= 0x80 ? 1 : 0, '\0');
  bytes.append(magnitude.begin(), magnitude.end());
  if (is_negative)
    for (char& byte : bytes) byte = static_cast<char>(~byte);
  return bytes;
}

}  // namespace

std::optional<std::string> parse_base64(std::string_view text) {
  auto bytes = from_base64(text);
  if (bytes && to_base64(*bytes) != text) return std::nullopt;
  return bytes;
}

std::optional<std::string> decimal_text(bytes_view unscaled, std::int32_t scale) {
  if (unscaled.empty()) return std::nullopt;
  const bool is_negative = unscaled.front() >= std::byte{0x80};
  const std::byte sign = is_negative ? std::byte{0xff} : std::byte{0};
  while (unscaled.size() > 1 && unscaled[0] == sign && (unscaled[1] ^ sign) < std::byte{0x80})
    unscaled = unscaled.subspan(1);
  if (unscaled.size() > decimal_bytes_max) return std::nullopt;
  unscaled_integer magnitude = 0;
  for (const std::byte byte : unscaled) magnitude = magnitude * 256 + std::to_integer<unsigned>(byte ^ sign);
  if (is_negative) ++magnitude;
  return (is_negative ? "-" : "") + with_decimal_point(magnitude.str(), scale);
}

std::optional<decimal_number> parse_decimal(std::string_view text) {
  decimal_number number;
  number.is_negative = remove_sign(text);
  if (const std::size_t mark = text.find_first_of("eE"); mark != std::string_view::npos) {
    std::string_view digits = text.substr(mark + 1);
    const bool is_negative = remove_sign(digits);
    const auto exponent = number_of_digits(digits);
    if (!exponent) return std::nullopt;
    number.scale = is_negative ? *exponent : -*exponent;
    text = text.substr(0, mark);
  }
  const std::size_t point = text.find('.');
  const std::string_view fraction = point == std::string_view::npos ? std::string_view() : text.substr(point + 1);
  number.digits.append(text.substr(0, point)).append(fraction);
  if (number.digits.empty() || !is_all_digits(number.digits)) return std::nullopt;
  number.digits.erase(0, number.digits.find_first_not_of('0'));
  number.scale += std::ssize(fraction);
  return number;
}

result<std::string> unscaled_bytes(const decimal_number& number, std::int32_t scale,
                                   std::optional<std::int64_t> precision) {
  if (number.digits.empty()) return std::string(1, '\0');
  const std::int64_t count = std::ssize(number.digits) + scale - number.scale;
  if (count <= static_cast<std::int64_t>(number.digits.find_last_not_of('0')))
    return fail(errc::invalid_argument, fmt::format("too many digits after the decimal point (scale: {})", scale));
  if (precision && count > *precision)
    return fail(errc::invalid_argument, fmt::format("too many digits (precision: {}, scale: {})", *precision, scale));
  if (count <= 3 * static_cast<std::int64_t>(decimal_bytes_max)) {  // A byte holds fewer than three digits.
    std::string digits = number.digits;
    digits.resize(static_cast<std::size_t>(count), '0');
    std::string bytes = twos_complement_of(number.is_negative, digits);
    if (bytes.size() <= decimal_bytes_max) return bytes;
  }
  return fail(errc::invalid_argument, fmt::format("too many digits (limit: {} bytes)", decimal_bytes_max));
}

split_time split_time_of(std::int64_t units, int fraction_digits) {
  const std::int64_t per_second = ten_to_the(fraction_digits);
  const std::int64_t borrowed = units % per_second < 0 ? 1 : 0;
  const std::int64_t rest = units % per_second + borrowed * per_second;
  return {units / per_second - borrowed, static_cast<std::int32_t>(rest * ten_to_the(nano_digits - fraction_digits))};
}

std::optional<std::int64_t> time_units_of(split_time time, int fraction_digits) {
  const std::int64_t unit_nanos = ten_to_the(nano_digits - fraction_digits);
  if (time.nanos % unit_nanos != 0) return std::nullopt;
  const unscaled_integer units = unscaled_integer(time.seconds) * ten_to_the(fraction_digits) + time.nanos / unit_nanos;
  if (units < INT64_MIN || units > INT64_MAX) return std::nullopt;
  return units.convert_to<std::int64_t>();
}

std::optional<std::string> iso_date_text(std::int64_t days) {
  constexpr std::int64_t first_day = -719'162;  // 0001-01-01
  constexpr std::int64_t last_day = 2'932'896;  // 9999-12-31
  if (days < first_day || days > last_day) return std::nullopt;
  const std::chrono::year_month_day date{std::chrono::sys_days{std::chrono::days{days}}};
  return fmt::format("{:04}-{:02}-{:02}", int{date.year()}, unsigned{date.month()}, unsigned{date.day()});
}

std::optional<std::string> iso_time_text(split_time time, int fraction_digits) {
  if (time.seconds < 0 || time.seconds >= seconds_in_day) return std::nullopt;
  std::string text = fmt::format("{:02}:{:02}:{:02}", time.seconds / 3600, time.seconds / 60 % 60, time.seconds % 60);
  if (fraction_digits > 0)
    text += fmt::format(".{:0{}}", time.nanos / ten_to_the(nano_digits - fraction_digits), fraction_digits);
  return text;
}

std::optional<std::string> iso_date_time_text(split_time time, int fraction_digits) {
  const std::int64_t days = time.seconds / seconds_in_day - (time.seconds % seconds_in_day < 0 ? 1 : 0);
  const auto date = iso_date_text(days);
  if (!date) return std::nullopt;
  return *date + 'T' + *iso_time_text({time.seconds - days * seconds_in_day, time.nanos}, fraction_digits);
}

}  // namespace jackdaw::schema
