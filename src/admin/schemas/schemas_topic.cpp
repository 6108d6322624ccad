#include "jackdaw/admin/schemas_topic.hpp"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <set>

namespace jackdaw::admin {
namespace {

std::optional<boost::json::object> parse_stored_object(std::string_view text) {
  boost::system::error_code error;
  auto parsed = boost::json::parse(text, error);
  if (error || !parsed.is_object()) return std::nullopt;
  return std::move(parsed.get_object());
}

// -1 if the field is missing or out of range.
std::int32_t stored_number(const boost::json::object& object, std::string_view name) {
  const auto* field = object.if_contains(name);
  const auto* number = field != nullptr ? field->if_int64() : nullptr;
  return number != nullptr && *number >= 0 && *number <= INT32_MAX ? static_cast<std::int32_t>(*number) : -1;
}

// Each of these applies one type of record. A null value is a tombstone. They return false if the value is invalid.

bool apply_schema(registry_contents& to, const version_key& key, const boost::json::object* value) {
  if (value == nullptr) {
    to.versions.erase(key);
    return true;
  }
  const auto* deleted = value->if_contains("deleted");
  listed_version version{key.first, key.second, stored_number(*value, "id"), deleted != nullptr && *deleted == true,
                         *value};
  if (key.first.empty() || key.second < 1 || version.id < 0 || text_at(version.body, "schema").empty()) return false;
  to.versions[key] = std::move(version);
  return true;
}

bool apply_subject_deletion(registry_contents& to, const version_key& key, const boost::json::object* value) {
  if (value == nullptr) return true;
  const version_key last{key.first, stored_number(*value, "version")};
  for (auto at = to.versions.lower_bound({key.first, 0}); at != to.versions.end() && at->first <= last; ++at)
    at->second.is_deleted = true;
  return last.second >= 0;
}

// A registry drops the soft-deleted versions of a subject or context when it enters import mode.
bool apply_subject_clearing(registry_contents& to, const version_key& key, const boost::json::object* value) {
  if (value == nullptr) return true;
  std::erase_if(to.versions, [&key](const auto& entry) {
    const listed_version& v = entry.second;
    return v.is_deleted && (v.subject == key.first || context_scope_of(v.subject) == key.first);
  });
  return true;
}

bool apply_config(registry_contents& to, const version_key& key, const boost::json::object* value) {
  to.settings.erase(key.first);
  if (value == nullptr) return true;
  boost::json::object settings;
  for (const auto& field : *value) {
    const bool is_bookkeeping = field.key() == "subject" || field.key() == "offset" || field.key() == "ts";
    if (!is_bookkeeping && !field.value().is_null() && field.value() != "") settings[field.key()] = field.value();
  }
  if (settings.empty()) return true;
  settings.emplace("compatibilityLevel", "BACKWARD");  // the REST API reports this level if none is stored
  to.settings[key.first] = sendable(settings);
  return true;
}

bool apply_mode(registry_contents& to, const version_key& key, const boost::json::object* value) {
  const std::string mode = value != nullptr ? text_at(*value, "mode") : std::string();
  to.modes.erase(key.first);
  if (!mode.empty()) to.modes[key.first] = mode;
  return true;
}

struct stored_key_type {
  std::string_view name;
  bool (*apply)(registry_contents&, const version_key&, const boost::json::object*);
};
constexpr stored_key_type stored_key_types[] = {{"SCHEMA", apply_schema},
                                                {"DELETE_SUBJECT", apply_subject_deletion},
                                                {"CLEAR_SUBJECT", apply_subject_clearing},
                                                {"CONFIG", apply_config},
                                                {"MODE", apply_mode}};

}  // namespace

bool schemas_topic_replay::apply(std::string_view key, std::optional<std::string_view> value) {
  const auto fields = parse_stored_object(key);
  if (!fields) return false;
  const std::string name = text_at(*fields, "keytype");
  if (name == "NOOP" || name == "CONTEXT") return true;  // a context's first version creates it
  const auto* type = std::ranges::find(stored_key_types, name, &stored_key_type::name);
  if (type == std::end(stored_key_types)) return false;
  const version_key target{text_at(*fields, "subject"), std::max(stored_number(*fields, "version"), 0)};
  const auto parsed = value ? parse_stored_object(*value) : std::nullopt;
  if ((parsed || !value) && type->apply(contents_, target, parsed ? &*parsed : nullptr)) {
    invalid_.erase(std::string(key));
  } else {
    invalid_[std::string(key)] = {target.first, target.second, "has an invalid " + name + " record in the topic"};
  }
  return true;
}

registry_contents schemas_topic_replay::contents() const {
  registry_contents out = contents_;
  // The REST API always reports a mode and a level for the global scopes.
  if (out.modes.contains(scope_of_all_contexts) || out.settings.contains(scope_of_all_contexts)) {
    out.settings.emplace(scope_of_all_contexts, boost::json::object{{"compatibility", "BACKWARD"}});
    out.modes.emplace("", out.modes.emplace(scope_of_all_contexts, "READWRITE").first->second);
    out.settings.emplace("", out.settings.at(scope_of_all_contexts));
  }
  out.modes.emplace("", "READWRITE");
  std::set<std::string> scopes;
  for (const auto& [key, version] : out.versions) scopes.insert({key.first, context_scope_of(key.first)});
  for (const auto& [scope, settings] : out.settings) scopes.insert(scope);
  for (const auto& [scope, mode] : out.modes) scopes.insert(scope);
  out.scopes.assign(scopes.begin(), scopes.end());
  return out;
}

std::vector<contents_difference> schemas_topic_replay::invalid_values() const {
  std::vector<contents_difference> out;
  out.reserve(invalid_.size());
  for (const auto& [key, difference] : invalid_) out.push_back(difference);
  return out;
}

}  // namespace jackdaw::admin
