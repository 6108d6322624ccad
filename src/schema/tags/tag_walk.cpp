#include "tags/tag_walk.hpp"

#include <fmt/format.h>

namespace jackdaw::schema {

std::string tag_walk::path_below(std::string_view parent, std::string_view name) {
  has_long_path_ = has_long_path_ || parent.size() + name.size() >= entity_path_bytes_max;
  if (has_long_path_) return {};
  return parent.empty() ? std::string(name) : fmt::format("{}.{}", parent, name);
}

std::optional<tag_walk::tag_list> tag_walk::visit(entity_type type, const std::string& path,
                                                  const tag_list& tags) const {
  if (has_long_path_) return std::nullopt;
  tag_list visited = tags;
  visit_(type, path, visited);
  return visited == tags ? std::nullopt : std::optional(std::move(visited));
}

result<void> tag_walk::outcome() const {
  if (!has_long_path_) return {};
  return fail(errc::too_large, fmt::format("the path of a field is longer than {} bytes", entity_path_bytes_max));
}

result<std::string> visit_tags(schema_type type, std::string_view text, const tag_visitor& visit) {
  tag_walk walk(visit);
  auto visited = type == schema_type::protobuf ? visit_protobuf_tags(text, walk) : visit_json_tags(type, text, walk);
  if (const auto walked = walk.outcome(); !walked) return walked.error();
  return visited;
}

}  // namespace jackdaw::schema
