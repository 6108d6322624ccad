#include "protobuf/readable_scalars.hpp"

#include <fmt/format.h>
#include <google/protobuf/wire_format_lite.h>

#include <algorithm>
#include <bit>
#include <charconv>

#include "json_text.hpp"
#include "protobuf/substitutes.hpp"
#include "readable_text.hpp"

namespace jackdaw::schema::proto {
namespace {

using scalar_field = pb::FieldDescriptor;
using zigzag_coder = pb::internal::WireFormatLite;

std::string enum_json(const pb::EnumDescriptor& type, std::int32_t number) {
  const pb::EnumValueDescriptor* value = type.FindValueByNumber(number);
  const std::string_view name = value == nullptr ? std::string_view() : written_name(value->name());
  return name.empty() ? std::to_string(number) : fmt::format("\"{}\"", name);
}

const pb::EnumValueDescriptor* enum_value_named(const pb::EnumDescriptor& type, std::string_view name) {
  if (const auto* value = type.FindValueByName(std::string(name))) return value;
  for (int at = 0; !name.empty() && at < type.value_count(); ++at)
    if (written_name(type.value(at)->name()) == name) return type.value(at);
  return nullptr;
}

template <class Number>
std::optional<Number> parse_whole_text(std::string_view text) {
  Number number{};
  const auto [end, code] = std::from_chars(text.data(), text.data() + text.size(), number);
  return code == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

// Accepts any notation of an integer, such as 1.0 and 1e3. A negative result is sign-extended.
template <class Integer>
std::optional<std::uint64_t> parse_integer_bits(std::string_view text) {
  auto number = parse_decimal(text);
  if (!number) return std::nullopt;
  if (number->digits.empty()) return 0;
  for (; number->scale > 0 && number->digits.back() == '0'; --number->scale) number->digits.pop_back();
  if (number->scale > 0 || number->scale < -20) return std::nullopt;
  number->digits.append(static_cast<std::size_t>(-number->scale), '0');
  const auto integer = parse_whole_text<Integer>((number->is_negative ? "-" : "") + number->digits);
  return integer ? std::optional(static_cast<std::uint64_t>(*integer)) : std::nullopt;
}

template <class Real, class Bits>
std::optional<std::uint64_t> parse_real_bits(std::string_view text) {
  const auto number = parse_whole_text<Real>(text);
  return number ? std::optional<std::uint64_t>(std::bit_cast<Bits>(*number)) : std::nullopt;
}

std::optional<std::uint64_t> parse_number_bits(const scalar_field& field, std::string_view text) {
  switch (field.cpp_type()) {
    case scalar_field::CPPTYPE_ENUM:
    case scalar_field::CPPTYPE_INT32: return parse_integer_bits<std::int32_t>(text);
    case scalar_field::CPPTYPE_INT64: return parse_integer_bits<std::int64_t>(text);
    case scalar_field::CPPTYPE_UINT32: return parse_integer_bits<std::uint32_t>(text);
    case scalar_field::CPPTYPE_UINT64: return parse_integer_bits<std::uint64_t>(text);
    case scalar_field::CPPTYPE_FLOAT: return parse_real_bits<float, std::uint32_t>(text);
    case scalar_field::CPPTYPE_DOUBLE: return parse_real_bits<double, std::uint64_t>(text);
    case scalar_field::CPPTYPE_BOOL:
      if (text == "true" || text == "false") return text == "true" ? 1 : 0;
      return std::nullopt;
    default: return std::nullopt;
  }
}

}  // namespace

std::string scalar_json(const wire_field& value) {
  const auto word = static_cast<std::uint32_t>(value.bits);
  std::string out;
  switch (value.field->type()) {
    case scalar_field::TYPE_INT32:
    case scalar_field::TYPE_SFIXED32: return std::to_string(static_cast<std::int32_t>(word));
    case scalar_field::TYPE_SINT32: return std::to_string(zigzag_coder::ZigZagDecode32(word));
    case scalar_field::TYPE_UINT32:
    case scalar_field::TYPE_FIXED32: return std::to_string(word);
    case scalar_field::TYPE_INT64:
    case scalar_field::TYPE_SFIXED64: return fmt::format("\"{}\"", static_cast<std::int64_t>(value.bits));
    case scalar_field::TYPE_SINT64: return fmt::format("\"{}\"", zigzag_coder::ZigZagDecode64(value.bits));
    case scalar_field::TYPE_UINT64:
    case scalar_field::TYPE_FIXED64: return fmt::format("\"{}\"", value.bits);
    case scalar_field::TYPE_BOOL: return value.bits != 0 ? "true" : "false";
    case scalar_field::TYPE_ENUM: return enum_json(*value.field->enum_type(), static_cast<std::int32_t>(word));
    case scalar_field::TYPE_FLOAT: write_number(out, std::bit_cast<float>(word)); return out;
    case scalar_field::TYPE_DOUBLE: write_number(out, std::bit_cast<double>(value.bits)); return out;
    case scalar_field::TYPE_STRING: write_text(out, value.content.value_or("")); return out;
    default: return base64_json(value.content.value_or(""));
  }
}

std::string base64_json(std::string_view bytes) { return '"' + to_base64(bytes) + '"'; }

std::optional<std::uint64_t> parse_scalar_bits(const scalar_field& field, const json_schema::json_value& json) {
  if (const bool* truth = json.boolean()) return parse_number_bits(field, *truth ? "true" : "false");
  if (json.text() == nullptr && json.number() == nullptr) return std::nullopt;
  const std::string_view text = json.text() != nullptr ? *json.text() : json.number()->spelling;
  if (field.enum_type() != nullptr && json.text() != nullptr) {
    if (const auto* value = enum_value_named(*field.enum_type(), text))
      return static_cast<std::uint64_t>(value->number());
  }
  const auto bits = parse_number_bits(field, text);
  if (bits && field.type() == scalar_field::TYPE_SINT32)
    return zigzag_coder::ZigZagEncode32(static_cast<std::int32_t>(*bits));
  if (bits && field.type() == scalar_field::TYPE_SINT64)
    return zigzag_coder::ZigZagEncode64(static_cast<std::int64_t>(*bits));
  return bits;
}

std::optional<std::string> parse_base64_json(const json_schema::json_value& json) {
  if (json.text() == nullptr) return std::nullopt;
  // Protobuf's JSON mapping also allows the URL-safe alphabet, and padding is optional.
  std::string text(*json.text());
  std::ranges::replace(text, '-', '+');
  std::ranges::replace(text, '_', '/');
  text.append((4 - text.size() % 4) % 4, '=');
  return parse_base64(text);
}

}  // namespace jackdaw::schema::proto
