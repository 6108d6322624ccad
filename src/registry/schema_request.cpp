#include "schema_request.hpp"

#include <boost/json/array.hpp>
#include <set>

#include "contracts.hpp"
#include "json_fields.hpp"
#include "schema_tags.hpp"

namespace jackdaw::registry {
namespace {

refusable<metadata::schema_reference> read_reference(const boost::json::value& from) {
  if (!from.is_object()) return malformed("A reference must be an object.");
  const auto& o = from.get_object();
  auto name = text_field(o, "name");
  if (!name) return name.error();
  auto subject = text_field(o, "subject");
  if (!subject) return subject.error();
  const auto version = int_field(o, "version");
  if (!version) return version.error();
  if (!*name || !*subject || !*version) return invalid_schema("A reference requires a name, a subject and a version.");
  return metadata::schema_reference{std::move(**name), std::move(**subject), **version};
}

refusable<std::vector<metadata::schema_reference>> read_references(const boost::json::object& o) {
  std::vector<metadata::schema_reference> references;
  const auto* value = field(o, "references");
  if (!value) return references;
  if (!value->is_array()) return malformed("The field 'references' must be an array.");
  for (const auto& item : value->get_array()) {
    auto reference = read_reference(item);
    if (!reference) return reference.error();
    references.push_back(std::move(*reference));
  }
  return references;
}

refusable<void> read_numbers(const boost::json::object& o, schema_request& into) {
  const auto id = int_field(o, "id");
  if (!id) return id.error();
  if (*id && **id >= 0) into.id = **id;
  const auto version = int_field(o, "version");
  if (!version) return version.error();
  into.version = version->value_or(0);
  return {};
}

refusable<void> read_contract(const boost::json::object& o, schema_request& into) {
  auto contract_metadata = read_metadata(field(o, "metadata"));
  if (!contract_metadata) return contract_metadata.error();
  into.metadata = std::move(*contract_metadata);
  auto rule_set = read_rule_set(field(o, "ruleSet"));
  if (!rule_set) return rule_set.error();
  into.rule_set = std::move(*rule_set);
  return {};
}

refusable<void> read_tag_fields(const boost::json::object& o, schema_request& into) {
  if (const auto* propagates = field(o, "propagateSchemaTags"); propagates && *propagates != false)
    return unsupported("the field 'propagateSchemaTags'", "specify the tags in 'schemaTagsToAdd' or in the schema");
  auto text = with_changed_tags(into.type, into.text, field(o, "schemaTagsToAdd"), field(o, "schemaTagsToRemove"));
  if (!text) return text.error();
  into.text = std::move(*text);
  return {};
}

refusable<void> read_rule_changes(const boost::json::object& o, const metadata::registered_schema& latest,
                                  schema_request& into) {
  const auto to_merge = read_rule_set(field(o, "rulesToMerge"));
  if (!to_merge) return to_merge.error();
  const auto to_remove = texts_field(o, "rulesToRemove");
  if (!to_remove) return to_remove.error();
  if (!*to_merge && to_remove->empty()) return {};
  if (into.rule_set) return invalid_rule_set("send either 'ruleSet', or 'rulesToMerge' and 'rulesToRemove'");
  auto& all = into.rule_set.emplace(merged(latest.rule_set, *to_merge).value_or(metadata::schema_rule_set()));
  const std::set<std::string> removed(to_remove->begin(), to_remove->end());
  for (auto* rules : {&all.migration_rules, &all.domain_rules, &all.encoding_rules})
    std::erase_if(*rules, [&removed](const auto& rule) { return removed.contains(rule.name); });
  return {};
}

}  // namespace

refusable<schema_request> read_schema_request(std::string_view body) {
  const auto o = read_object(body);
  if (!o) return o.error();
  schema_request request;
  if (const auto read = read_numbers(*o, request); !read) return read.error();
  const auto type_name = text_field(*o, "schemaType");
  if (!type_name) return type_name.error();
  const auto type = schema::type_named(type_name->value_or("AVRO"));
  if (!type) return invalid_schema("Invalid schema type " + **type_name);
  request.type = *type;
  auto text = text_field(*o, "schema");
  if (!text) return text.error();
  request.text = std::move(*text).value_or("");
  auto references = read_references(*o);
  if (!references) return references.error();
  request.references = std::move(*references);
  if (const auto read = read_contract(*o, request); !read) return read.error();
  if (const auto read = read_tag_fields(*o, request); !read) return read.error();
  return request;
}

refusable<schema_request> read_tags_request(std::string_view body, const metadata::registered_schema& tagged,
                                            const metadata::registered_schema& latest) {
  const auto o = read_object(body);
  if (!o) return o.error();
  if (o->empty()) return empty_body(R"({"tagsToAdd": [{"schemaEntity": {…}, "tags": ["PII"]}]})");
  static const std::set<std::string_view> known{"newVersion", "tagsToAdd",    "tagsToRemove", "metadata",
                                                "ruleSet",    "rulesToMerge", "rulesToRemove"};
  for (const auto& sent : *o) {
    if (!sent.value().is_null() && !known.contains(sent.key()))
      return unsupported("the field '" + std::string(sent.key()) + "'",
                         "specify tags in 'tagsToAdd' or 'tagsToRemove'");
  }
  schema_request request;
  request.type = *schema::type_named(tagged.type);
  request.references = tagged.references;
  const auto version = int_field(*o, "newVersion");
  if (!version) return version.error();
  request.version = version->value_or(0);
  auto text = with_changed_tags(request.type, tagged.text, field(*o, "tagsToAdd"), field(*o, "tagsToRemove"));
  if (!text) return text.error();
  request.text = std::move(*text);
  if (const auto read = read_contract(*o, request); !read) return read.error();
  if (const auto read = read_rule_changes(*o, latest, request); !read) return read.error();
  return request;
}

}  // namespace jackdaw::registry
