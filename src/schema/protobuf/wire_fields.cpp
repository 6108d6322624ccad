#include "protobuf/wire_fields.hpp"

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/wire_format_lite.h>

#include <algorithm>
#include <map>

namespace jackdaw::schema::proto {
namespace {

using wire_lite = pb::internal::WireFormatLite;

wire_lite::WireType wire_type_of(const pb::FieldDescriptor& field) {
  return wire_lite::WireTypeForFieldType(static_cast<wire_lite::FieldType>(field.type()));
}

class wire_cursor {
 public:
  explicit wire_cursor(std::string_view bytes)
      : all_(bytes), in_(reinterpret_cast<const std::uint8_t*>(bytes.data()), static_cast<int>(bytes.size())) {}

  std::size_t position() const { return static_cast<std::size_t>(in_.CurrentPosition()); }
  bool is_at_end() const { return position() == all_.size(); }
  std::uint32_t read_tag() { return in_.ReadTag(); }

  bool read_value(std::uint32_t tag, wire_field& value) {
    std::uint32_t word = 0;
    switch (wire_lite::GetTagWireType(tag)) {
      case wire_lite::WIRETYPE_VARINT: return in_.ReadVarint64(&value.bits);
      case wire_lite::WIRETYPE_FIXED64: return in_.ReadLittleEndian64(&value.bits);
      case wire_lite::WIRETYPE_FIXED32:
        if (!in_.ReadLittleEndian32(&word)) return false;
        value.bits = word;
        return true;
      case wire_lite::WIRETYPE_LENGTH_DELIMITED:
        if (!in_.ReadVarint32(&word) || word > all_.size() - position()) return false;
        value.content = all_.substr(position(), word);
        return in_.Skip(static_cast<int>(word));
      case wire_lite::WIRETYPE_START_GROUP: return read_group(wire_lite::GetTagFieldNumber(tag), value);
      default: return false;
    }
  }

 private:
  bool read_group(int number, wire_field& value) {
    const std::size_t begin = position();
    while (true) {
      value.content = all_.substr(begin, position() - begin);
      const std::uint32_t tag = in_.ReadTag();
      if (tag == wire_lite::MakeTag(number, wire_lite::WIRETYPE_END_GROUP)) return true;
      if (!wire_lite::SkipField(&in_, tag)) return false;
    }
  }

  std::string_view all_;
  pb::io::CodedInputStream in_;
};

int declaration_index(const wire_field& value) { return value.field->index(); }

void drop_replaced_members(std::vector<wire_field>& fields) {
  std::map<const pb::OneofDescriptor*, const pb::FieldDescriptor*> members;  // null: earlier occurrences are replaced
  for (auto at = fields.rbegin(); at != fields.rend(); ++at) {
    const pb::OneofDescriptor* oneof = at->field->real_containing_oneof();
    if (oneof == nullptr) continue;
    auto& member = members.try_emplace(oneof, at->field).first->second;
    if (member != at->field) at->field = member = nullptr;
  }
  std::erase_if(fields, [](const wire_field& value) { return value.field == nullptr; });
}

void append_base128(std::string& out, std::uint64_t number) {
  for (; number >= 0x80; number >>= 7) out += static_cast<char>((number & 0x7f) | 0x80);
  out += static_cast<char>(number);
}

}  // namespace

std::span<const wire_field> wire_message::occurrences(const pb::FieldDescriptor& field) const {
  const auto found = std::ranges::equal_range(fields, field.index(), {}, declaration_index);
  return {found.begin(), found.end()};
}

wire_field wire_message::last(const pb::FieldDescriptor& field) const {
  const auto found = occurrences(field);
  return found.empty() ? wire_field{&field} : found.back();
}

std::optional<wire_message> split_fields(const pb::Descriptor& type, std::string_view bytes,
                                         const std::function<void(std::size_t)>& charge) {
  constexpr std::size_t growth = 3;  // A container that doubles holds its old and its new buffer.
  wire_message message;
  for (wire_cursor in(bytes); !in.is_at_end();) {
    const std::size_t begin = in.position();
    const std::uint32_t tag = in.read_tag();
    const int number = wire_lite::GetTagFieldNumber(tag);
    wire_field value{type.FindFieldByNumber(number)};
    if (number == 0 || !in.read_value(tag, value)) return std::nullopt;
    charge(growth * (value.field == nullptr ? in.position() - begin : sizeof(wire_field)));
    if (value.field == nullptr) {
      message.unknown += bytes.substr(begin, in.position() - begin);
    } else {
      message.fields.push_back(value);
    }
  }
  drop_replaced_members(message.fields);
  std::ranges::stable_sort(message.fields, {}, declaration_index);
  return message;
}

void unpack_numbers(const wire_field& packed, const std::function<void(const wire_field&)>& visit) {
  const std::uint32_t tag = wire_lite::MakeTag(packed.field->number(), wire_type_of(*packed.field));
  wire_field value{packed.field};
  for (wire_cursor in(packed.content.value_or("")); !in.is_at_end() && in.read_value(tag, value);) visit(value);
}

void append_wire_number(std::string& out, const pb::FieldDescriptor& field, std::uint64_t bits) {
  const auto encoding = wire_type_of(field);
  if (encoding == wire_lite::WIRETYPE_VARINT) return append_base128(out, bits);
  for (int left = encoding == wire_lite::WIRETYPE_FIXED32 ? 4 : 8; left != 0; --left, bits >>= 8)
    out += static_cast<char>(bits & 0xff);
}

void append_wire_field(std::string& out, const pb::FieldDescriptor& field, std::uint64_t bits,
                       std::string_view content) {
  const auto encoding = wire_type_of(field);
  if (encoding == wire_lite::WIRETYPE_LENGTH_DELIMITED) return append_length_delimited(out, field.number(), content);
  append_base128(out, wire_lite::MakeTag(field.number(), encoding));
  if (encoding != wire_lite::WIRETYPE_START_GROUP) return append_wire_number(out, field, bits);
  out += content;
  append_base128(out, wire_lite::MakeTag(field.number(), wire_lite::WIRETYPE_END_GROUP));
}

void append_length_delimited(std::string& out, int number, std::string_view content) {
  append_base128(out, wire_lite::MakeTag(number, wire_lite::WIRETYPE_LENGTH_DELIMITED));
  append_base128(out, content.size());
  out += content;
}

}  // namespace jackdaw::schema::proto
