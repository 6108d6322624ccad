// The JSON forms of Protobuf's scalar types and enums.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "json/value.hpp"
#include "protobuf/wire_fields.hpp"

namespace jackdaw::schema::proto {

// A string field must hold valid UTF-8. As in Protobuf's JSON mapping, 64-bit integers are strings and bytes are
// base64.
std::string scalar_json(const wire_field& value);
std::string base64_json(std::string_view bytes);

// These return nothing if `json` is not a value of the type.
std::optional<std::uint64_t> parse_scalar_bits(const pb::FieldDescriptor& field, const json_schema::json_value& json);
std::optional<std::string> parse_base64_json(const json_schema::json_value& json);

}  // namespace jackdaw::schema::proto
