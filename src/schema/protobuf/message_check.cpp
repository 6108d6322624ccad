#include <fmt/format.h>
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/wire_format_lite.h>

#include <algorithm>

#include "jackdaw/base/utf8.hpp"
#include "protobuf/record_value.hpp"
#include "protobuf/substitutes.hpp"

namespace jackdaw::schema::proto {
namespace {

using wire = pb::internal::WireFormatLite;

// As deep as the library itself reads.
constexpr int message_depth_max = 100;

// The library's own parser says only that something is wrong, and takes fields of a wrong type for unknown ones. This
// one reads each byte once, and makes no message.
class message_checker {
 public:
  message_checker(bytes_view message, const required_fields& required)
      : all_(message),
        bytes_(reinterpret_cast<const std::uint8_t*>(message.data()), static_cast<int>(message.size())),
        required_(required) {
    bytes_.PushLimit(static_cast<int>(message.size()));
  }

  bool check(const pb::Descriptor& type) { return check_message(type, wire::MakeTag(0, wire::WIRETYPE_END_GROUP)); }
  // "field parcel.label isn't UTF-8"
  std::string misfit() const { return (path_.empty() ? "the value" : "field " + path_) + ' ' + reason_; }

 private:
  // All that check return whether they could read what is there; if not, path_ and reason_ say what is wrong.

  // Up to `end`, a group's last tag, or to the end of the bytes.
  bool check_message(const pb::Descriptor& type, std::uint32_t end);
  bool check_field(const pb::FieldDescriptor& field, std::uint32_t tag);
  bool check_sized(const pb::FieldDescriptor& field);
  bool check_packed(wire::WireType encoding);
  bool check_required(const pb::Descriptor& type, std::vector<int>& seen);

  bool refuse(std::string reason) {
    reason_ = std::move(reason);
    return false;
  }
  bool refuse_in(std::string_view field) {
    path_ = path_.empty() ? std::string(field) : fmt::format("{}.{}", field, path_);
    return false;
  }

  bytes_view all_;
  pb::io::CodedInputStream bytes_;
  const required_fields& required_;
  int depth_ = 0;
  std::string path_;
  std::string reason_;
};

bool message_checker::check_message(const pb::Descriptor& type, std::uint32_t end) {
  if (depth_ == message_depth_max) return refuse(fmt::format("is nested deeper than {} messages", message_depth_max));
  ++depth_;
  std::vector<int> seen;  // numbers of required fields
  std::uint32_t tag = 0;
  while ((tag = bytes_.ReadTag()) != 0 && tag != end) {
    const int number = wire::GetTagFieldNumber(tag);
    const pb::FieldDescriptor* field = type.FindFieldByNumber(number);
    if (field == nullptr) {
      if (!wire::SkipField(&bytes_, tag)) return refuse(fmt::format("has a truncated unknown field {}", number));
      continue;
    }
    if (!check_field(*field, tag)) return refuse_in(written_name(field->name()));
    if (field->is_required()) seen.push_back(number);
  }
  --depth_;
  const bool is_group = wire::GetTagFieldNumber(end) != 0;
  if (is_group ? tag != end : !bytes_.ConsumedEntireMessage())
    return refuse(is_group ? "has no end-group tag" : "has an invalid field tag");
  return check_required(type, seen);
}

bool message_checker::check_field(const pb::FieldDescriptor& field, std::uint32_t tag) {
  const wire::WireType encoding = wire::GetTagWireType(tag);
  const wire::WireType expected = wire::WireTypeForFieldType(static_cast<wire::FieldType>(field.type()));
  if (encoding == wire::WIRETYPE_LENGTH_DELIMITED && (encoding == expected || field.is_packable()))
    return check_sized(field);
  if (encoding != expected) {
    return refuse(fmt::format("has type {}, but wire type {}", field.type_name(), static_cast<int>(encoding)));
  }
  if (encoding == wire::WIRETYPE_START_GROUP)
    return check_message(*field.message_type(), wire::MakeTag(field.number(), wire::WIRETYPE_END_GROUP));
  return wire::SkipField(&bytes_, tag) || refuse("is truncated");
}

bool message_checker::check_sized(const pb::FieldDescriptor& field) {
  std::uint32_t size = 0;
  const bool has_size = bytes_.ReadVarint32(&size);
  const auto begin = static_cast<std::size_t>(bytes_.CurrentPosition());
  if (!has_size || size > static_cast<std::uint32_t>(bytes_.BytesUntilLimit())) return refuse("is truncated");
  const auto limit = bytes_.PushLimit(static_cast<int>(size));
  if (field.type() == pb::FieldDescriptor::TYPE_MESSAGE) {
    if (!check_message(*field.message_type(), wire::MakeTag(0, wire::WIRETYPE_END_GROUP))) return false;
  } else if (field.is_packable()) {
    if (!check_packed(wire::WireTypeForFieldType(static_cast<wire::FieldType>(field.type())))) return false;
  } else {
    const bool is_text =
        field.type() == pb::FieldDescriptor::TYPE_STRING && field.file()->syntax() == pb::FileDescriptor::SYNTAX_PROTO3;
    if (is_text && !is_utf8(as_text(all_.subspan(begin, size)))) return refuse("is not a valid UTF-8 string");
    bytes_.Skip(static_cast<int>(size));
  }
  bytes_.PopLimit(limit);
  return true;
}

// Numbers one after the other, as repeated fields have them.
bool message_checker::check_packed(wire::WireType encoding) {
  const int size = bytes_.BytesUntilLimit();
  const int number_size = encoding == wire::WIRETYPE_FIXED32 ? 4 : encoding == wire::WIRETYPE_FIXED64 ? 8 : 1;
  if (number_size > 1) bytes_.Skip(size);
  std::uint64_t number = 0;
  bool is_whole = size % number_size == 0;
  while (is_whole && bytes_.BytesUntilLimit() > 0) is_whole = bytes_.ReadVarint64(&number);
  return is_whole || refuse("has a truncated number");
}

bool message_checker::check_required(const pb::Descriptor& type, std::vector<int>& seen) {
  const auto required = required_.empty() ? required_.end() : required_.find(&type);
  if (required == required_.end()) return true;
  std::sort(seen.begin(), seen.end());
  for (const int number : required->second) {
    if (std::binary_search(seen.begin(), seen.end(), number)) continue;
    refuse("is required, but missing");
    return refuse_in(type.FindFieldByNumber(number)->name());
  }
  return true;
}

}  // namespace

result<void> check_message(const record_value& value, const required_fields& required) {
  message_checker checker(value.message, required);
  if (checker.check(*value.type)) return {};
  return fail(errc::corrupt, checker.misfit());
}

}  // namespace jackdaw::schema::proto
