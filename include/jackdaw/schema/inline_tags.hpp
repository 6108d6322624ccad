// Tags that stand in a schema's text, on its records and fields: "confluent:tags" in Avro and JSON Schema, the options
// `confluent.message_meta` and `confluent.field_meta` in Protobuf.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema {

// Every field's path repeats its record's, so long paths would multiply the size of a schema.
inline constexpr std::size_t entity_path_bytes_max = 2048;

enum class entity_type : bool { record, field };

// Gets the tags of one record or field, and may change them. Paths are "shop.Order.id" in Avro, "Order.id" in Protobuf
// (without the package), and "object.id" in JSON Schema.
using tag_visitor = std::function<void(entity_type type, const std::string& path, std::vector<std::string>& tags)>;

// Visits all records and fields, and returns the text with the tags that the visitor left. errc::too_large if a path is
// longer than entity_path_bytes_max.
result<std::string> visit_tags(schema_type type, std::string_view text, const tag_visitor& visit);

}  // namespace jackdaw::schema
