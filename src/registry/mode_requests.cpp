// Modes of subjects, contexts and everybody.
#include <boost/json/object.hpp>

#include "deletion.hpp"
#include "json_fields.hpp"
#include "scopes.hpp"
#include "settings_requests.hpp"

namespace jackdaw::registry {
namespace {

rest_decision show_mode(registry_mode mode) { return answer_json(boost::json::object{{"mode", name_of(mode)}}); }

refusable<registry_mode> read_mode(std::string_view body) {
  const auto sent = read_object(body);
  if (!sent) return sent.error();
  const auto name = text_field(*sent, "mode");
  if (!name) return name.error();
  const auto mode = mode_named(upper_case(name->value_or("")));
  if (!mode) return invalid_mode();
  return *mode;
}

// An import brings versions and ids of its own: there may be no subject yet, and deleted ones go.
refusable<std::vector<metadata::registry_change>> make_room(const registry_table& table, const subject_name& scope) {
  const std::string prefix = scope.full();  // with which all names begin in a context; empty: all subjects are meant
  std::vector<metadata::registry_change> changes;
  for (auto at = table.subjects().lower_bound(prefix); at != table.subjects().end(); ++at) {
    const bool is_within = scope.subject.empty() ? at.key().starts_with(prefix) : at.key() == prefix;
    if (!is_within) break;
    if (at.value().latest > 0) return not_permitted("Cannot import since found existing subjects");
    if (at.value().versions.empty()) continue;
    metadata::subject_versions_deleted deleted{at.key(), {}, true};
    for (const auto& [version, stored] : at.value().versions) {
      if (const auto free = check_unreferenced(table, at.key(), version); !free) return free.error();
      deleted.versions.push_back(version);
    }
    changes.push_back({std::move(deleted)});
  }
  return changes;
}

}  // namespace

refusable<rest_decision> get_mode(const inquiry& q) {
  const subject_name scope = q.scope();
  const std::string name = scope.full();
  if (const auto* own = q.table.find_mode(name)) return show_mode(*mode_named(*own));
  const bool is_everybody = name.empty() || name == global_context_scope;
  if (!is_everybody && !q.is_set("defaultToGlobal")) return mode_not_configured(name);
  return show_mode(mode_in_scope(q.table, scope));
}

refusable<rest_decision> put_mode(const inquiry& q) {
  const subject_name scope = q.scope();
  if (!scope.subject.empty() && !is_valid_subject(scope.full())) return invalid_subject(scope.full());
  const auto mode = read_mode(q.call.body);
  if (!mode) return mode.error();
  rest_decision decision = show_mode(*mode);
  const bool starts_import = *mode == registry_mode::import && mode_in_scope(q.table, scope) != registry_mode::import;
  if (starts_import && !q.is_set("force")) {
    auto room = make_room(q.table, scope);
    if (!room) return room.error();
    const std::string subject = scope.subject.empty() ? std::string() : scope.full();
    if (!room->empty() && !q.is_allowed(needed_right::remove, subject)) return denied(subject);
    decision.changes = std::move(*room);
  }
  decision.changes.push_back({metadata::registry_mode_stored{scope.full(), std::string(name_of(*mode))}});
  return decision;
}

refusable<rest_decision> delete_mode(const inquiry& q) {
  if (q.is_set("recursive") && q.scope().subject.empty())
    return unsupported("the parameter 'recursive'", "delete the mode of each subject individually");
  const std::string name = q.scope().full();
  const auto* old = q.table.find_mode(name);
  if (!old && !name.empty()) return subject_not_found(name);
  rest_decision decision = show_mode(old ? *mode_named(*old) : registry_mode::read_write);
  if (old) decision.changes.push_back({metadata::registry_mode_stored{name, std::nullopt}});
  return decision;
}

}  // namespace jackdaw::registry
