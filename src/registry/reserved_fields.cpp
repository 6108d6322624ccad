#include "reserved_fields.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <set>
#include <string_view>

#include "contracts.hpp"
#include "jackdaw/base/text.hpp"
#include "jackdaw/schema/protobuf_fields.hpp"

namespace jackdaw::registry {
namespace {

std::set<std::string> reserved_names(const metadata::registered_schema& schema) {
  const auto names = list_items(property_of(schema.metadata, reserved_property));
  return {names.begin(), names.end()};
}

// "fields" of an Avro record, "properties" of a JSON schema.
std::set<std::string> json_fields(std::string_view text) {
  std::set<std::string> names;
  boost::system::error_code failure;
  boost::json::parse_options options;
  options.max_depth = 1024;  // more than a schema may have
  const auto value = boost::json::parse(text, failure, {}, options);
  if (failure || !value.is_object()) return names;
  if (const auto* fields = value.get_object().if_contains("fields"); fields && fields->is_array()) {
    for (const auto& field : fields->get_array()) {
      const auto* name = field.is_object() ? field.get_object().if_contains("name") : nullptr;
      if (name && name->is_string()) names.emplace(name->get_string());
    }
  }
  if (const auto* properties = value.get_object().if_contains("properties"); properties && properties->is_object()) {
    for (const auto& property : properties->get_object()) names.emplace(property.key());
  }
  return names;
}

std::set<std::string> field_names(const metadata::registered_schema& schema) {
  if (schema.type != "PROTOBUF") return json_fields(schema.text);
  auto names = schema::protobuf_field_names(schema.text);
  return names ? std::move(*names) : std::set<std::string>();
}

}  // namespace

std::vector<std::string> reserved_field_faults(const metadata::registered_schema& schema,
                                               const metadata::registered_schema* last) {
  std::vector<std::string> faults;
  const auto reserved = reserved_names(schema);
  if (last) {
    for (const auto& name : reserved_names(*last)) {
      if (reserved.contains(name)) continue;
      faults.push_back("The new schema has reserved field " + name +
                       " removed from its metadata which is present in the old schema's metadata.");
    }
  }
  if (reserved.empty()) return faults;
  const auto fields = field_names(schema);
  for (const auto& name : reserved) {
    if (fields.contains(name))
      faults.push_back("The new schema has field that conflicts with the reserved field " + name + ".");
  }
  return faults;
}

}  // namespace jackdaw::registry
