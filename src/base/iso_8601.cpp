#include "jackdaw/base/iso_8601.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <string>

namespace jackdaw {
namespace {

// The take_ functions remove what they recognize from the start of `text`.
bool take_iso_mark(std::string_view& text, char mark) {
  if (!text.starts_with(mark)) return false;
  text.remove_prefix(1);
  return true;
}

std::string_view take_iso_digits(std::string_view& text) {
  const auto digits = text.substr(0, text.find_first_not_of("0123456789"));
  text.remove_prefix(digits.size());
  return digits;
}

// Saturates. No digits are 0.
std::int64_t iso_number(std::string_view digits) {
  std::int64_t number = digits.empty() ? 0 : INT64_MAX;
  std::from_chars(digits.data(), digits.data() + digits.size(), number);
  return number;
}

std::int32_t iso_nanos(std::string_view fraction) {
  std::int32_t nanos = 0;
  for (std::size_t i = 0; i < 9; ++i) nanos = nanos * 10 + (i < fraction.size() ? fraction[i] - '0' : 0);
  return nanos;
}

// In `shape`, '0' stands for any digit.
bool has_iso_shape(std::string_view text, std::string_view shape) {
  return std::ranges::equal(text, shape, [](char c, char s) { return s == '0' ? c >= '0' && c <= '9' : c == s; });
}

std::optional<std::int64_t> utc_offset_seconds(std::string_view text, bool is_value) {
  if (text.empty() || text == "Z" || (is_value && text == "z")) return 0;
  const bool is_negative = take_iso_mark(text, '-');
  if (!is_negative && !take_iso_mark(text, '+')) return std::nullopt;
  std::string digits(text);
  if (!is_value || has_iso_shape(text, "00:00")) std::erase(digits, ':');
  if (is_value && text.size() == 2) digits += "00";
  if (!has_iso_shape(digits, "0000")) return std::nullopt;
  const std::int64_t hours = iso_number(digits) / 100;
  const std::int64_t minutes = iso_number(digits) % 100;
  if (is_value && (hours > 23 || minutes > 59)) return std::nullopt;
  return (hours * 60 + minutes) * (is_negative ? -60 : 60);
}

// Takes a component such as "12D", and returns its number times `factor`, or 0. No sum of components can overflow.
std::int64_t take_iso_component(std::string_view& text, char unit, std::int64_t factor, bool is_value) {
  std::string_view rest = text;
  const auto digits = take_iso_digits(rest);
  if (digits.empty() || (is_value && digits.size() > 13) || !take_iso_mark(rest, unit)) return 0;
  text = rest;
  return std::min<std::int64_t>(iso_number(digits), INT64_MAX / 4 / factor) * factor;
}

}  // namespace

std::optional<std::int64_t> parse_iso_date(std::string_view text) {
  if (!has_iso_shape(text, "0000-00-00")) return std::nullopt;
  const auto field = [&](std::size_t at, std::size_t size) {
    return static_cast<int>(iso_number(text.substr(at, size)));
  };
  const auto date = std::chrono::year{field(0, 4)} / field(5, 2) / field(8, 2);
  if (!date.ok()) return std::nullopt;
  return std::chrono::sys_days{date}.time_since_epoch().count();
}

std::optional<split_time> parse_iso_time(std::string_view text, iso_syntax syntax) {
  const bool is_value = syntax == iso_syntax::value;
  const auto clock = text.substr(0, text.find('.'));
  const bool has_seconds = has_iso_shape(clock, "00:00:00");
  if (!has_seconds && !has_iso_shape(clock, "00:00")) return std::nullopt;
  text.remove_prefix(clock.size());
  const bool has_point = take_iso_mark(text, '.');
  const auto fraction = take_iso_digits(text);
  if (!text.empty() || (has_point && fraction.empty())) return std::nullopt;
  if (is_value && has_point && (!has_seconds || fraction.size() > 9)) return std::nullopt;
  const std::int64_t hours = iso_number(clock.substr(0, 2));
  const std::int64_t minutes = iso_number(clock.substr(3, 2));
  const std::int64_t seconds = has_seconds ? iso_number(clock.substr(6)) : 0;
  if (hours > 23 || minutes > 59 || seconds > (is_value ? 59 : 60)) return std::nullopt;
  return split_time{hours * 3600 + minutes * 60 + seconds, iso_nanos(fraction)};
}

std::optional<parsed_date_time> parse_iso_date_time(std::string_view text, iso_syntax syntax) {
  const bool is_value = syntax == iso_syntax::value;
  const auto days = parse_iso_date(text.substr(0, 10));
  if (!days) return std::nullopt;
  text.remove_prefix(10);
  if (text.empty() && !is_value) return parsed_date_time{{*days * 86'400, 0}, false};
  if (!take_iso_mark(text, 'T') && !take_iso_mark(text, ' ') && !(is_value && take_iso_mark(text, 't')))
    return std::nullopt;
  const std::size_t offset_at = std::min(text.find_first_of("Zz+-"), text.size());
  const auto time = parse_iso_time(text.substr(0, offset_at), syntax);
  const auto offset = utc_offset_seconds(text.substr(offset_at), is_value);
  if (!time || !offset) return std::nullopt;
  return parsed_date_time{{*days * 86'400 + time->seconds - *offset, time->nanos}, offset_at < text.size()};
}

std::optional<iso_duration> parse_iso_duration(std::string_view text, iso_syntax syntax) {
  const bool is_value = syntax == iso_syntax::value;
  if (!take_iso_mark(text, 'P') || text.empty() || text.ends_with('T')) return std::nullopt;
  const auto take = [&](char unit, std::int64_t factor) { return take_iso_component(text, unit, factor, is_value); };
  iso_duration parsed;
  if (is_value) {
    parsed.months = take('Y', 12);
    parsed.months += take('M', 1);
    parsed.days = take('W', 7);
  }
  parsed.days += take('D', 1);
  if (text.empty()) return parsed;
  if (!take_iso_mark(text, 'T')) return std::nullopt;
  parsed.time.seconds = take('H', 3600);
  parsed.time.seconds += take('M', 60);
  if (text.empty()) return parsed;
  const auto whole = take_iso_digits(text);
  const bool has_point = take_iso_mark(text, '.');
  const auto fraction = take_iso_digits(text);
  if (text != "S" || (whole.empty() && (is_value || !has_point))) return std::nullopt;
  if (is_value && (whole.size() > 13 || fraction.size() > 9 || (has_point && fraction.empty()))) return std::nullopt;
  parsed.time.seconds += std::min<std::int64_t>(iso_number(whole), INT64_MAX / 4);
  parsed.time.nanos = iso_nanos(fraction);
  return parsed;
}

std::optional<std::int64_t> iso_duration_ms(const iso_duration& parsed) {
  const auto ms =
      (static_cast<__int128>(parsed.days) * 86'400 + parsed.time.seconds) * 1000 + parsed.time.nanos / 1'000'000;
  if (parsed.months != 0 || ms > INT64_MAX) return std::nullopt;
  return static_cast<std::int64_t>(ms);
}

}  // namespace jackdaw
