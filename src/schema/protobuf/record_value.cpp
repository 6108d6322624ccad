#include "protobuf/record_value.hpp"

#include <fmt/format.h>
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/wire_format_lite.h>

#include <algorithm>

#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema::proto {
namespace {

bool read_index(pb::io::CodedInputStream& bytes, std::int32_t& index) {
  std::uint32_t encoded = 0;
  if (!bytes.ReadVarint32(&encoded)) return false;
  index = pb::internal::WireFormatLite::ZigZagDecode32(encoded);
  return true;
}

void add_required_of(const pb::Descriptor& type, required_fields& required) {
  std::vector<int> numbers;
  for (int at = 0; at < type.field_count(); ++at) {
    if (type.field(at)->is_required()) numbers.push_back(type.field(at)->number());
  }
  std::sort(numbers.begin(), numbers.end());
  if (!numbers.empty()) required.emplace(&type, std::move(numbers));
  for (int at = 0; at < type.nested_type_count(); ++at) add_required_of(*type.nested_type(at), required);
}

}  // namespace

result<record_value> read_indexes(bytes_view value, const std::vector<indexed_message>& messages) {
  pb::io::CodedInputStream bytes(reinterpret_cast<const std::uint8_t*>(value.data()), static_cast<int>(value.size()));
  std::int32_t count = 0;
  if (!read_index(bytes, count) || count < 0 || count > nesting_max) {
    return fail(errc::corrupt, "the value does not start with Protobuf message indexes");
  }
  const std::vector<indexed_message>* siblings = &messages;
  const indexed_message* found = nullptr;
  for (std::int32_t left = std::max(count, 1); left != 0; --left) {
    std::int32_t index = 0;
    if (count != 0 && !read_index(bytes, index))
      return fail(errc::corrupt, "the Protobuf message indexes are truncated");
    if (index < 0 || static_cast<std::size_t>(index) >= siblings->size()) {
      return fail(errc::corrupt, fmt::format("message index {} is out of range: the schema defines {} at that level",
                                             index, siblings->size()));
    }
    found = &(*siblings)[static_cast<std::size_t>(index)];
    siblings = &found->nested;
  }
  return record_value{found->type, value.subspan(static_cast<std::size_t>(bytes.CurrentPosition()))};
}

void add_required(const pb::FileDescriptor& file, required_fields& required) {
  for (int at = 0; at < file.message_type_count(); ++at) add_required_of(*file.message_type(at), required);
}

}  // namespace jackdaw::schema::proto
