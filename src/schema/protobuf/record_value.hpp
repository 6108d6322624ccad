// Values of records: the indexes of a message of the schema, then that message's bytes.
#pragma once

#include <google/protobuf/descriptor.h>

#include <unordered_map>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/result.hpp"
#include "protobuf/declarations.hpp"

namespace jackdaw::schema::proto {

struct record_value {
  const pb::Descriptor* type = nullptr;
  bytes_view message;
};

// Zigzag varints: how many indexes there are, then each, from the outermost message inwards; a single 0 stands for the
// first message. errc::corrupt if no message is there.
result<record_value> read_indexes(bytes_view value, const std::vector<indexed_message>& messages);

// The numbers of required fields in rising order, of the messages that have any.
using required_fields = std::unordered_map<const pb::Descriptor*, std::vector<int>>;
void add_required(const pb::FileDescriptor& file, required_fields& required);

// errc::corrupt names the first field that doesn't fit. Fields that the type hasn't are no mistake: a newer one may.
result<void> check_message(const record_value& value, const required_fields& required);

// Whether the library can convert the value to JSON in about `memory_bytes`, and with a bounded stack.
bool converts_within(const record_value& value, std::size_t memory_bytes);

}  // namespace jackdaw::schema::proto
