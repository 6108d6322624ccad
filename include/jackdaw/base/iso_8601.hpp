// Parses ISO 8601 dates, times and durations.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace jackdaw {

// Searches and schemas treat text that does not parse as an ordinary string, so extending a syntax changes results.
enum class iso_syntax {
  value,     // A field of a record. It is never rounded: at most nine fractional digits, and no leap second.
  argument,  // A flag or a setting. Digits after the nanoseconds are ignored.
};

// Seconds since 1970-01-01T00:00:00 or since midnight, rounded down, and the remaining nanoseconds.
struct split_time {
  std::int64_t seconds = 0;
  std::int32_t nanos = 0;
};

struct parsed_date_time {
  split_time time;  // in UTC if the text has an offset
  bool has_offset = false;
};

std::optional<std::int64_t> parse_iso_date(std::string_view text);  // days since 1970-01-01
// The seconds and the fraction are optional.
std::optional<split_time> parse_iso_time(std::string_view text, iso_syntax syntax = iso_syntax::value);
// A space may replace the "T". The optional offset is "Z", "+0100" or "+01:00". A value may also have "t", "z" and
// "+01". An argument may omit the time.
std::optional<parsed_date_time> parse_iso_date_time(std::string_view text, iso_syntax syntax = iso_syntax::value);

struct iso_duration {
  std::int64_t months = 0;
  std::int64_t days = 0;
  split_time time;
};

// "P1Y2M3W4DT5H6M7.5S", with at least one component. An argument has no years, months or weeks, as in Kafka, and its
// numbers saturate.
std::optional<iso_duration> parse_iso_duration(std::string_view text, iso_syntax syntax = iso_syntax::value);
// Rounds down. Nothing if the duration has months, or if the result exceeds 64 bits.
std::optional<std::int64_t> iso_duration_ms(const iso_duration& parsed);

}  // namespace jackdaw
