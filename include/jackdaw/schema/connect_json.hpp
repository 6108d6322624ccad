// Kafka Connect's JSON envelope, {"schema": ..., "payload": ...}, which JsonConverter writes by default. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace jackdaw::schema {

// Conversion takes at most about this many times the size of the text.
inline constexpr std::size_t connect_json_memory_factor = 64;

// A quick test that does not parse the text.
bool may_have_connect_logical_types(std::string_view json) noexcept;

// The envelope with the payload's decimals, dates and times in the readable style: "205.00" instead of "UBQ=". Values
// that do not fit their schema stay as they are. Nothing if the text is not an envelope, or would expand too much.
std::optional<std::string> readable_connect_json(std::string_view json);

}  // namespace jackdaw::schema
