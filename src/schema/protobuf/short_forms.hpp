// Well-known message types that the readable style does not print as an object of their fields.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "protobuf/wire_fields.hpp"

namespace jackdaw::schema::proto {

enum class short_form : std::uint8_t {
  none,
  text,  // one JSON string, such as a timestamp or an amount of money
  wrapper,
  any,
  struct_object,
  struct_list,
  struct_value,
};
// A schema can define its own type with a well-known name. That type has a short form only if its fields match.
short_form short_form_of(const pb::Descriptor& type);

// These three require short_form::text.

// Nothing if the text would not encode back to the same field values.
std::optional<std::string> short_text_of(const pb::Descriptor& type, const wire_message& message);
// The encoded message, or nothing if `text` is invalid.
std::optional<std::string> encode_short_text(const pb::Descriptor& type, std::string_view text);
std::string_view short_text_example(const pb::Descriptor& type);

}  // namespace jackdaw::schema::proto
