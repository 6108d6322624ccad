// How much a .proto file may ask of the library, whose parser recurses and whose tables hold each name in full.
#pragma once

#include <google/protobuf/descriptor.h>

#include <cstddef>
#include <string_view>

#include "jackdaw/base/result.hpp"

namespace jackdaw::schema::proto {

// A text and its layout. The library takes some 90 bytes for each; and Kafka's largest record holds no more by default,
// in which Confluent's registry stores a schema.
inline constexpr std::size_t file_bytes_max = 1 << 20;
// Parts of a package's name.
inline constexpr int package_parts_max = 64;
// All declarations' full names, each counted once for every part it has: what may be searched for one name.
inline constexpr std::size_t name_bytes_max = 256 << 20;

// In one message: the library compares each with each, and with all fields.
inline constexpr int extension_ranges_max = 256;

struct text_extent {
  bool has_syntax = false;  // begins with a `syntax` statement
};
// errc::too_large if `text` is nested deeper than `nesting_max`, or has more than `file_bytes_max` when it is laid out
// in lines: deep levels cost indentation, and the library as much.
result<text_extent> measure(std::string_view text);

// The sum that `name_bytes_max` limits, with the package counted as one part.
std::size_t full_name_bytes(const google::protobuf::FileDescriptorProto& file);

// errc::too_large beyond the limits above.
result<void> check_declarations(const google::protobuf::FileDescriptorProto& file);

}  // namespace jackdaw::schema::proto
