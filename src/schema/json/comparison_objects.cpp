#include <fmt/format.h>

#include <algorithm>

#include "json/comparison.hpp"

namespace jackdaw::schema::json_schema {
namespace {

const property* named_property(const object_rules& rules, const property& like) {
  const property* found = rules.find(like.name);
  return found == nullptr || found->schema == nullptr ? nullptr : found;  // one that is only required counts as unnamed
}

bool has_all_names(const std::unordered_set<std::string>& names, const std::unordered_set<std::string>& of) {
  return std::all_of(of.begin(), of.end(), [&](const std::string& name) { return names.contains(name); });
}

}  // namespace

void comparison::compare_objects(const object_rules& writer, const object_rules& reader) {
  look_up(writer.properties.size() + reader.properties.size() + reader.required_by.size() + reader.schemas_by.size());
  compare_required(writer, reader);
  compare_properties(writer, reader);
  compare_dependencies(writer, reader);
  compare_others(writer.additional, reader.additional, "additionalProperties", "ADDITIONAL_PROPERTIES");
  compare_others(writer.unevaluated, reader.unevaluated, "unevaluatedProperties", "UNEVALUATED_PROPERTIES");
  compare_range(writer.size, reader.size, "Properties", "PROPERTIES");
}

void comparison::compare_required(const object_rules& writer, const object_rules& reader) {
  const differences::place place(found_, "required");
  for (const property& now : reader.properties) {
    if (!now.is_required || now.schema == nullptr || now.schema->has_default) continue;
    const property* before = named_property(writer, now);
    if (before != nullptr && !before->is_required) found_.add("REQUIRED_ATTRIBUTE_ADDED", now.name);
  }
}

void comparison::compare_properties(const object_rules& writer, const object_rules& reader) {
  const differences::place properties(found_, "properties");
  for (const property& before : writer.properties) {
    if (found_.is_done()) return;
    if (before.schema == nullptr) continue;
    const differences::place place(found_, before.name);
    if (const property* now = named_property(reader, before)) {
      compare(before.schema, now->schema);
    } else {
      compare_removed_property(before, reader);
    }
  }
  for (const property& now : reader.properties) {
    if (found_.is_done()) return;
    if (now.schema == nullptr || named_property(writer, now) != nullptr) continue;
    const differences::place place(found_, now.name);
    compare_added_property(writer, now);
  }
}

// The name is held against all patterns.
std::optional<content_model> comparison::model_of(const object_rules& rules, const property& like) {
  steps_ += rules.patterns.size() * steps_to_read(like.name);
  if (is_exhausted()) return std::nullopt;
  return content_model_of(rules, like.name);
}

// Only the reader's model counts: what it doesn't name may still come.
void comparison::compare_removed_property(const property& removed, const object_rules& reader) {
  if (policy_ == compatibility_policy::lenient) return;
  const facet value = facet_of(removed.schema);
  const std::optional<content_model> model = model_of(reader, removed);
  if (!model) return found_.add("TYPE_CHANGED");
  if (model->is_open || value.kind == facet_kind::nothing) return;
  if (model->is_closed()) return found_.add("PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL");
  if (is_readable(value, model->others)) return;
  compare(value, model->others);
  found_.add("PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL");
}

// Only the writer's model counts: if it is open, anything may be there under the new name.
void comparison::compare_added_property(const object_rules& writer, const property& added) {
  const bool has_default = added.schema->has_default;
  if (policy_ == compatibility_policy::lenient && (!added.is_required || has_default)) return;
  const facet value = facet_of(added.schema);
  const std::optional<content_model> model = model_of(writer, added);
  if (!model) return found_.add("TYPE_CHANGED");
  if (model->is_open) {
    if (value.kind == facet_kind::anything && (!added.is_required || has_default)) return;
    const std::string_view need = !added.is_required ? "OPTIONAL_PROPERTY"
                                  : has_default      ? "REQUIRED_PROPERTY_WITH_DEFAULT"
                                                     : "REQUIRED_PROPERTY";
    return found_.add(fmt::format("{}_ADDED_TO_OPEN_CONTENT_MODEL", need));
  }
  if (!model->is_closed() && !is_readable(model->others, value)) {
    compare(model->others, value);
    found_.add("PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL");
  }
  if (added.is_required && !has_default) found_.add("REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL");
}

void comparison::compare_dependencies(const object_rules& writer, const object_rules& reader) {
  const differences::place dependencies(found_, "dependencies");
  for (const auto& [name, needed] : reader.required_by) {
    look_up(needed.size());
    const auto before = writer.required_by.find(name);
    if (before == writer.required_by.end()) {
      found_.add("DEPENDENCY_ARRAY_ADDED", name);
    } else if (!has_all_names(before->second, needed)) {
      found_.add(has_all_names(needed, before->second) ? "DEPENDENCY_ARRAY_EXTENDED" : "DEPENDENCY_ARRAY_CHANGED",
                 name);
    }
  }
  for (const auto& [name, schema] : reader.schemas_by) {
    const auto before = writer.schemas_by.find(name);
    const differences::place place(found_, name);
    if (before == writer.schemas_by.end()) {
      found_.add("DEPENDENCY_SCHEMA_ADDED");
    } else {
      compare(before->second, schema);
    }
  }
}

void comparison::compare_others(node_ptr writer, node_ptr reader, std::string_view keyword, std::string_view kind) {
  const facet from = facet_of(writer);
  const facet to = facet_of(reader);
  if (from.kind == facet_kind::nothing || to.kind == facet_kind::anything) return;
  const differences::place place(found_, keyword);
  if (to.kind == facet_kind::nothing) return found_.add(fmt::format("{}_REMOVED", kind));
  if (from.kind == facet_kind::anything) return found_.add(fmt::format("{}_NARROWED", kind));
  compare(from, to);
}

}  // namespace jackdaw::schema::json_schema
