#include "schema_tags.hpp"

#include <algorithm>
#include <boost/json/array.hpp>
#include <map>
#include <set>

#include "jackdaw/schema/inline_tags.hpp"
#include "json_fields.hpp"

namespace jackdaw::registry {
namespace {

using schema::entity_type;

// Of the paths in one answer.
constexpr std::size_t found_path_bytes_max = 16 << 20;

struct tag_change {
  std::vector<std::string> added;
  std::set<std::string> removed;
  bool is_applied = false;
};
using tag_changes = std::map<std::pair<entity_type, std::string>, tag_change>;

std::string_view entity_type_name(entity_type type) { return type == entity_type::record ? "sr_record" : "sr_field"; }

refusable<tag_changes::key_type> read_entity(const boost::json::object& change) {
  const auto* entity = field(change, "schemaEntity");
  if (!entity || !entity->is_object()) return malformed("A tag change requires the object 'schemaEntity'.");
  const auto path = text_field(entity->get_object(), "entityPath");
  if (!path) return path.error();
  const auto type = text_field(entity->get_object(), "entityType");
  if (!type) return type.error();
  const std::string type_name = upper_case(type->value_or(""));
  if (!*path || (type_name != "SR_RECORD" && type_name != "SR_FIELD"))
    return malformed("A 'schemaEntity' requires an 'entityPath' and an 'entityType' of sr_record or sr_field.");
  return tag_changes::key_type{type_name == "SR_RECORD" ? entity_type::record : entity_type::field,
                               (*path)->substr((*path)->starts_with('.') ? 1 : 0)};
}

refusable<void> read_tag_changes(const boost::json::value* list, bool is_removal, tag_changes& into) {
  if (!list) return {};
  if (!list->is_array()) return malformed("Tags to add or remove must be an array.");
  for (const auto& item : list->get_array()) {
    if (!item.is_object()) return malformed("A tag change must be an object.");
    const auto entity = read_entity(item.get_object());
    if (!entity) return entity.error();
    if (!field(item.get_object(), "tags")) return malformed("A tag change requires the field 'tags'.");
    const auto tags = texts_field(item.get_object(), "tags");
    if (!tags) return tags.error();
    tag_change& change = into[*entity];
    if (is_removal) change.removed.insert(tags->begin(), tags->end());
    if (!is_removal) change.added.insert(change.added.end(), tags->begin(), tags->end());
  }
  return {};
}

// Each change applies once: where paths repeat, its tags would multiply the size of the text.
void apply_tag_change(tag_change& change, std::vector<std::string>& tags) {
  if (std::exchange(change.is_applied, true)) return;
  tags.insert(tags.end(), change.added.begin(), change.added.end());
  std::set<std::string> left_out = change.removed;
  std::erase_if(tags, [&left_out](const std::string& tag) { return !left_out.insert(tag).second; });
}

refusal unreadable_tags(const std::string& why) { return invalid_schema("Cannot read the schema's tags: " + why); }

}  // namespace

refusable<void> put_found_tags(const inquiry& q, const metadata::registered_schema& schema, boost::json::object& into) {
  std::set<std::string_view> asked;
  for (const auto& [name, value] : q.call.query) {
    if (name == "findTags") asked.insert(value);
  }
  if (asked.empty()) return {};
  boost::json::array found;
  std::size_t path_bytes = 0;
  const auto collect = [&](entity_type type, const std::string& path, const std::vector<std::string>& tags) {
    boost::json::array shown;
    for (const auto& tag : tags) {
      if (asked.contains("*") || asked.contains(tag)) shown.emplace_back(tag);
    }
    if (shown.empty() || (path_bytes += path.size()) > found_path_bytes_max) return;
    const boost::json::object entity{{"entityPath", path}, {"entityType", entity_type_name(type)}};
    found.emplace_back(boost::json::object{{"schemaEntity", entity}, {"tags", std::move(shown)}});
  };
  const auto visited = schema::visit_tags(*schema::type_named(schema.type), schema.text, collect);
  if (!visited) return unreadable_tags(visited.error().detail);
  if (path_bytes > found_path_bytes_max) return unreadable_tags("their paths exceed 16 MiB; request fewer tags");
  if (!found.empty()) into["schemaTags"] = std::move(found);
  return {};
}

refusable<std::string> with_changed_tags(schema::schema_type type, const std::string& text,
                                         const boost::json::value* to_add, const boost::json::value* to_remove) {
  tag_changes changes;
  if (const auto read = read_tag_changes(to_add, false, changes); !read) return read.error();
  if (const auto read = read_tag_changes(to_remove, true, changes); !read) return read.error();
  if (changes.empty()) return text;
  auto changed = schema::visit_tags(type, text, [&](entity_type entity, const std::string& path, auto& tags) {
    if (const auto change = changes.find({entity, path}); change != changes.end())
      apply_tag_change(change->second, tags);
  });
  if (!changed) return unreadable_tags(changed.error().detail);
  for (const auto& [entity, change] : changes) {
    if (!change.is_applied)
      return invalid_schema("The schema has no " + std::string(entity_type_name(entity.first)) + " with the path '" +
                            entity.second + "'");
  }
  return std::move(*changed);
}

}  // namespace jackdaw::registry
