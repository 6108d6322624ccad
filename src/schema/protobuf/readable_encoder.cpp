#include <fmt/format.h>

#include <map>
#include <set>

#include "json_text.hpp"
#include "protobuf/readable_json.hpp"
#include "protobuf/readable_scalars.hpp"
#include "protobuf/short_forms.hpp"
#include "protobuf/substitutes.hpp"

namespace jackdaw::schema::proto {
namespace {

using json_schema::json_member;
using json_schema::json_value;

// Throws `error`, and path() is then the invalid field.
class readable_encoder {
 public:
  explicit readable_encoder(const message_types& types) : types_(types) {}

  std::string path() const { return fmt::format("{}", fmt::join(path_, ".")); }

  std::string encode_message(const pb::Descriptor& type, const json_value& json) {
    const short_form form = short_form_of(type);
    const bool is_struct =
        form == short_form::struct_object || form == short_form::struct_list || form == short_form::struct_value;
    if (const json_value* encoded = is_struct ? encoded_member(type, json) : nullptr) return bytes_of(*encoded);
    std::string out;
    if (form == short_form::struct_value) {
      encode_struct_value(out, type, json);
    } else if (is_struct || (form == short_form::wrapper && json.object() == nullptr)) {
      encode_field(out, *type.field(0), json);
    } else if (form == short_form::text && json.object() == nullptr) {
      return encode_text(type, json);
    } else if (json.object() == nullptr) {
      reject_value(json, "an object");
    } else if (form == short_form::any && json.object()->find("@type") != nullptr) {
      encode_any(out, *json.object());
    } else {
      return encode_members(type, *json.object(), false);
    }
    return out;
  }

 private:
  static constexpr std::size_t shown_bytes_max = 60;

  [[noreturn]] void reject(std::string_view reason) const {
    const std::string place = path_.empty() ? "the value" : "field " + shortened(path(), 4 * shown_bytes_max);
    throw fail(errc::invalid_argument, fmt::format("{} {}", place, reason));
  }
  [[noreturn]] void reject_value(const json_value& json, std::string_view expected) const {
    const std::string text = write_json_text(json, json_schema::member_order::as_written);
    reject(fmt::format("is {}: expected {}", shortened(text, shown_bytes_max), expected));
  }

  static const json_value* encoded_member(const pb::Descriptor& type, const json_value& json) {
    const auto* object = json.object();
    return object != nullptr && object->members().size() == 1 ? object->find('@' + type.full_name()) : nullptr;
  }

  std::string bytes_of(const json_value& json) const {
    auto bytes = parse_base64_json(json);
    if (!bytes) reject_value(json, "a base64 string");
    return std::move(*bytes);
  }

  std::string encode_text(const pb::Descriptor& type, const json_value& json) const {
    std::optional<std::string> bytes;
    if (json.text() != nullptr) bytes = encode_short_text(type, *json.text());
    if (json.number() != nullptr && type.name() == "Decimal") bytes = encode_short_text(type, json.number()->spelling);
    if (!bytes) reject_value(json, fmt::format("a {} such as \"{}\"", type.full_name(), short_text_example(type)));
    return std::move(*bytes);
  }

  void encode_struct_value(std::string& out, const pb::Descriptor& type, const json_value& json) {
    if (json.is_null()) return append_wire_field(out, *type.FindFieldByName("null_value"), 0, {});
    const pb::FieldDescriptor& list = *type.FindFieldByName("list_value");
    if (json.array() != nullptr || encoded_member(*list.message_type(), json) != nullptr)
      return encode_value(out, list, json);
    const char* name = json.number() != nullptr    ? "number_value"
                       : json.text() != nullptr    ? "string_value"
                       : json.boolean() != nullptr ? "bool_value"
                                                   : "struct_value";
    encode_value(out, *type.FindFieldByName(name), json);
  }

  void encode_any(std::string& out, const json_schema::json_object& object) {
    const json_value& url = *object.find("@type");
    const pb::Descriptor* packed = url.text() == nullptr ? nullptr : types_.resolve(*url.text());
    path_.emplace_back("@type");
    if (packed == nullptr) reject_value(url, "the URL of a message type that the schema defines or imports");
    path_.pop_back();
    append_length_delimited(out, 1, *url.text());
    std::string bytes;
    if (short_form_of(*packed) == short_form::none) {
      bytes = encode_members(*packed, object, true);
    } else {
      const json_value* value = object.find("value");
      if (value == nullptr || object.members().size() != 2) reject("must have exactly the members @type and value");
      path_.emplace_back("value");
      bytes = encode_message(*packed, *value);
      path_.pop_back();
    }
    if (!bytes.empty()) append_length_delimited(out, 2, bytes);
  }

  // A name from the schema takes precedence over another field's JSON name.
  const pb::FieldDescriptor& field_named(const pb::Descriptor& type, std::string_view name) {
    auto& fields = fields_by_name_[&type];
    if (fields.empty()) {
      for (int at = 0; at < type.field_count(); ++at)
        fields.emplace(written_name(type.field(at)->name()), type.field(at));
      for (int at = 0; at < type.field_count(); ++at) fields.emplace(type.field(at)->json_name(), type.field(at));
    }
    const auto found = fields.find(name);
    if (found == fields.end()) reject(fmt::format("is not a field of {}", type.full_name()));
    return *found->second;
  }

