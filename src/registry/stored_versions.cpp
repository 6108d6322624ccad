#include "stored_versions.hpp"

#include <algorithm>
#include <boost/json/array.hpp>
#include <charconv>

#include "candidates.hpp"
#include "contracts.hpp"
#include "guids.hpp"
#include "json_fields.hpp"
#include "scopes.hpp"

namespace jackdaw::registry {
namespace {

found_version found_at(const registry_table& table, const subject_name& subject, std::int32_t version,
                       const stored_version& stored) {
  return {subject, version, &stored, table.find_schema(subject.context, stored.schema_id)->schema.get()};
}

// Whether a user who sent `wanted` means `stored`.
bool is_meant(const metadata::registered_schema& wanted, const metadata::registered_schema& stored) {
  if (wanted.text != stored.text || wanted.type != stored.type || wanted.references != stored.references ||
      wanted.rule_set != stored.rule_set)
    return false;
  if (wanted.metadata == stored.metadata) return true;
  if (!property_of(wanted.metadata, version_property).empty() || !stored.metadata) return false;
  metadata::schema_metadata without_version = *stored.metadata;
  without_version.properties.erase(std::string(version_property));
  return wanted.metadata.value_or(metadata::schema_metadata()) == without_version;
}

}  // namespace

refusable<std::int32_t> read_version(std::string_view text) {
  if (upper_case(text) == "LATEST" || text == "-1") return 0;
  std::int32_t version = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), version);
  if (read.ec != std::errc() || read.ptr != text.data() + text.size() || version < 1) return invalid_version(text);
  return version;
}

std::optional<found_version> find_version(const registry_table& table, const subject_name& subject,
                                          std::int32_t version, bool with_deleted) {
  const subject_entry* entry = table.find_subject(subject.full());
  if (!entry) return std::nullopt;
  const std::int32_t number = version == 0 ? entry->latest : version;
  const stored_version* stored = entry->versions.find(number);
  if (!stored || (stored->is_deleted && !with_deleted)) return std::nullopt;
  return found_at(table, subject, number, *stored);
}

std::optional<found_version> find_in_contexts(
    const registry_table& table, const subject_name& subject,
    const std::function<std::optional<found_version>(const subject_name&)>& find) {
  if (auto found = find(subject); found || !subject.is_in_default_context()) return found;
  for (const auto& [context, entry] : table.contexts()) {
    const subject_name there{context, subject.subject};
    if (context == default_context || !table.find_subject(there.full())) continue;
    if (auto found = find(there)) return found;
  }
  return std::nullopt;
}

std::optional<found_version> find_same(const registry_table& table, const subject_name& subject,
                                       const metadata::registered_schema& schema, const searched_versions& among) {
  const subject_entry* entry = table.find_subject(subject.full());
  if (!entry) return std::nullopt;
  std::optional<found_version> newest, newest_meant;
  for (const auto& [version, stored] : entry->versions) {
    if ((stored.is_deleted && !among.with_deleted) || (among.number > 0 && version != among.number)) continue;
    const found_version here = found_at(table, subject, version, stored);
    if (here.schema->guid == schema.guid && here.schema->type == schema.type) newest = here;
    if (!newest && is_meant(schema, *here.schema)) newest_meant = here;
  }
  return newest ? newest : newest_meant;
}

refusable<std::optional<found_version>> look_up(const inquiry& q, const subject_name& subject,
                                                const schema_request& request, const searched_versions& among) {
  if (request.is_blank()) return std::optional<found_version>();
  const auto& settings = settings_in_scope(q.table, subject);
  const bool must_normalize = q.is_set("normalize") || settings.normalize.value_or(false);
  const auto wanted = parse_candidate(q, subject, request, schema_age::old, must_normalize);
  if (!wanted) return wanted.error();
  if (auto found = find_same(q.table, subject, *wanted->schema, among)) return found;
  const auto latest = find_version(q.table, subject, 0, false);
  schema_request with_contract = request;
  if (!latest || !inherit_contract(settings, latest->schema, with_contract)) return std::optional<found_version>();
  metadata::registered_schema schema = *wanted->schema;
  schema.metadata = std::move(with_contract.metadata);
  schema.rule_set = std::move(with_contract.rule_set);
  schema.guid = guid_of(schema);
  return find_same(q.table, subject, schema, among);
}

bool inherit_contract(const metadata::registry_settings& settings, const metadata::registered_schema* last,
                      schema_request& request) {
  if (last && !request.metadata) request.metadata = last->metadata;
  if (last && !request.rule_set) request.rule_set = last->rule_set;
  request.metadata = merged(merged(settings.default_metadata, request.metadata), settings.override_metadata);
  request.rule_set = merged(merged(settings.default_rule_set, request.rule_set), settings.override_rule_set);
  return request.metadata || request.rule_set;
}

bool has_versions(const registry_table& table, const subject_name& subject, bool with_deleted) noexcept {
  const subject_entry* entry = table.find_subject(subject.full());
  return entry && (with_deleted ? entry->highest : entry->latest) > 0;
}

void put_schema(boost::json::object& into, const metadata::registered_schema& schema,
                const subject_name* qualify_from) {
  into["guid"] = guid_text(schema.guid);
  into["schemaType"] = schema.type;
  if (!schema.references.empty()) {
    boost::json::array references;
    for (const auto& r : schema.references) {
      const std::string subject = qualify_from ? named_from(*qualify_from, r.subject).full() : r.subject;
      references.emplace_back(boost::json::object{{"name", r.name}, {"subject", subject}, {"version", r.version}});
    }
    into["references"] = std::move(references);
  }
  if (schema.metadata) into["metadata"] = json_of(*schema.metadata);
  if (schema.rule_set) into["ruleSet"] = json_of(*schema.rule_set);
  into["schema"] = schema.text;
}

boost::json::object json_of(const inquiry& q, const found_version& found) {
  boost::json::object o;
  o["subject"] = found.subject.full();
  o["version"] = found.version;
  o["id"] = found.stored->schema_id;
  put_schema(o, *found.schema, q.text("referenceFormat") == "qualified" ? &found.subject : nullptr);
  o["ts"] = found.stored->registered_at.value;
  if (found.stored->is_deleted) o["deleted"] = true;
  return o;
}

}  // namespace jackdaw::registry
