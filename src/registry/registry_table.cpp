#include "jackdaw/registry/registry_table.hpp"

#include <algorithm>
#include <variant>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/schema/compatibility.hpp"
#include "jackdaw/schema/schema.hpp"
#include "modes.hpp"
#include "sizes.hpp"
#include "subject_name.hpp"

namespace jackdaw::registry {
namespace {

std::size_t subject_bytes(std::string_view name) noexcept {
  return map_node_bytes + sizeof(subject_entry) + name.size();
}

std::size_t scope_bytes(std::string_view scope) noexcept { return map_node_bytes + sizeof(std::string) + scope.size(); }

std::size_t schema_bytes(const metadata::registered_schema& schema) noexcept {
  return 2 * map_node_bytes + sizeof(schema_entry) + bytes_of(schema);
}

subject_version target_of(const metadata::schema_reference& reference, const std::string& referrer) {
  return {named_from(parse_subject(referrer), reference.subject).full(), reference.version};
}

}  // namespace

void registry_table::replay(const metadata::registry_change& change) {
  std::visit([this](const auto& what) { on(what); }, change.what);
}

registry_table registry_table::share() {
  registry_table copy = *this;
  // What both have in common may no longer be changed in place, by either.
  edit_ = metadata::edit_id::fresh();
  copy.edit_ = metadata::edit_id::fresh();
  return copy;
}

const schema_entry* registry_table::find_schema(std::string_view context, std::int32_t id) const noexcept {
  const context_entry* entry = contexts_.find(context);
  return entry ? entry->schemas.find(id) : nullptr;
}

const metadata::registry_settings* registry_table::find_settings(std::string_view scope) const noexcept {
  const auto* settings = settings_.find(scope);
  return settings ? settings->get() : nullptr;
}

std::vector<subject_version> registry_table::referrers_of(const subject_version& target) const {
  std::vector<subject_version> found;
  for (auto at = references_.lower_bound(reference_edge{target, {}}); at != references_.end(); ++at) {
    if (at.key().target != target) break;
    found.push_back(at.key().referrer);
  }
  return found;
}

subject_entry& registry_table::subject(const std::string& name) {
  if (auto* entry = subjects_.mutate(edit_, name)) return *entry;
  subjects_.set(edit_, name, {});
  bytes_ += subject_bytes(name);
  return *subjects_.mutate(edit_, name);
}

context_entry& registry_table::context(const std::string& name) {
  if (auto* entry = contexts_.mutate(edit_, name)) return *entry;
  contexts_.set(edit_, name, {});
  bytes_ += map_node_bytes + sizeof(context_entry) + name.size();
  return *contexts_.mutate(edit_, name);
}

void registry_table::set_aside(const std::string& name, std::string why) {
  subject(name).why_set_aside = why;
  invalid_records_.push_back({name, std::move(why)});
}

// ---- versions

std::string registry_table::why_unfit(const metadata::subject_version_stored& change) const {
  const std::string what = "version " + std::to_string(change.version) + " with id " + std::to_string(change.schema_id);
  if (change.version < 1 || change.schema_id < 0) return what + " has an invalid version number or ID";
  const schema_entry* there = find_schema(parse_subject(change.subject).context, change.schema_id);
  if (!change.schema)
    return there ? std::string() : what + " was stored without a schema, and no other version has that ID";
  if (there && there->schema->guid != change.schema->guid)
    return what + " conflicts with a different schema that has the same ID";
  if (!schema::type_named(change.schema->type))
    return what + " was stored with the unknown type " + change.schema->type;
  return {};
}

void registry_table::on(const metadata::subject_version_stored& change) {
  if (std::string why = why_unfit(change); !why.empty()) return set_aside(change.subject, std::move(why));
  const subject_version at{change.subject, change.version};
  add_schema_use(change);  // first: an id that stays may not lose its schema in between
  subject_entry& entry = subject(change.subject);
  if (const stored_version* old = entry.versions.find(change.version)) {
    if (!old->is_deleted) set_references(at, old->schema_id, false);
    if (old->schema_id != change.schema_id) drop_schema_use(at, old->schema_id);
  } else {
    bytes_ += version_bytes(change.subject);
  }
  entry.versions.set(edit_, change.version, {change.schema_id, change.registered_at, change.is_deleted});
  entry.highest = std::max(entry.highest, change.version);
  if (change.is_deleted) return;
  entry.latest = std::max(entry.latest, change.version);
  set_references(at, change.schema_id, true);
}

void registry_table::add_schema_use(const metadata::subject_version_stored& change) {
  context_entry& in = context(parse_subject(change.subject).context);
  in.is_removed = false;
  in.last_schema_id = std::max(in.last_schema_id, change.schema_id);
  schema_entry* entry = in.schemas.mutate(edit_, change.schema_id);
  if (!entry) {
    in.schemas.set(edit_, change.schema_id, {change.schema, {}});
    in.guids.set(edit_, {change.schema->guid, change.schema_id}, {});
    bytes_ += schema_bytes(*change.schema);
    entry = in.schemas.mutate(edit_, change.schema_id);
  }
  entry->versions.set(edit_, {change.subject, change.version}, {});
}

void registry_table::drop_schema_use(const subject_version& at, std::int32_t schema_id) {
  context_entry& in = context(parse_subject(at.subject).context);
  schema_entry* entry = in.schemas.mutate(edit_, schema_id);
  JD_ASSERT(entry, at.subject, at.version, schema_id);
  entry->versions.erase(edit_, at);
  if (!entry->versions.empty()) return;
  bytes_ -= schema_bytes(*entry->schema);
  in.guids.erase(edit_, guid_and_id{entry->schema->guid, schema_id});
  in.schemas.erase(edit_, schema_id);
}

void registry_table::set_references(const subject_version& from, std::int32_t schema_id, bool are_there) {
  const schema_entry* entry = find_schema(parse_subject(from.subject).context, schema_id);
  JD_ASSERT(entry, from.subject, from.version, schema_id);
  for (const auto& reference : entry->schema->references) {
    reference_edge edge{target_of(reference, from.subject), from};
    if (are_there) {
      references_.set(edit_, std::move(edge), {});
    } else {
      references_.erase(edit_, edge);
    }
  }
}

// ---- deletion

void registry_table::on(const metadata::subject_versions_deleted& change) {
  subject_entry* entry = subjects_.mutate(edit_, change.subject);
  if (!entry) {
    invalid_records_.push_back({change.subject, "a delete record refers to a subject with no versions"});
    return;
  }
  for (const std::int32_t version : change.versions) {
    if (entry->versions.find(version)) continue;
    return set_aside(change.subject,
                     "a delete record refers to version " + std::to_string(version) + ", which does not exist");
  }
  for (const std::int32_t version : change.versions) {
    const subject_version at{change.subject, version};
    change.is_permanent ? forget_version(*entry, at) : delete_softly(*entry, at);
  }
  entry->latest = entry->highest = 0;
  for (const auto& [version, stored] : entry->versions) {
    entry->highest = version;
    if (!stored.is_deleted) entry->latest = version;
  }
  if (!entry->versions.empty() || !change.is_permanent) return;
  bytes_ -= subject_bytes(change.subject);
  subjects_.erase(edit_, change.subject);
}

void registry_table::forget_version(subject_entry& entry, const subject_version& at) {
  if (!entry.versions.find(at.version)) return;  // named twice
  const stored_version old = *entry.versions.find(at.version);
  if (!old.is_deleted) set_references(at, old.schema_id, false);
  drop_schema_use(at, old.schema_id);
  entry.versions.erase(edit_, at.version);
  bytes_ -= version_bytes(at.subject);
}

void registry_table::delete_softly(subject_entry& entry, const subject_version& at) {
  stored_version& stored = *entry.versions.mutate(edit_, at.version);
  if (stored.is_deleted) return;
  set_references(at, stored.schema_id, false);
  stored.is_deleted = true;
}

void registry_table::on(const metadata::subject_set_aside& change) {
  subject(change.subject).why_set_aside = change.why;
}

// ---- settings, modes and contexts

void registry_table::on(const metadata::registry_settings_stored& change) {
  const auto& settings = change.settings;
  if (settings && settings->compatibility_level && !schema::compatibility_named(*settings->compatibility_level)) {
    invalid_records_.push_back({change.scope, "invalid compatibility level " + *settings->compatibility_level});
    return;
  }
  if (const auto* old = settings_.find(change.scope)) {
    bytes_ -= scope_bytes(change.scope) + bytes_of(**old);
    settings_.erase(edit_, change.scope);
  }
  if (!settings) return;
  bytes_ += scope_bytes(change.scope) + bytes_of(*settings);
  settings_.set(edit_, change.scope, std::make_shared<const metadata::registry_settings>(*settings));
}

void registry_table::on(const metadata::registry_mode_stored& change) {
  if (change.mode && !mode_named(*change.mode)) {
    invalid_records_.push_back({change.scope, "invalid mode " + *change.mode});
    return;
  }
  if (modes_.erase(edit_, change.scope)) bytes_ -= scope_bytes(change.scope);
  if (!change.mode) return;
  bytes_ += scope_bytes(change.scope);
  modes_.set(edit_, change.scope, *change.mode);
}

void registry_table::on(const metadata::registry_context_stored& change) {
  context_entry& entry = context(change.context);
  if (change.is_removed && !entry.schemas.empty()) {
    invalid_records_.push_back({change.context, "a delete record refers to a context that still contains schemas"});
    return;
  }
  entry.last_schema_id = std::max(entry.last_schema_id, change.last_schema_id);
  entry.is_removed = change.is_removed;
}

}  // namespace jackdaw::registry
