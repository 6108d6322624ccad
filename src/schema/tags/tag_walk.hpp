// What the walks over the tags of all three types of schema share.
#pragma once

#include <optional>

#include "jackdaw/schema/inline_tags.hpp"

namespace jackdaw::schema {

class tag_walk {
 public:
  using tag_list = std::vector<std::string>;

  explicit tag_walk(const tag_visitor& visit) : visit_(visit) {}

  // "parent.name". A path that is too long fails the walk, and comes back empty.
  std::string path_below(std::string_view parent, std::string_view name);
  // The entity's new tags, if the visitor changed them.
  std::optional<tag_list> visit(entity_type type, const std::string& path, const tag_list& tags) const;
  result<void> outcome() const;

 private:
  const tag_visitor& visit_;
  bool has_long_path_ = false;
};

// For Avro and JSON Schema, whose texts are both JSON.
result<std::string> visit_json_tags(schema_type type, std::string_view text, tag_walk& walk);
result<std::string> visit_protobuf_tags(std::string_view text, tag_walk& walk);

}  // namespace jackdaw::schema
