// The readable JSON style of Protobuf messages, which docs/reference/record-formats.md describes. The library's own
// converter cannot be extended with short forms, drops unknown fields, and does not report the path of an error.
#pragma once

#include <string>
#include <string_view>

#include "protobuf/record_value.hpp"

namespace jackdaw::schema::proto {

// This member holds a message's unknown fields in base64, so that they survive an edit.
inline constexpr std::string_view unknown_fields_member = "@unknown_fields";
// A Struct, ListValue or Value that JSON cannot represent is an object with one member: "@" and the type's full name.
// The member holds the encoded message in base64.
inline constexpr std::string_view encoded_member_prefix = "@google.protobuf.";

struct message_types {
  const pb::DescriptorPool& pool;
  const required_fields& required;

  // The type that an Any names, or null.
  const pb::Descriptor* resolve(std::string_view url) const {
    return pool.FindMessageTypeByName(std::string(url.substr(url.rfind('/') + 1)));
  }
};

// errc::corrupt, or errc::too_large if the conversion needs more than `memory_bytes`.
result<std::string> print_readable(const message_types& types, const record_value& value, std::size_t memory_bytes);
// Returns the message without indexes. errc::invalid_argument sets `field` to the path of the invalid field.
result<std::string> encode_readable(const message_types& types, const pb::Descriptor& type, std::string_view json,
                                    std::string& field);
// errc::too_large if the required fields alone exceed the size limit.
result<std::string> readable_template(const pb::Descriptor& type);

}  // namespace jackdaw::schema::proto
