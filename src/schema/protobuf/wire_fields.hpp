// The fields of one encoded message. Nested messages stay encoded.
#pragma once

#include <google/protobuf/descriptor.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace jackdaw::schema::proto {

namespace pb = google::protobuf;

// One occurrence of a field. Length-delimited values and groups have `content`, and other values have `bits`.
struct wire_field {
  const pb::FieldDescriptor* field = nullptr;
  std::uint64_t bits = 0;
  std::optional<std::string_view> content{};
};

struct wire_message {
  std::vector<wire_field> fields;  // in declaration order, without oneof members that a later member replaced
  std::string unknown;             // encoded fields that the type does not declare, including extensions

  std::span<const wire_field> occurrences(const pb::FieldDescriptor& field) const;
  // The effective value of a singular scalar field: its last occurrence, or zero.
  wire_field last(const pb::FieldDescriptor& field) const;
};

// Calls `charge` before it allocates memory. Nothing if `bytes` are malformed. Wire types are not checked.
std::optional<wire_message> split_fields(const pb::Descriptor& type, std::string_view bytes,
                                         const std::function<void(std::size_t)>& charge);
// Calls `visit` with each number of a packed field.
void unpack_numbers(const wire_field& packed, const std::function<void(const wire_field&)>& visit);

// Appends a value without its tag, as in a packed field.
void append_wire_number(std::string& out, const pb::FieldDescriptor& field, std::uint64_t bits);
// Appends a tag and a value: `content` for strings, bytes, messages and groups, and `bits` for other types.
void append_wire_field(std::string& out, const pb::FieldDescriptor& field, std::uint64_t bits,
                       std::string_view content);
void append_length_delimited(std::string& out, int number, std::string_view content);

}  // namespace jackdaw::schema::proto
