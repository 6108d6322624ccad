#include "jackdaw/schema/schema.hpp"

#include <fmt/format.h>

#include <utility>

#include "jackdaw/base/endian.hpp"

namespace jackdaw::schema {
namespace {

constexpr std::pair<schema_type, std::string_view> type_names[] = {
    {schema_type::avro, "AVRO"}, {schema_type::json, "JSON"}, {schema_type::protobuf, "PROTOBUF"}};

error too_large(std::string_view what, std::size_t bytes) {
  return fail(errc::too_large, fmt::format("{} has {} bytes, more than the limit of {}: split it into several schemas",
                                           what, bytes, text_bytes_max));
}

result<schema_ptr> parse_as(schema_type type, std::string_view text, std::span<const dependency> dependencies,
                            const memory_charge& charge) {
  std::size_t text_bytes = text.size();
  for (const dependency& needed : dependencies) text_bytes += needed.text.size();
  const std::size_t expansion = type == schema_type::avro ? 40 : 100;
  if (const auto charged = charge(expansion * text_bytes); !charged) return charged.error();
  switch (type) {
    case schema_type::avro: return parse_avro(text, dependencies, charge);
    case schema_type::json: return parse_json(text, dependencies, charge);
    case schema_type::protobuf: return parse_protobuf(text, dependencies, charge);
  }
  return fail(errc::unsupported, "the schema type must be AVRO, JSON or PROTOBUF");
}

}  // namespace

std::string_view name_of(schema_type type) noexcept {
  for (const auto& [known, name] : type_names)
    if (known == type) return name;
  return "UNKNOWN";
}

std::optional<schema_type> type_named(std::string_view name) noexcept {
  for (const auto& [type, known] : type_names)
    if (known == name) return type;
  return std::nullopt;
}

result<schema_ptr> parse(schema_type type, std::string_view text, std::span<const dependency> dependencies,
                         schema_age age, const memory_charge& charge) {
  if (text.size() > text_bytes_max) return too_large("the schema", text.size());
  for (const dependency& needed : dependencies)
    if (needed.text.size() > text_bytes_max) return too_large("schema " + needed.name, needed.text.size());
  auto parsed = parse_as(type, text, dependencies, charge);
  if (!parsed || age == schema_age::old) return parsed;
  if (auto fault = (*parsed)->fault_if_new()) return std::move(*fault);
  return parsed;
}

std::optional<registered_value> read_registered(bytes_view bytes) noexcept {
  constexpr std::size_t header_bytes = 1 + sizeof(std::int32_t);
  if (bytes.size() < header_bytes || bytes.front() != std::byte{0}) return std::nullopt;
  return registered_value{load_be<std::int32_t>(bytes.data() + 1), bytes.subspan(header_bytes)};
}

result<std::string> parsed_schema::to_json_within(bytes_view value, std::size_t memory_bytes) const {
  if (value.size() > memory_bytes) return fail(errc::too_large, "the value is too large");
  return std::string(as_text(value));
}

}  // namespace jackdaw::schema
