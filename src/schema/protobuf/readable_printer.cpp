#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cmath>

#include "jackdaw/base/utf8.hpp"
#include "protobuf/readable_json.hpp"
#include "protobuf/readable_scalars.hpp"
#include "protobuf/short_forms.hpp"
#include "protobuf/substitutes.hpp"

namespace jackdaw::schema::proto {
namespace {

// Throws `error`. Every message must have passed check_message. Charges are never returned, so they bound time too.
class readable_printer {
 public:
  readable_printer(const message_types& types, std::size_t memory_bytes) : types_(types), left_(memory_bytes) {}

  std::string take() { return std::move(out_); }

  void print_message(const pb::Descriptor& type, std::string_view bytes) {
    if (++depth_ > depth_max) throw too_large();
    const wire_message message = split(type, bytes);
    const short_form form = short_form_of(type);
    if (!message.unknown.empty() || !print_short(form, type, message)) {
      add("{");
      if (form == short_form::struct_object || form == short_form::struct_list || form == short_form::struct_value) {
        add_name('@' + type.full_name());
        add_base64(bytes);
      } else {
        print_members(type, message);
      }
      add("}");
    }
    --depth_;
  }

 private:
  static constexpr int depth_max = 100;
  static constexpr std::size_t growth = 3;  // A string that doubles holds its old and its new buffer.

  static error too_large() { return fail(errc::too_large, "the decoded value is too large or nested too deeply"); }
  void require(std::size_t bytes) const {
    if (bytes > left_) throw too_large();
  }
  void charge(std::size_t bytes) {
    require(bytes);
    left_ -= bytes;
  }

  void add(std::string_view text) {
    charge(growth * text.size());
    out_ += text;
  }
  void add_temporary(const std::string& text) {
    require(text.capacity() + growth * text.size());
    add(text);
  }
  void add_separator() {
    if (out_.back() != '{' && out_.back() != '[') add(",");
  }
  void add_name(std::string_view name) {
    add_separator();
    for (const std::string_view part : {std::string_view("\""), name, std::string_view("\":")}) add(part);
  }
  void add_base64(std::string_view bytes) {
    require(2 * growth * bytes.size());
    add_temporary(base64_json(bytes));
  }

  wire_message split(const pb::Descriptor& type, std::string_view bytes) {
    auto message = split_fields(type, bytes, [this](std::size_t size) { charge(size); });
    if (!message) throw fail(errc::corrupt, fmt::format("the Protobuf message {} is malformed", type.full_name()));
    return std::move(*message);
  }

  std::string text_of(const wire_field& value) const {
    const std::string_view content = value.content.value_or("");
    const auto escapes = std::ranges::count_if(
        content, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == '"' || c == '\\'; });
    const bool is_string = value.field->type() == pb::FieldDescriptor::TYPE_STRING;
    require(growth * (content.size() + (is_string ? 5 * static_cast<std::size_t>(escapes) : content.size())));
    if (is_string && !is_utf8(content))
      throw fail(errc::corrupt, fmt::format("field {} is not a valid UTF-8 string", value.field->full_name()));
    return scalar_json(value);
  }

  void print_members(const pb::Descriptor& type, const wire_message& message) {
    charge(static_cast<std::size_t>(type.field_count()));
    for (int at = 0; at < type.field_count(); ++at) {
      const pb::FieldDescriptor& field = *type.field(at);
      if (field.has_presence() && message.occurrences(field).empty()) continue;
      add_name(written_name(field.name()));
      print_field(field, message);
    }
    if (message.unknown.empty()) return;
    add_name(unknown_fields_member);
    add_base64(message.unknown);
  }

  void print_field(const pb::FieldDescriptor& field, const wire_message& message) {
    const auto values = message.occurrences(field);
    if (field.is_map()) return print_map(*field.message_type(), values);
    if (field.is_repeated()) return print_list(values);
    if (field.message_type() == nullptr || values.size() < 2) return print_value(message.last(field));
    std::string merged;  // Occurrences of a singular message field are merged.
    for (const wire_field& value : values) {
      charge(growth * value.content.value_or("").size());
      merged += value.content.value_or("");
    }
    print_message(*field.message_type(), merged);
  }