  std::string unknown_fields_of(const pb::Descriptor& type, const json_value& json) const {
    std::string bytes = bytes_of(json);
    const auto split = split_fields(type, bytes, [](std::size_t) {});
    if (!split || !split->fields.empty())
      reject(fmt::format("must hold only encoded fields that {} does not declare: restore or remove it",
                         type.full_name()));
    return bytes;
  }

  static bool is_unset(const pb::FieldDescriptor& field, const json_value& json) {
    const pb::Descriptor* type = field.is_repeated() ? nullptr : field.message_type();
    return json.is_null() && (type == nullptr || short_form_of(*type) != short_form::struct_value);
  }

  std::string encode_members(const pb::Descriptor& type, const json_schema::json_object& object, bool is_in_any) {
    std::map<int, std::string> encoded;  // by field number, the order in which serializers write fields
    std::set<const pb::OneofDescriptor*> oneofs;
    std::string unknown;
    for (const json_member& member : object.members()) {
      if (is_in_any && member.name == "@type") continue;
      path_.emplace_back(member.name);
      if (member.name == unknown_fields_member) {
        unknown = unknown_fields_of(type, member.value);
      } else if (const auto& field = field_named(type, member.name); !is_unset(field, member.value)) {
        path_.back() = written_name(field.name());
        if (encoded.contains(field.number())) reject("is specified twice");
        if (const auto* oneof = field.real_containing_oneof(); oneof != nullptr && !oneofs.insert(oneof).second)
          reject(fmt::format("conflicts with another field of oneof {}: specify only one", oneof->name()));
        encode_field(encoded[field.number()], field, member.value);
      }
      path_.pop_back();
    }
    if (const auto required = types_.required.find(&type); required != types_.required.end()) {
      for (const int number : required->second) {
        if (encoded.contains(number)) continue;
        path_.emplace_back(type.FindFieldByNumber(number)->name());
        reject("is required, but missing");
      }
    }
    std::string out;
    for (const auto& [number, bytes] : encoded) out += bytes;
    return std::move(out) + unknown;
  }

  void encode_field(std::string& out, const pb::FieldDescriptor& field, const json_value& json) {
    if (field.is_map()) return encode_map(out, field, json);
    if (!field.is_repeated()) return encode_value(out, field, json, !field.has_presence());
    if (json.array() == nullptr) reject_value(json, "an array");
    std::string packed;
    for (std::size_t at = 0; at < json.array()->size(); ++at) {
      path_.push_back(std::to_string(at));
      const json_value& item = (*json.array())[at];
      field.is_packed() ? append_wire_number(packed, field, bits_of(field, item)) : encode_value(out, field, item);
      path_.pop_back();
    }
    if (!packed.empty()) append_length_delimited(out, field.number(), packed);
  }

  void encode_map(std::string& out, const pb::FieldDescriptor& field, const json_value& json) {
    if (json.object() == nullptr) reject_value(json, "an object");
    for (const json_member& member : json.object()->members()) {
      path_.emplace_back(member.name);
      std::string entry;
      encode_value(entry, *field.message_type()->field(0), json_value{member.name});
      encode_value(entry, *field.message_type()->field(1), member.value);
      append_length_delimited(out, field.number(), entry);
      path_.pop_back();
    }
  }

  std::uint64_t bits_of(const pb::FieldDescriptor& field, const json_value& json) const {
    if (const auto bits = parse_scalar_bits(field, json)) return *bits;
    const auto* symbols = field.enum_type();
    reject_value(json, "a value of type " + (symbols != nullptr ? symbols->full_name() : field.type_name()));
  }

  void encode_value(std::string& out, const pb::FieldDescriptor& field, const json_value& json,
                    bool omits_zero = false) {
    std::uint64_t bits = 0;
    std::string content;
    if (field.message_type() != nullptr) {
      content = encode_message(*field.message_type(), json);
    } else if (field.type() == pb::FieldDescriptor::TYPE_BYTES) {
      content = bytes_of(json);
    } else if (field.type() == pb::FieldDescriptor::TYPE_STRING) {
      if (json.text() == nullptr) reject_value(json, "a string");
      content = *json.text();
    } else {
      bits = bits_of(field, json);
    }
    if (!omits_zero || bits != 0 || !content.empty()) append_wire_field(out, field, bits, content);
  }

  const message_types& types_;
  std::vector<std::string> path_;
  std::map<const pb::Descriptor*, std::unordered_map<std::string_view, const pb::FieldDescriptor*>> fields_by_name_;
};

}  // namespace

result<std::string> encode_readable(const message_types& types, const pb::Descriptor& type, std::string_view json,
                                    std::string& field) {
  std::pmr::monotonic_buffer_resource arena;
  const auto value = json_schema::parse_json_text(json, arena, json_schema::fingerprints::left_out);
  if (!value) return fail(errc::invalid_argument, value.error().detail);
  readable_encoder encoder(types);
  try {
    std::string message = encoder.encode_message(type, *value);
    const auto checked = check_message({&type, as_bytes(message)}, types.required);
    if (!checked) return fail(errc::invalid_argument, checked.error().detail);
    return message;
  } catch (const error& failed) {
    field = encoder.path();
    return failed;
  }
}

}  // namespace jackdaw::schema::proto
