// Tags in the texts of Avro and JSON Schema.
#include <unordered_map>

#include "json/value.hpp"
#include "tags/tag_walk.hpp"

namespace jackdaw::schema {
namespace json_schema {
namespace {

constexpr std::string_view tags_member = "confluent:tags";

// Null if `value` is no object, or has no such member.
const json_value& member_or_null(const json_value& value, std::string_view name) {
  static const json_value null;
  const json_value* found = value.object() == nullptr ? nullptr : value.object()->find(name);
  return found == nullptr ? null : *found;
}

std::string_view text_or_empty(const json_value& value) { return value.text() == nullptr ? "" : *value.text(); }
json_array items_or_none(const json_value& value) { return value.array() == nullptr ? json_array() : *value.array(); }
json_list<json_member> members_or_none(const json_value& value) {
  return value.object() == nullptr ? json_list<json_member>() : value.object()->members();
}

std::string as_json_string(std::string_view text) {
  return write_json_text(json_text_value(text), member_order::as_written);
}

// Its recursion is as deep as the text, which the parser limits to nesting_max.
class json_tag_editor {
 public:
  explicit json_tag_editor(tag_walk& walk) : walk_(walk) {}

  void walk_avro(const json_value& schema, std::string_view name_space) {
    for (const json_value& branch : items_or_none(schema)) walk_avro(branch, name_space);
    if (schema.object() == nullptr) return;
    if (member_or_null(schema, "fields").array() != nullptr) return walk_avro_record(schema, name_space);
    for (const std::string_view inner : {"type", "items", "values"})
      walk_avro(member_or_null(schema, inner), name_space);
  }

  void walk_json_schema(const json_value& schema, const std::string& path) {
    if (schema.object() == nullptr) return;
    for (const auto& [keyword, step] : {std::pair("allOf", "allof"), {"anyOf", "anyof"}, {"oneOf", "oneof"}}) {
      std::size_t position = 0;
      for (const json_value& part : items_or_none(member_or_null(schema, keyword)))
        walk_json_schema(part, walk_.path_below(walk_.path_below(path, step), std::to_string(position++)));
    }
    for (const std::string_view keyword : {"definitions", "$defs"}) {
      for (const json_member& named : members_or_none(member_or_null(schema, keyword)))
        walk_json_schema(named.value, walk_.path_below(walk_.path_below(path, keyword), named.name));
    }
    if (const json_value& items = member_or_null(schema, "items"); items.object() != nullptr)
      walk_json_schema(items, walk_.path_below(path, "array"));
    const json_value& properties = member_or_null(schema, "properties");
    if (properties.object() == nullptr) return;
    const std::string record = walk_.path_below(path, "object");
    visit(entity_type::record, record, schema);
    for (const json_member& property : members_or_none(properties)) {
      const std::string field = walk_.path_below(record, property.name);
      visit(entity_type::field, field, property.value);
      walk_json_schema(property.value, field);
    }
  }

  // Numbers keep their spelling, and members their order.
  void write(const json_value& value, std::string& out) const {
    if (value.object() != nullptr) return write_object(value, out);
    if (value.array() == nullptr) {
      out += write_json_text(value, member_order::as_written);
      return;
    }
    out += '[';
    for (const json_value& item : *value.array()) {
      if (out.back() != '[') out += ',';
      write(item, out);
    }
    out += ']';
  }

 private:
  void walk_avro_record(const json_value& schema, std::string_view name_space) {
    std::string_view name = text_or_empty(member_or_null(schema, "name"));
    if (const auto* own = member_or_null(schema, "namespace").text()) name_space = *own;
    if (const auto dot = name.rfind('.'); dot != std::string_view::npos) {
      name_space = name.substr(0, dot);
      name.remove_prefix(dot + 1);
    }
    const std::string record = walk_.path_below(name_space, name);
    visit(entity_type::record, record, schema);
    for (const json_value& field : items_or_none(member_or_null(schema, "fields"))) {
      visit(entity_type::field, walk_.path_below(record, text_or_empty(member_or_null(field, "name"))), field);
      walk_avro(member_or_null(field, "type"), name_space);
    }
  }

  // In JSON Schema one object may be both a field and a record, and is then visited twice.
  void visit(entity_type type, const std::string& path, const json_value& entity) {
    if (entity.object() == nullptr) return;
    tag_walk::tag_list tags;
    for (const json_value& tag : items_or_none(member_or_null(entity, tags_member))) {
      if (tag.text() != nullptr) tags.emplace_back(*tag.text());
    }
    if (const auto earlier = changed_.find(&entity); earlier != changed_.end()) tags = earlier->second;
    if (auto now = walk_.visit(type, path, tags)) changed_[&entity] = std::move(*now);
  }

  void write_object(const json_value& value, std::string& out) const {
    const auto changed = changed_.find(&value);
    const auto begin_member = [&out](std::string_view name) {
      out += (out.back() == '{' ? "" : ",") + as_json_string(name) + ':';
    };
    out += '{';
    for (const json_member& member : value.object()->members()) {
      if (changed != changed_.end() && member.name == tags_member) continue;
      begin_member(member.name);
      write(member.value, out);
    }
    if (changed != changed_.end() && !changed->second.empty()) {
      begin_member(tags_member);
      out += '[';
      for (const std::string& tag : changed->second) out += (out.back() == '[' ? "" : ",") + as_json_string(tag);
      out += ']';
    }
    out += '}';
  }

  tag_walk& walk_;
  std::unordered_map<const json_value*, tag_walk::tag_list> changed_;
};

}  // namespace
}  // namespace json_schema

result<std::string> visit_json_tags(schema_type type, std::string_view text, tag_walk& walk) {
  const auto document = json_schema::read_json_document(text);
  if (!document) return document.error();
  json_schema::json_tag_editor editor(walk);
  if (type == schema_type::avro) {
    editor.walk_avro((*document)->root(), "");
  } else {
    editor.walk_json_schema((*document)->root(), "");
  }
  std::string edited;
  editor.write((*document)->root(), edited);
  return edited;
}

}  // namespace jackdaw::schema
