#include "registration.hpp"

#include <boost/json/object.hpp>
#include <limits>

#include "candidates.hpp"
#include "compatibility_checks.hpp"
#include "contracts.hpp"
#include "jackdaw/base/guid.hpp"
#include "jackdaw/registry/headers.hpp"
#include "reserved_ids.hpp"
#include "scopes.hpp"
#include "stored_versions.hpp"

namespace jackdaw::registry {
namespace {

constexpr std::int32_t number_max = std::numeric_limits<std::int32_t>::max();

struct registration {
  subject_name subject;
  registry_mode mode = registry_mode::read_write;
  std::vector<found_version> live{};  // oldest first
  std::int32_t next_version = 1;
  bool was_completed = false;  // the answer shows what the registry added
  bool shows_guid = false;
  bool has_stored_text = false;  // which an import may have brought, and a new schema could not have
};

refusable<void> check_mode(const registration& r, const schema_request& request, const registry_table& table) {
  if (const auto writable = check_writable(table, r.subject); !writable) return writable.error();
  const bool is_import = r.mode == registry_mode::import;
  if (request.id && !is_import) return not_permitted(described(r.subject) + " is not in import mode");
  if (!request.id && is_import) return not_permitted(described(r.subject) + " is not in read-write mode");
  return {};
}

// Fills in what a user leaves out: the text of the last version, metadata, rules and the version among the properties.
refusable<void> complete(const inquiry& q, registration& r, schema_request& request) {
  const metadata::registered_schema* last = r.live.empty() ? nullptr : r.live.back().schema;
  if (request.is_blank()) {
    if (!last) return invalid_schema("Empty schema");
    request.text = last->text;
    request.type = *schema::type_named(last->type);
    request.references = last->references;
    r.was_completed = true;
  }
  if (inherit_contract(settings_in_scope(q.table, r.subject), last, request)) r.was_completed = true;
  const bool names_version = !property_of(request.metadata, version_property).empty();
  if (request.version == 0 && !names_version) return {};
  if (!request.metadata) request.metadata.emplace();
  request.metadata->properties[std::string(version_property)] = std::to_string(r.next_version);
  r.was_completed = true;
  return {};
}

rest_decision answered_with(const registration& r, std::int32_t id, std::int32_t version,
                            const metadata::registered_schema& schema) {
  boost::json::object o{{"id", id}};
  if (r.was_completed || r.shows_guid) o["version"] = version;
  // Else clients go on with the text that they sent: Protobuf's may have been another one than is stored.
  if (r.was_completed) {
    put_schema(o, schema, nullptr);
  } else if (r.shows_guid) {
    o["guid"] = guid_text(schema.guid);
  }
  return answer_json(std::move(o));
}

refusable<std::int32_t> version_for(const registration& r, std::int32_t asked) {
  const bool is_import = r.mode == registry_mode::import;
  if (asked > 0 && asked != r.next_version && !is_import)
    return invalid_schema("Version is not one more than previous version");
  if (asked <= 0 && r.next_version < 1)
    return not_permitted(described(r.subject) + " has reached the maximum version number");
  return asked > 0 ? asked : r.next_version;
}

// Of this very schema: a guid doesn't tell types apart.
std::optional<std::int32_t> known_id(const context_entry& context, const metadata::registered_schema& schema) {
  for (auto at = context.guids.lower_bound(guid_and_id{schema.guid, 0}); at != context.guids.end(); ++at) {
    if (at.key().guid != schema.guid) break;
    if (*context.schemas.find(at.key().id)->schema == schema) return at.key().id;
  }
  return std::nullopt;
}

// The one that was given, the one that the schema has in this context, or the next.
refusable<std::int32_t> id_for(const inquiry& q, const subject_name& subject, const metadata::registered_schema& schema,
                               std::optional<std::int32_t> given) {
  const context_entry* context = q.table.find_context(subject.context);
  if (given) {
    const schema_entry* there = context ? context->schemas.find(*given) : nullptr;
    if (!there || *there->schema == schema) return *given;
    return not_permitted("Overwrite new schema with id " + std::to_string(*given) + " in context " + subject.context +
                         " is not permitted.");
  }
  if (!context) return last_unavailable_id(q, 0) + 1;
  if (const auto known = known_id(*context, schema)) return *known;
  if (context->last_schema_id == number_max)
    return not_permitted("Context " + subject.context +
                         " has reached the maximum schema ID; register in another context");
  return last_unavailable_id(q, context->last_schema_id) + 1;
}

// Older versions with the same schema that were deleted make room for it, unless an import brought somebody who refers
// to them.
std::vector<std::int32_t> replaced_versions(const registry_table& table, const std::string& subject, std::int32_t id,
                                            std::int32_t version) {
  std::vector<std::int32_t> replaced;
  const subject_entry* entry = table.find_subject(subject);
  if (!entry) return replaced;
  for (const auto& [older, stored] : entry->versions) {
    const bool is_same = older < version && stored.is_deleted && stored.schema_id == id;
    if (is_same && table.referrers_of({subject, older}).empty()) replaced.push_back(older);
  }
  return replaced;
}

refusable<rest_decision> stored(const inquiry& q, const registration& r, const candidate& brought,
                                const schema_request& request) {
  const auto version = version_for(r, request.version);
  if (!version) return version.error();
  const auto id = id_for(q, r.subject, *brought.schema, request.id);
  if (!id) return id.error();
  const std::string name = r.subject.full();
  const bool is_known = q.table.find_schema(r.subject.context, *id);
  rest_decision decision = answered_with(r, *id, *version, *brought.schema);
  decision.changes.push_back(
      {metadata::subject_version_stored{name, *version, *id, is_known ? nullptr : brought.schema, q.now, false}});
  auto replaced = replaced_versions(q.table, name, *id, *version);
  if (!replaced.empty())
    decision.changes.push_back({metadata::subject_versions_deleted{name, std::move(replaced), true}});
  return decision;
}

refusable<void> check_compatible(const inquiry& q, const registration& r, const candidate& brought) {
  const auto why = why_incompatible(q, r.subject, brought, r.live, unreadable_references::omit_reasons);
  if (!why) return why.error();
  if (why->empty()) return {};
  std::string details;
  for (const auto& message : *why) details += (details.empty() ? "" : ", ") + message;
  return incompatible_schema("Schema being registered is incompatible with an earlier schema for subject \"" +
                             r.subject.full() + "\", details: [" + details + "]");
}

refusable<rest_decision> register_new(const inquiry& q, registration& r, schema_request request) {
  const bool is_import = r.mode == registry_mode::import;
  if (!is_import) {
    if (const auto completed = complete(q, r, request); !completed) return completed.error();
  }
  const bool must_normalize = q.is_set("normalize") || settings_in_scope(q.table, r.subject).normalize.value_or(false);
  const auto age = request.id || r.has_stored_text ? schema_age::old : schema_age::is_new;
  const auto brought = parse_candidate(q, r.subject, request, age, must_normalize);
  if (!brought) return brought.error();
  const auto same = find_same(q.table, r.subject, *brought->schema, {.number = request.version});
  if (same && (!request.id || *request.id == same->stored->schema_id))
    return answered_with(r, same->stored->schema_id, same->version, *same->schema);
  if (!is_import) {
    if (const auto fits = check_compatible(q, r, *brought); !fits) return fits.error();
  }
  return stored(q, r, *brought, request);
}

bool adds_contracts(const metadata::registry_settings& settings) {
  return settings.default_metadata || settings.override_metadata || settings.default_rule_set ||
         settings.override_rule_set;
}

// Repeating it changes nothing, even after the version was soft-deleted.
refusable<rest_decision> register_mirrored(const inquiry& q, const registration& r, const schema_request& request) {
  if (request.id.value_or(-1) < 0 || request.version < 1)
    return invalid_schema("A mirrored schema requires an ID and a version");
  const auto brought = parse_candidate(q, r.subject, request, schema_age::old, false);
  if (!brought) return brought.error();
  if (const auto there = find_version(q.table, r.subject, request.version, true)) {
    const auto id = there->stored->schema_id;
    if (id == *request.id &&
        find_same(q.table, r.subject, *brought->schema, {.with_deleted = true, .number = request.version}))
      return answered_with(r, id, there->version, *there->schema);
    return not_permitted("This version already exists with a different schema or ID (ID " + std::to_string(id) + ")");
  }
  if (!id_for(q, r.subject, *brought->schema, request.id))
    return not_permitted("This ID already belongs to a different schema");
  const bool is_known = q.table.find_schema(r.subject.context, *request.id);
  rest_decision decision = answered_with(r, *request.id, request.version, *brought->schema);
  decision.changes.push_back({metadata::subject_version_stored{r.subject.full(), request.version, *request.id,
                                                               is_known ? nullptr : brought->schema, q.now, false}});
  // A known ID may be a local one that returns through a link in the opposite direction.
  if (is_known) return decision;
  const context_entry* context = q.table.find_context(r.subject.context);
  if (const auto last_id = reservation_after(q, context ? context->last_schema_id : 0, *request.id))
    decision.changes.push_back({metadata::registry_context_stored{r.subject.context, *last_id, false}});
  return decision;
}

refusable<rest_decision> register_request(const inquiry& q, registration r, schema_request request) {
  const std::string name = r.subject.full();
  const subject_entry* entry = q.table.find_subject(name);
  if (entry && !entry->why_set_aside.empty()) return subject_is_set_aside(name, entry->why_set_aside);
  if (q.is_mirroring()) return register_mirrored(q, r, request);
  // What is in the registry may be registered again in every mode, and is held against nothing.
  const auto there = look_up(q, r.subject, request, {.number = request.version});
  if (!there) return there.error();
  if (const auto& found = *there) {
    const auto id = found->stored->schema_id;
    if (!adds_contracts(settings_in_scope(q.table, r.subject)) && request.id.value_or(id) == id)
      return answered_with(r, id, found->version, *found->schema);
    r.has_stored_text = true;
  }

  r.mode = mode_in_scope(q.table, r.subject);
  if (const auto allowed = check_mode(r, request, q.table); !allowed) return allowed.error();
  r.live = live_versions(q.table, r.subject);
  if (entry) r.next_version = entry->highest == number_max ? 0 : entry->highest + 1;
  return register_new(q, r, std::move(request));
}

}  // namespace

refusable<rest_decision> register_version(const inquiry& q) {
  registration r{.subject = q.subject(), .shows_guid = q.is_set(accepts_all_fields)};
  if (r.subject.subject.empty() || !is_valid_subject(r.subject.full())) return invalid_subject(r.subject.full());
  auto request = read_schema_request(q.call.body);
  if (!request) return request.error();
  return register_request(q, std::move(r), std::move(*request));
}

refusable<rest_decision> register_with_tags(const inquiry& q) {
  const subject_name subject = q.subject();
  const auto version = read_version(q.names[1]);
  if (!version) return version.error();
  if (!has_versions(q.table, subject, false)) return subject_not_found(subject.full());
  const auto found = find_version(q.table, subject, *version, false);
  if (!found) return version_not_found(*version);
  auto request = read_tags_request(q.call.body, *found->schema, *find_version(q.table, subject, 0, false)->schema);
  if (!request) return request.error();
  // Without a number, tags that an older version had would find that version, and leave the latest as it is.
  const std::int32_t highest = q.table.find_subject(subject.full())->highest;
  if (request->version <= 0 && highest < number_max) request->version = highest + 1;
  return register_request(q, {.subject = subject, .was_completed = true, .has_stored_text = true}, std::move(*request));
}

}  // namespace jackdaw::registry
