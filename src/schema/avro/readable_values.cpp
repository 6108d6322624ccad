#include "avro/readable_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cstring>
#include <utility>

#include "readable_text.hpp"

namespace jackdaw::schema::avro {
namespace {

using duration_fields = std::array<std::uint32_t, 3>;  // months, days, milliseconds
static_assert(std::endian::native == std::endian::little, "Avro's byte order");

error expected_form(std::string_view form) { return fail(errc::invalid_argument, fmt::format("expected {}", form)); }

split_time negated_time(split_time time) {
  if (time.nanos == 0) return {-time.seconds, 0};
  return {-time.seconds - 1, 1'000'000'000 - time.nanos};
}

// No component may be negative.
std::string iso_duration_text(const iso_duration& duration) {
  const auto component = [](std::int64_t count, char unit) {
    return count == 0 ? std::string() : std::to_string(count) + unit;
  };
  const auto [seconds, nanos] = duration.time;
  const std::string date = component(duration.months, 'M') + component(duration.days, 'D');
  std::string time = component(seconds / 3600, 'H') + component(seconds / 60 % 60, 'M');
  if (nanos == 0) {
    time += component(seconds % 60, 'S');
  } else {
    time += fmt::format("{}.{:09}", seconds % 60, nanos);
    time.replace(time.find_last_not_of('0') + 1, std::string::npos, "S");
  }
  if (time.empty()) return date.empty() ? "PT0S" : "P" + date;
  return "P" + date + "T" + time;
}

result<std::int64_t> units_in(const readable_type& as, split_time time) {
  if (const auto units = time_units_of(time, as.scale)) return *units;
  if (time_units_of({0, time.nanos}, as.scale)) return fail(errc::invalid_argument, "out of range");
  return fail(errc::invalid_argument, fmt::format("too many fractional digits (limit: {})", as.scale));
}

result<std::int64_t> parse_elapsed_units(const readable_type& as, std::string_view text) {
  const bool is_negative = text.starts_with('-');
  auto parsed = parse_iso_duration(text.substr(is_negative ? 1 : 0));
  if (!parsed || parsed->months != 0) return expected_form(R"(a duration without months, such as "PT1H30M")");
  parsed->time.seconds += parsed->days * 86'400;
  return units_in(as, is_negative ? negated_time(parsed->time) : parsed->time);
}

result<std::int64_t> parse_timestamp_units(const readable_type& as, std::string_view text) {
  const auto parsed = parse_iso_date_time(text);
  if (as.kind == readable_kind::timestamp) {
    if (!parsed || !parsed->has_offset)
      return expected_form(R"(a timestamp with a UTC offset, such as "2024-01-31T09:30:00Z")");
  } else if (!parsed || (parsed->has_offset && !text.ends_with('Z'))) {
    // Applying an offset and dropping it give different values, and the type cannot store it.
    return expected_form(R"(a local timestamp without a UTC offset, such as "2024-01-31T09:30:00")");
  }
  return units_in(as, parsed->time);
}

result<std::string> parse_duration_bytes(const readable_type& as, std::string_view text) {
  const auto parsed = parse_iso_duration(text);
  if (!parsed) return expected_form(R"(a duration such as "P1M2DT3.5S")");
  const auto millis = units_in(as, parsed->time);
  if (!millis) return millis.error();
  if (std::max({parsed->months, parsed->days, *millis}) > UINT32_MAX)
    return fail(errc::invalid_argument, "out of range");
  const duration_fields fields = {static_cast<std::uint32_t>(parsed->months), static_cast<std::uint32_t>(parsed->days),
                                  static_cast<std::uint32_t>(*millis)};
  return std::string(reinterpret_cast<const char*>(fields.data()), sizeof fields);
}

constexpr bool has_uuid_hyphen_before(std::size_t byte) { return byte == 4 || byte == 6 || byte == 8 || byte == 10; }

std::string uuid_text_of(bytes_view bytes) {
  std::string text;
  for (std::size_t i = 0; i < bytes.size(); ++i)
    text += fmt::format("{}{:02x}", has_uuid_hyphen_before(i) ? "-" : "", std::to_integer<unsigned>(bytes[i]));
  return text;
}

result<std::string> parse_uuid_bytes(std::string_view text) {
  constexpr std::string_view form = R"(a UUID such as "123e4567-e89b-42d3-a456-426614174000")";
  if (text.size() != 36) return expected_form(form);
  std::string bytes;
  for (const char* at = text.data(); bytes.size() < 16; at += 2) {
    if (has_uuid_hyphen_before(bytes.size()) && *at++ != '-') return expected_form(form);
    unsigned byte = 0;
    if (std::from_chars(at, at + 2, byte, 16).ptr != at + 2) return expected_form(form);
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

result<std::string> parse_base64_bytes(std::string_view text) {
  if (auto bytes = parse_base64(text)) return std::move(*bytes);
  return expected_form("base64 with padding");
}

constexpr std::string_view decimal_form = R"(a decimal such as "12.34")";

result<std::string> parse_decimal_bytes(const readable_type& as, const type& of, std::string_view text) {
  const auto number = parse_decimal(text);
  if (!number) return expected_form(decimal_form);
  auto bytes = unscaled_bytes(*number, as.scale, as.precision);
  if (!bytes || of.kind != type_kind::fixed_type) return bytes;
  const auto size = static_cast<std::size_t>(of.size);
  if (bytes->size() > size) return fail(errc::invalid_argument, fmt::format("too many digits for {} bytes", size));
  bytes->insert(0, size - bytes->size(), static_cast<unsigned char>(bytes->front()) >= 0x80 ? '\xff' : '\0');
  return bytes;
}

}  // namespace

std::optional<std::string> readable_integer(const readable_type& as, std::int64_t number) {
  if (as.kind == readable_kind::plain) return std::nullopt;
  if (as.kind == readable_kind::date) return iso_date_text(number);
  const split_time time = split_time_of(number, as.scale);
  if (as.kind == readable_kind::time) return iso_time_text(time, as.scale);
  if (as.kind == readable_kind::elapsed_time)
    return number < 0 ? "-" + iso_duration_text({0, 0, negated_time(time)}) : iso_duration_text({0, 0, time});
  auto text = iso_date_time_text(time, as.scale);
  if (text && as.kind == readable_kind::timestamp) *text += 'Z';
  return text;
}

result<std::int64_t> parse_readable_integer(const readable_type& as, std::string_view text) {
  if (as.kind == readable_kind::date) {
    if (const auto days = parse_iso_date(text)) return *days;
    return expected_form(R"(a date such as "2024-01-31")");
  }
  if (as.kind == readable_kind::time) {
    if (const auto time = parse_iso_time(text)) return units_in(as, *time);
    return expected_form(R"(a time such as "09:30:00")");
  }
  return as.kind == readable_kind::elapsed_time ? parse_elapsed_units(as, text) : parse_timestamp_units(as, text);
}

std::optional<std::string> readable_bytes(const readable_type& as, bytes_view bytes) {
  if (as.kind == readable_kind::decimal) return decimal_text(bytes, as.scale);
  if (as.kind == readable_kind::uuid) return uuid_text_of(bytes);
  if (as.kind != readable_kind::duration) return to_base64(as_text(bytes));
  duration_fields fields{};
  std::memcpy(fields.data(), bytes.data(), sizeof fields);
  return iso_duration_text({fields[0], fields[1], split_time_of(fields[2], as.scale)});
}

result<std::string> parse_readable_bytes(const readable_type& as, const type& of, std::string_view text) {
  if (as.kind == readable_kind::decimal) return parse_decimal_bytes(as, of, text);
  if (as.kind == readable_kind::uuid) return parse_uuid_bytes(text);
  return as.kind == readable_kind::duration ? parse_duration_bytes(as, text) : parse_base64_bytes(text);
}

result<scaled_decimal> parse_scaled_decimal(std::string_view text) {
  const auto number = parse_decimal(text);
  if (!number) return expected_form(decimal_form);
  if (!std::in_range<std::int32_t>(number->scale)) return fail(errc::invalid_argument, "the exponent is out of range");
  const auto scale = static_cast<std::int32_t>(number->scale);
  auto unscaled = unscaled_bytes(*number, scale);
  if (!unscaled) return unscaled.error();
  return scaled_decimal{std::move(*unscaled), scale};
}

// The text of a UUID is longer than its fixed type, so it is never a raw value. A string for plain bytes is stored
// exactly as it was typed, and rejecting every word that happens to be base64 would break existing clients.
bool is_ambiguous(const readable_type& as, std::string_view text) {
  if (as.kind == readable_kind::duration) return parse_iso_duration(text).has_value();
  return as.is_decimal() && parse_decimal(text).has_value();
}

}  // namespace jackdaw::schema::avro
