#include "protobuf/short_forms.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>

#include "protobuf/type_pool.hpp"
#include "readable_text.hpp"

namespace jackdaw::schema::proto {
namespace {

// The values of a type's fields, by field number minus 1. Each type has at most one string or bytes field.
struct text_parts {
  std::array<std::int64_t, 4> numbers{};
  std::string text{};
  bool operator==(const text_parts&) const = default;
};
using maybe_text = std::optional<std::string>;
using maybe_parts = std::optional<text_parts>;

constexpr std::int64_t nanos_per_second = 1'000'000'000;

bool is_nanos(std::int64_t nanos) { return nanos >= 0 && nanos < nanos_per_second; }

int digits_of_nanos(std::int64_t nanos) {
  return nanos == 0 ? 0 : nanos % 1'000'000 == 0 ? 3 : nanos % 1000 == 0 ? 6 : 9;
}

// "-1.5" for -1 and -500,000,000, with at least `digits_min` digits after the point.
std::string units_text(std::int64_t units, std::int64_t nanos, std::size_t digits_min) {
  const auto magnitude = [](std::int64_t n) {
    return n < 0 ? 0 - static_cast<std::uint64_t>(n) : static_cast<std::uint64_t>(n);
  };
  std::string fraction = fmt::format("{:09}", magnitude(nanos));
  while (fraction.size() > digits_min && fraction.back() == '0') fraction.pop_back();
  return fmt::format("{}{}{}{}", units < 0 || nanos < 0 ? "-" : "", magnitude(units), fraction.empty() ? "" : ".",
                     fraction);
}

// Sets numbers[0] to the units and numbers[1] to the nanos.
maybe_parts parse_units(std::string_view text) {
  const auto number = parse_decimal(text);
  if (!number || number->scale > 9 || number->scale < -19) return std::nullopt;
  const std::string digits =
      std::string(10, '0') + number->digits + std::string(static_cast<std::size_t>(9 - number->scale), '0');
  const std::size_t point = digits.size() - 9;
  const auto read = [&](const std::string& part, std::int64_t& out) {
    const std::string with_sign = (number->is_negative ? "-" : "") + part;
    return std::from_chars(with_sign.data(), with_sign.data() + with_sign.size(), out).ec == std::errc();
  };
  text_parts parts;
  if (!read(digits.substr(0, point), parts.numbers[0]) || !read(digits.substr(point), parts.numbers[1]))
    return std::nullopt;
  return parts;
}

maybe_text format_timestamp(const text_parts& parts) {
  const std::int64_t nanos = parts.numbers[1];
  if (!is_nanos(nanos)) return std::nullopt;
  const auto text = iso_date_time_text({parts.numbers[0], static_cast<std::int32_t>(nanos)}, digits_of_nanos(nanos));
  return text ? maybe_text(*text + 'Z') : std::nullopt;
}

maybe_parts parse_timestamp(std::string_view text) {
  const auto parsed = parse_iso_date_time(text);
  // The type is limited to the years 0001 to 9999 in UTC, and libraries fail on other values.
  if (!parsed || !parsed->has_offset || !iso_date_time_text(parsed->time, 0)) return std::nullopt;
  return text_parts{{parsed->time.seconds, parsed->time.nanos}};
}

maybe_text format_duration(const text_parts& parts) { return units_text(parts.numbers[0], parts.numbers[1], 0) + 's'; }

maybe_parts parse_duration(std::string_view text) {
  constexpr std::int64_t seconds_max = 315'576'000'000;  // 10,000 years, the range of the type
  const auto parts = text.ends_with('s') ? parse_units(text.substr(0, text.size() - 1)) : std::nullopt;
  return parts && parts->numbers[0] <= seconds_max && parts->numbers[0] >= -seconds_max ? parts : std::nullopt;
}

maybe_text format_calendar_date(const text_parts& parts) {
  return fmt::format("{:04}-{:02}-{:02}", parts.numbers[0], parts.numbers[1], parts.numbers[2]);
}

maybe_parts parse_calendar_date(std::string_view text) {
  const auto days = parse_iso_date(text);
  if (!days || text.starts_with("0000")) return std::nullopt;  // Year 0 means that the date has no year.
  const std::chrono::year_month_day date{std::chrono::sys_days(std::chrono::days(*days))};
  return text_parts{
      {static_cast<int>(date.year()), static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day())}};
}

maybe_text format_time_of_day(const text_parts& parts) {
  const auto& [hours, minutes, seconds, nanos] = parts.numbers;
  if (!is_nanos(nanos)) return std::nullopt;
  return iso_time_text({hours * 3600 + minutes * 60 + seconds, static_cast<std::int32_t>(nanos)},
                       digits_of_nanos(nanos));
}

maybe_parts parse_time_of_day(std::string_view text) {
  const auto time = parse_iso_time(text);
  if (!time) return std::nullopt;
  return text_parts{{time->seconds / 3600, time->seconds / 60 % 60, time->seconds % 60, time->nanos}};
}

maybe_text format_money(const text_parts& parts) {
  return units_text(parts.numbers[1], parts.numbers[2], 2) + ' ' + parts.text;
}

maybe_parts parse_money(std::string_view text) {
  const std::size_t space = text.find(' ');
  if (space == std::string_view::npos) return std::nullopt;
  const std::string_view currency = text.substr(space + 1);
  const auto amount = parse_units(text.substr(0, space));
  if (!amount || currency.size() != 3 || !std::ranges::all_of(currency, [](char c) { return c >= 'A' && c <= 'Z'; }))
    return std::nullopt;
  return text_parts{{0, amount->numbers[0], amount->numbers[1]}, std::string(currency)};
}

maybe_text format_google_decimal(const text_parts& parts) { return parts.text; }

maybe_parts parse_google_decimal(std::string_view text) {
  return parse_decimal(text) ? maybe_parts(text_parts{{}, std::string(text)}) : std::nullopt;
}

maybe_text format_confluent_decimal(const text_parts& parts) {
  return decimal_text(as_bytes(parts.text), static_cast<std::int32_t>(parts.numbers[2]));
}

// The precision is the number of digits, as in Java's BigDecimal.
maybe_parts parse_confluent_decimal(std::string_view text) {
  const auto number = parse_decimal(text);
  if (!number || number->scale < INT32_MIN || number->scale > INT32_MAX) return std::nullopt;
  const auto bytes = unscaled_bytes(*number, static_cast<std::int32_t>(number->scale));
  if (!bytes) return std::nullopt;
  return text_parts{{0, std::max<std::int64_t>(1, std::ssize(number->digits)), number->scale}, *bytes};
}

struct text_form {
  std::string_view type_name;
  std::string_view field_types;
  std::string_view example;
  maybe_text (*format)(const text_parts&);
  maybe_parts (*parse)(std::string_view);
};
constexpr text_form text_forms[] = {
    {"google.protobuf.Timestamp", "int64 int32 ", "1970-01-01T00:00:00Z", format_timestamp, parse_timestamp},
    {"google.protobuf.Duration", "int64 int32 ", "0s", format_duration, parse_duration},
    {"google.type.Date", "int32 int32 int32 ", "1970-01-01", format_calendar_date, parse_calendar_date},
    {"google.type.TimeOfDay", "int32 int32 int32 int32 ", "00:00:00", format_time_of_day, parse_time_of_day},
    {"google.type.Money", "string int64 int32 ", "0.00 USD", format_money, parse_money},
    {"google.type.Decimal", "string ", "0.00", format_google_decimal, parse_google_decimal},
    {"confluent.type.Decimal", "bytes uint32 int32 ", "0.00", format_confluent_decimal, parse_confluent_decimal}};

const text_form* text_form_of(const pb::Descriptor& type) {
  const auto* form = std::ranges::find(text_forms, std::string_view(type.full_name()), &text_form::type_name);
  if (form == std::end(text_forms) || type.field_count() > 4) return nullptr;
  std::string field_types;
  for (int at = 0; at < type.field_count(); ++at) {
    const pb::FieldDescriptor& field = *type.field(at);
    if (field.number() != at + 1 || field.is_repeated() || field.has_presence()) return nullptr;
    field_types.append(field.type_name()).append(" ");
  }
  return field_types == form->field_types ? form : nullptr;
}

maybe_text format_field_mask(const wire_message& message) {
  std::string text;
  for (const wire_field& value : message.fields) {
    const std::string_view path = value.content.value_or("");
    if (path.empty() || path.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_.*") != std::string_view::npos)
      return std::nullopt;
    text.append(text.empty() ? "" : ",").append(path);
  }
  return text;
}

// Accepts paths in lowerCamelCase too, which the raw style prints.
std::string encode_field_mask(std::string_view text) {
  std::string out, path;
  for (const char c : std::string(text) + ',') {
    if (c >= 'A' && c <= 'Z') {
      path += {'_', static_cast<char>(c - 'A' + 'a')};
    } else if (c != ',' && c != ' ') {
      path += c;
    } else if (!path.empty()) {
      append_length_delimited(out, 1, path);
      path.clear();
    }
  }
  return out;
}

}  // namespace

short_form short_form_of(const pb::Descriptor& type) {
  if (text_form_of(type) != nullptr) return short_form::text;
  // Only the files of the library, which no reference can replace, are known to have the expected fields.
  if (!is_fixed_file(type.file()->name())) return short_form::none;
  switch (type.well_known_type()) {
    case pb::Descriptor::WELLKNOWNTYPE_FIELDMASK: return short_form::text;
    case pb::Descriptor::WELLKNOWNTYPE_ANY: return short_form::any;
    case pb::Descriptor::WELLKNOWNTYPE_STRUCT: return short_form::struct_object;
    case pb::Descriptor::WELLKNOWNTYPE_LISTVALUE: return short_form::struct_list;
    case pb::Descriptor::WELLKNOWNTYPE_VALUE: return short_form::struct_value;
    default: return type.file()->name() == "google/protobuf/wrappers.proto" ? short_form::wrapper : short_form::none;
  }
}

std::optional<std::string> short_text_of(const pb::Descriptor& type, const wire_message& message) {
  const text_form* form = text_form_of(type);
  if (form == nullptr) return format_field_mask(message);
  text_parts parts;
  for (const wire_field& value : message.fields) {
    const bool is_wide = value.field->type() == pb::FieldDescriptor::TYPE_INT64;
    parts.numbers.at(static_cast<std::size_t>(value.field->index())) =
        is_wide ? static_cast<std::int64_t>(value.bits) : static_cast<std::int32_t>(value.bits);
    if (value.content) parts.text = *value.content;
  }
  const maybe_text text = form->format(parts);
  return text && form->parse(*text) == parts ? text : std::nullopt;
}

std::optional<std::string> encode_short_text(const pb::Descriptor& type, std::string_view text) {
  const text_form* form = text_form_of(type);
  if (form == nullptr) return encode_field_mask(text);
  const maybe_parts parts = form->parse(text);
  if (!parts) return std::nullopt;
  std::string out;
  for (int at = 0; at < type.field_count(); ++at) {
    const pb::FieldDescriptor& field = *type.field(at);
    const auto bits = static_cast<std::uint64_t>(parts->numbers.at(static_cast<std::size_t>(at)));
    const bool is_set = field.cpp_type() == pb::FieldDescriptor::CPPTYPE_STRING ? !parts->text.empty() : bits != 0;
    if (is_set) append_wire_field(out, field, bits, parts->text);
  }
  return out;
}

std::string_view short_text_example(const pb::Descriptor& type) {
  const text_form* form = text_form_of(type);
  return form == nullptr ? "" : form->example;
}

}  // namespace jackdaw::schema::proto
