// Serializes described types. Invalid UTF-8 becomes U+FFFD, and a number that is not finite becomes null.
#pragma once

#include "jackdaw/protocol/json_printer.hpp"
#include "json_type.hpp"

namespace jackdaw::console {

void write_json(protocol::json_printer& out, const json_type& type, const void* value);
// Writes an object's fields without the braces.
void write_json_fields(protocol::json_printer& out, const json_type& type, const void* object);

template <class T>
std::string to_json(const T& value) {
  protocol::json_printer out;
  write_json(out, type_of<T>(), &value);
  return out.text();
}

}  // namespace jackdaw::console
