#include "json_writer.hpp"

#include <cmath>

namespace jackdaw::console {
namespace {

void write_json_scalar(protocol::json_printer& out, const json_scalar& scalar) {
  if (const auto* text = std::get_if<std::string>(&scalar)) return out.value(std::string_view(*text));
  if (const auto* integer = std::get_if<std::int64_t>(&scalar)) return out.value(*integer);
  if (const auto* flag = std::get_if<bool>(&scalar)) return out.value(*flag);
  const auto* number = std::get_if<double>(&scalar);
  if (number != nullptr && std::isfinite(*number)) return out.value(*number);
  out.null();
}

}  // namespace

void write_json_fields(protocol::json_printer& out, const json_type& type, const void* object) {
  for (const auto& member : type.fields) {
    out.key(member.name);
    member.visit(object, [&](std::string_view, const void* value) { write_json(out, *member.type, value); });
  }
}

void write_json(protocol::json_printer& out, const json_type& type, const void* value) {
  bool is_empty = true;
  const auto write_element = [&](std::string_view key, const void* element) {
    if (type.kind == json_kind::map) out.key(key);
    write_json(out, *type.element, element);
    is_empty = false;
  };
  switch (type.kind) {
    case json_kind::nullable:
      type.for_each(value, write_element);
      if (is_empty) out.null();
      return;
    case json_kind::array:
      out.begin_array();
      type.for_each(value, write_element);
      return out.end_array();
    case json_kind::map:
      out.begin_object();
      type.for_each(value, write_element);
      return out.end_object();
    case json_kind::object:
      out.begin_object();
      write_json_fields(out, type, value);
      return out.end_object();
    default: return write_json_scalar(out, scalar_of(type, value));
  }
}

}  // namespace jackdaw::console