  void print_value(const wire_field& value) {
    if (const auto* type = value.field->message_type()) return print_message(*type, value.content.value_or(""));
    add_temporary(text_of(value));
  }

  void print_list(std::span<const wire_field> values) {
    const auto print_item = [this](const wire_field& value) {
      add_separator();
      print_value(value);
    };
    add("[");
    for (const wire_field& value : values)
      value.field->is_packable() && value.content ? unpack_numbers(value, print_item) : print_item(value);
    add("]");
  }

  // The last entry with a key applies.
  void print_map(const pb::Descriptor& entry_type, std::span<const wire_field> entries) {
    constexpr std::size_t key_overhead = 128;
    const auto key_of = [&](const wire_message& entry) {
      std::string key = text_of(entry.last(*entry_type.field(0)));
      charge(key_overhead + key.capacity());
      return key.starts_with('"') ? std::move(key) : '"' + key + '"';
    };
    std::unordered_map<std::string, const wire_field*> latest;
    for (const wire_field& value : entries) latest[key_of(split(entry_type, value.content.value_or("")))] = &value;
    add("{");
    for (const wire_field& value : entries) {
      const wire_message entry = split(entry_type, value.content.value_or(""));
      const std::string key = key_of(entry);
      if (latest[key] != &value) continue;
      add_separator();
      add(key);
      add(":");
      print_field(*entry_type.field(1), entry);
    }
    add("}");
  }

  // These three print nothing and return false if the short form cannot represent the message.
  bool print_short(short_form form, const pb::Descriptor& type, const wire_message& message) {
    switch (form) {
      case short_form::none: return false;
      case short_form::any: return print_any(type, message);
      case short_form::struct_value: return print_struct_value(message);
      case short_form::text: {
        constexpr std::size_t copies = 8;
        for (const wire_field& value : message.fields) charge(copies * value.content.value_or("").size());
        const auto text = short_text_of(type, message);
        if (text) add('"' + *text + '"');  // No short text needs escapes.
        return text.has_value();
      }
      case short_form::struct_object:
        for (const wire_field& entry : message.fields) {
          const pb::Descriptor& entry_type = *entry.field->message_type();
          const wire_field key = split(entry_type, entry.content.value_or("")).last(*entry_type.field(0));
          if (key.content.value_or("").starts_with(encoded_member_prefix)) return false;
        }
        break;
      case short_form::wrapper:
      case short_form::struct_list: break;
    }
    print_field(*type.field(0), message);
    return true;
  }

  bool print_struct_value(const wire_message& message) {
    if (message.fields.empty()) return false;
    const wire_field& value = message.fields.back();
    if (value.field->enum_type() != nullptr) {
      if (value.bits == 0) add("null");
      return value.bits == 0;
    }
    const bool is_number = value.field->type() == pb::FieldDescriptor::TYPE_DOUBLE;
    if (is_number && !std::isfinite(std::bit_cast<double>(value.bits))) return false;
    print_field(*value.field, message);
    return true;
  }

  bool print_any(const pb::Descriptor& type, const wire_message& message) {
    const wire_field url = message.last(*type.field(0));
    const std::string_view bytes = message.last(*type.field(1)).content.value_or("");
    charge(url.content.value_or("").size() + bytes.size());
    const pb::Descriptor* packed = types_.resolve(url.content.value_or(""));
    if (packed == nullptr || !check_message({packed, as_bytes(bytes)}, types_.required)) return false;
    add("{\"@type\":");
    print_value(url);
    if (short_form_of(*packed) == short_form::none) {
      print_members(*packed, split(*packed, bytes));
    } else {
      add_name("value");
      print_message(*packed, bytes);
    }
    add("}");
    return true;
  }

  const message_types& types_;
  std::size_t left_;
  int depth_ = 0;
  std::string out_;
};

}  // namespace

result<std::string> print_readable(const message_types& types, const record_value& value, std::size_t memory_bytes) {
  if (const auto checked = check_message(value, types.required); !checked) return checked.error();
  try {
    readable_printer printer(types, memory_bytes);
    printer.print_message(*value.type, as_text(value.message));
    return printer.take();
  } catch (const error& failed) {
    return failed;
  }
}

}  // namespace jackdaw::schema::proto
