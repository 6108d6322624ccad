#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "protobuf/readable_json.hpp"
#include "protobuf/readable_scalars.hpp"
#include "protobuf/short_forms.hpp"
#include "protobuf/substitutes.hpp"

namespace jackdaw::schema::proto {
namespace {

class message_template {
 public:
  result<std::string> build(const pb::Descriptor& type) {
    add_message(type);
    if (is_exhausted_) return fail(errc::too_large, "the message has too many required fields for a template");
    return std::move(out_);
  }

 private:
  // Beyond the first two limits, only required fields are added.
  static constexpr std::size_t optional_bytes_max = 16 << 10;
  static constexpr std::size_t optional_depth_max = 8;
  static constexpr std::size_t bytes_max = 128 << 10;
  static constexpr std::size_t depth_max = 64;

  void add_message(const pb::Descriptor& type) {
    switch (short_form_of(type)) {
      case short_form::text: out_ += fmt::format("\"{}\"", short_text_example(type)); break;
      case short_form::wrapper: add_value(*type.field(0)); break;
      case short_form::struct_object: out_ += "{}"; break;
      case short_form::struct_list: out_ += "[]"; break;
      case short_form::struct_value: out_ += "null"; break;
      case short_form::any:
      case short_form::none: add_members(type); break;
    }
  }

  bool includes(const pb::FieldDescriptor& field) const {
    if (field.is_required()) return true;
    if (out_.size() > optional_bytes_max) return false;
    const pb::Descriptor* type = (field.is_map() ? *field.message_type()->field(1) : field).message_type();
    return type == nullptr || (open_.size() < optional_depth_max && std::ranges::count(open_, type) == 0);
  }

  void add_members(const pb::Descriptor& type) {
    open_.push_back(&type);
    std::set<const pb::OneofDescriptor*> oneofs;
    out_ += '{';
    for (int at = 0; at < type.field_count() && !is_exhausted_; ++at) {
      const pb::FieldDescriptor& field = *type.field(at);
      const auto* oneof = field.real_containing_oneof();
      if (!includes(field) || (oneof != nullptr && !oneofs.insert(oneof).second)) continue;
      is_exhausted_ = out_.size() > bytes_max || open_.size() > depth_max;
      out_ += fmt::format("{}\"{}\":", out_.back() == '{' ? "" : ",", written_name(field.name()));
      add_field(field);
    }
    out_ += '}';
    open_.pop_back();
  }

  void add_field(const pb::FieldDescriptor& field) {
    if (!field.is_repeated()) return add_value(field);
    if (field.is_map()) {
      const auto key = field.message_type()->field(0)->type();
      out_ += key == pb::FieldDescriptor::TYPE_STRING ? "{\"key\":"
              : key == pb::FieldDescriptor::TYPE_BOOL ? "{\"false\":"
                                                      : "{\"0\":";
    } else {
      out_ += '[';
    }
    add_value(field.is_map() ? *field.message_type()->field(1) : field);
    out_ += field.is_map() ? '}' : ']';
  }

  void add_value(const pb::FieldDescriptor& field) {
    if (field.message_type() != nullptr) return add_message(*field.message_type());
    const int number = field.enum_type() == nullptr ? 0 : field.default_value_enum()->number();
    out_ += scalar_json({&field, static_cast<std::uint64_t>(number)});
  }

  std::string out_;
  std::vector<const pb::Descriptor*> open_;
  bool is_exhausted_ = false;
};

}  // namespace

result<std::string> readable_template(const pb::Descriptor& type) { return message_template().build(type); }

}  // namespace jackdaw::schema::proto
