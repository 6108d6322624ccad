// To print default values, the library builds a tree with a node for every declared field of every message, and each
// node holds a copy of its path. Two bytes of input can therefore take kilobytes.
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/wire_format_lite.h>

#include "protobuf/record_value.hpp"

namespace jackdaw::schema::proto {
namespace {

// Each function returns false if the budget is exceeded. Malformed input is left for the conversion to report.
class conversion_budget {
 public:
  conversion_budget(const pb::DescriptorPool& pool, std::size_t bytes) : pool_(pool), left_(bytes) {}

  bool charge(std::size_t bytes) {
    if (bytes > left_) return false;
    left_ -= bytes;
    return true;
  }

  bool charge_message(const pb::Descriptor& type, bytes_view bytes, std::size_t node_bytes, int depth) {
    if (depth > depth_max) return false;
    for (int at = 0; at < type.field_count(); ++at) {
      if (!charge(node_bytes + text_bytes(*type.field(at)))) return false;
    }
    const bool is_any = type.well_known_type() == pb::Descriptor::WELLKNOWNTYPE_ANY;
    std::string_view any_url;
    bytes_view any_value;
    pb::io::CodedInputStream in(reinterpret_cast<const std::uint8_t*>(bytes.data()), static_cast<int>(bytes.size()));
    while (const std::uint32_t tag = in.ReadTag()) {
      const bytes_view content = read_content(in, tag, bytes);
      const pb::FieldDescriptor* field = type.FindFieldByNumber(format::GetTagFieldNumber(tag));
      if (field == nullptr) continue;
      if (is_any && format::GetTagWireType(tag) == format::WIRETYPE_LENGTH_DELIMITED) {
        if (field->number() == 1) any_url = as_text(content);
        if (field->number() == 2) any_value = content;
      }
      if (!charge((node_bytes + text_bytes(*field)) * (field->is_packable() ? content.size() : 1))) return false;
      const auto* inner = field->message_type();
      const std::size_t path_bytes = sizeof(std::string) + field->name().size();
      if (inner != nullptr && !charge_message(*inner, content, node_bytes + path_bytes, depth + 1)) return false;
    }
    if (!is_any) return true;
    const auto* packed = pool_.FindMessageTypeByName(std::string(any_url.substr(any_url.rfind('/') + 1)));
    return packed == nullptr || (charge(any_value.size()) && charge_message(*packed, any_value, node_bytes, depth + 1));
  }

 private:
  using format = pb::internal::WireFormatLite;
  static constexpr int depth_max = 100;

  static bytes_view read_content(pb::io::CodedInputStream& in, std::uint32_t tag, bytes_view all) {
    std::uint32_t size = 0;
    const bool is_sized = format::GetTagWireType(tag) == format::WIRETYPE_LENGTH_DELIMITED && in.ReadVarint32(&size);
    const auto begin = static_cast<std::size_t>(in.CurrentPosition());
    is_sized ? in.Skip(static_cast<int>(std::min<std::size_t>(size, all.size() - begin))) : format::SkipField(&in, tag);
    return all.subspan(begin, static_cast<std::size_t>(in.CurrentPosition()) - begin);
  }

  // The text that the schema contributes to one occurrence of the field, in the tree and in the output.
  std::size_t text_bytes(const pb::FieldDescriptor& field) {
    std::size_t bytes = field.name().size() + field.json_name().size();
    if (field.cpp_type() == pb::FieldDescriptor::CPPTYPE_STRING) bytes += field.default_value_string().size();
    if (const auto* symbols = field.enum_type()) {
      const auto [longest, is_new] = longest_symbols_.try_emplace(symbols);
      for (int at = 0; is_new && at < symbols->value_count(); ++at)
        longest->second = std::max(longest->second, symbols->value(at)->name().size());
      bytes += longest->second;
    }
    return 3 * bytes;
  }

  const pb::DescriptorPool& pool_;
  std::size_t left_;
  std::unordered_map<const pb::EnumDescriptor*, std::size_t> longest_symbols_;
};

}  // namespace

bool converts_within(const record_value& value, std::size_t memory_bytes) {
  constexpr std::size_t node_bytes = 200;
  constexpr std::size_t copies_and_escapes = 12;
  conversion_budget budget(*value.type->file()->pool(), memory_bytes);
  return budget.charge(copies_and_escapes * value.message.size()) &&
         budget.charge_message(*value.type, value.message, node_bytes, 0);
}

}  // namespace jackdaw::schema::proto
