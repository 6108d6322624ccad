#include "deletion.hpp"

#include <boost/json/array.hpp>

#include "policies.hpp"
#include "scopes.hpp"
#include "stored_versions.hpp"

namespace jackdaw::registry {
namespace {

// What was configured for a subject goes with its last version.
void forget_subject(const registry_table& table, const std::string& name,
                    std::vector<metadata::registry_change>& changes) {
  if (table.find_settings(name)) changes.push_back({metadata::registry_settings_stored{name, std::nullopt}});
  store_policy(table, name, std::nullopt, changes);
  if (table.find_mode(name)) changes.push_back({metadata::registry_mode_stored{name, std::nullopt}});
}

refusal why_no_version(const registry_table& table, const subject_name& subject, std::int32_t version) {
  if (!has_versions(table, subject, true)) return subject_not_found(subject.full());
  return version_not_found(version == 0 ? -1 : version);
}

}  // namespace

refusable<void> check_unreferenced(const registry_table& table, const std::string& subject, std::int32_t version) {
  if (table.referrers_of({subject, version}).empty()) return {};
  return reference_exists(subject, version);
}

refusable<rest_decision> delete_version(const inquiry& q) {
  const subject_name subject = q.subject();
  const std::string name = subject.full();
  const auto asked = read_version(q.names[1]);
  if (!asked) return asked.error();
  const bool is_permanent = q.is_set("permanent");
  const auto found = find_version(q.table, subject, *asked, true);
  if (!found) return why_no_version(q.table, subject, *asked);
  if (!is_permanent && found->stored->is_deleted) return version_soft_deleted(name, found->version);
  if (const auto writable = check_writable(q.table, subject); !writable && !q.is_mirroring()) return writable.error();
  if (const auto free = check_unreferenced(q.table, name, found->version); !free) return free.error();
  if (is_permanent && !found->stored->is_deleted) return version_not_soft_deleted(name, found->version);
  rest_decision decision = answer_json(found->version);
  decision.changes.push_back({metadata::subject_versions_deleted{name, {found->version}, is_permanent}});
  if (is_permanent && q.table.find_subject(name)->versions.size() == 1) forget_subject(q.table, name, decision.changes);
  return decision;
}

refusable<rest_decision> delete_subject(const inquiry& q) {
  const subject_name subject = q.subject();
  const std::string name = subject.full();
  const bool is_permanent = q.is_set("permanent");
  const subject_entry* entry = q.table.find_subject(name);
  if (!entry) return subject_not_found(name);
  const bool is_set_aside = !entry->why_set_aside.empty();  // it may have no version at all
  if (!is_permanent && entry->latest == 0) return subject_soft_deleted(name);
  if (const auto writable = check_writable(q.table, subject); !writable) return writable.error();
  std::vector<std::int32_t> versions;
  for (const auto& [version, stored] : entry->versions) {
    if (!is_permanent && stored.is_deleted) continue;
    if (const auto free = check_unreferenced(q.table, name, version); !free) return free.error();
    if (is_permanent && !stored.is_deleted && !is_set_aside) return subject_not_soft_deleted(name);
    versions.push_back(version);
  }
  rest_decision decision = answer_json(boost::json::array(versions.begin(), versions.end()));
  decision.changes.push_back({metadata::subject_versions_deleted{name, std::move(versions), is_permanent}});
  if (is_permanent) forget_subject(q.table, name, decision.changes);
  return decision;
}

refusable<rest_decision> delete_context(const inquiry& q) {
  const subject_name scope = parse_subject(*q.context_prefix);
  const context_entry* entry = q.table.find_context(scope.context);
  if (!entry || entry->is_removed || scope.is_in_default_context()) return subject_not_found(scope.context_scope());
  if (!entry->schemas.empty()) return context_not_empty(scope.context);
  rest_decision decision{{204, {}}, {}};
  decision.changes.push_back({metadata::registry_context_stored{scope.context, entry->last_schema_id, true}});
  forget_subject(q.table, scope.context_scope(), decision.changes);
  return decision;
}

}  // namespace jackdaw::registry
