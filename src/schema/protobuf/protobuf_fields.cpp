#include "jackdaw/schema/protobuf_fields.hpp"

#include <google/protobuf/descriptor.pb.h>

#include "protobuf/declarations.hpp"
#include "protobuf/options.hpp"
#include "protobuf/source.hpp"

namespace jackdaw::schema {
namespace {

void add_field_names(const proto::message_declarations& messages, std::set<std::string>& names) {
  for (const auto& message : messages) {
    if (message.options().map_entry()) continue;  // no user has named its `key` and `value`
    for (const auto& field : message.field()) names.insert(field.name());
    add_field_names(message.nested_type(), names);
  }
}

}  // namespace

result<std::set<std::string>> protobuf_field_names(std::string_view text) {
  const auto read = proto::read_source(text, "The Protobuf schema");
  if (!read) return read.error();
  proto::keep_meaningful_options(*(*read)->file);  // interprets `map_entry`, which texts of descriptions spell out
  std::set<std::string> names;
  add_field_names((*read)->file->message_type(), names);
  return names;
}

}  // namespace jackdaw::schema
