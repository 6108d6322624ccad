#include "jackdaw/admin/registry_contents.hpp"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <set>

#include "jackdaw/admin/schema_references.hpp"

namespace jackdaw::admin {

namespace {

namespace json = boost::json;

std::string type_name_of(const listed_version& version) {
  const auto name = text_at(version.body, "schemaType");
  return name.empty() ? "AVRO" : name;  // which older registries leave out
}

// No recursion, because the source chooses the length of a chain.
std::vector<version_key> in_order_of_references(const registry_contents& all) {
  std::set<version_key> seen;
  std::vector<version_key> ordered;
  std::vector<std::pair<version_key, bool>> stack;  // true: its references have been visited
  for (auto it = all.versions.rbegin(); it != all.versions.rend(); ++it) stack.emplace_back(it->first, false);
  while (!stack.empty()) {
    const auto [key, is_expanded] = stack.back();
    stack.pop_back();
    if (is_expanded) ordered.push_back(key);
    const auto found = all.versions.find(key);
    if (found == all.versions.end() || !seen.insert(key).second) continue;
    stack.emplace_back(key, true);
    const auto references = references_in(found->second.body);
    for (auto it = references.rbegin(); it != references.rend(); ++it)
      stack.emplace_back(reference_target(*it, key.first), false);
  }
  return ordered;
}

schema::schema_ptr parse_version(const registry_contents& all, const listed_version& version) {
  const auto type = schema::type_named(type_name_of(version));
  const auto look_up = [&](const schema_reference& reference) -> json::value {
    const auto found = all.versions.find(reference_target(reference, version.subject));
    if (found == all.versions.end()) throw failure{failure_kind::not_found, reference.subject};
    return found->second.body;
  };
  const auto dependencies = attempt([&] { return dependencies_of(references_in(version.body), look_up); });
  if (!type || !dependencies) return nullptr;
  auto schema = schema::parse(*type, text_at(version.body, "schema"), *dependencies, schema::schema_age::old);
  return schema ? std::move(*schema) : nullptr;
}

// Registries lay texts out in different ways.
bool is_same_text(const registry_contents& from, const listed_version& a, const registry_contents& to,
                  const listed_version& b) {
  if (text_at(a.body, "schema") == text_at(b.body, "schema")) return true;
  const auto one = parse_version(from, a);
  const auto other = parse_version(to, b);
  return one && other && one->canonical() == other->canonical();
}

std::string difference_of(const registry_contents& from, const listed_version& a, const registry_contents& to,
                          const listed_version& b) {
  if (a.id != b.id) return "has ID " + std::to_string(b.id) + ", not " + std::to_string(a.id);
  auto wanted = registration_of(a);
  auto there = registration_of(b);
  wanted.erase("schema");
  there.erase("schema");
  if (wanted != there) return "differs in type, references, metadata or rules";
  if (!is_same_text(from, a, to, b)) return "has a different schema";
  if (a.is_deleted != b.is_deleted) return a.is_deleted ? "is not deleted" : "is deleted";
  return {};
}

template <class Value>
const Value* held_for(const std::map<std::string, Value>& all, const std::string& scope) {
  const auto found = all.find(scope);
  return found == all.end() ? nullptr : &found->second;
}

template <class Value>
bool is_same(const Value* a, const Value* b) {
  return a == b || (a != nullptr && b != nullptr && *a == *b);
}

}  // namespace

std::string context_scope_of(const std::string& subject) {
  if (!subject.starts_with(":.")) return {};
  return subject.substr(0, subject.find(':', 1) + 1);
}

// References of a schema mean its own context, unless they name one.
version_key reference_target(const schema_reference& reference, const std::string& referrer) {
  const bool names_context = reference.subject.starts_with(":.");
  return {names_context ? reference.subject : context_scope_of(referrer) + reference.subject, reference.version};
}

json::object registration_of(const listed_version& version) {
  json::object out{{"schemaType", type_name_of(version)}, {"version", version.version}, {"id", version.id}};
  for (const char* name : {"schema", "references", "metadata", "ruleSet"}) {
    const auto* part = version.body.is_object() ? version.body.get_object().if_contains(name) : nullptr;
    const bool is_empty = part == nullptr || part->is_null() || (part->is_array() && part->get_array().empty());
    if (!is_empty) out[name] = *part;
  }
  return out;
}

// A registry shows the level under another name than it is sent by.
json::object sendable(const json::value& settings) {
  json::object out = settings.is_object() ? settings.get_object() : json::object();
  if (const auto* level = out.if_contains("compatibilityLevel")) {
    json::value value = *level;
    out.erase("compatibilityLevel");
    out["compatibility"] = std::move(value);
  }
  // These say what holds here without a setting, so they are no difference.
  for (const char* name : {"validateNewSchemas", "validateRules"}) {
    if (const auto* value = out.if_contains(name); value && *value == true) out.erase(name);
  }
  return out;
}

import_plan plan_import(const registry_contents& from, const registry_contents& to) {
  import_plan plan;
  for (const auto& key : in_order_of_references(from)) {
    const auto& wanted = from.versions.at(key);
    const auto there = to.versions.find(key);
    const bool is_there = there != to.versions.end() && there->second.id == wanted.id;
    const bool is_gone = is_there && there->second.is_deleted;
    if (there == to.versions.end() || (is_gone && !wanted.is_deleted)) plan.registered.push_back(key);
    if (wanted.is_deleted && (there == to.versions.end() || (is_there && !is_gone))) plan.deleted.push_back(key);
  }
  std::reverse(plan.deleted.begin(), plan.deleted.end());
  return plan;
}

std::vector<contents_difference> compare(const registry_contents& from, const registry_contents& to) {
  std::vector<contents_difference> out;
  for (const auto& [key, wanted] : from.versions) {
    const auto there = to.versions.find(key);
    auto what = there == to.versions.end() ? "is missing" : difference_of(from, wanted, to, there->second);
    if (!what.empty()) out.push_back({key.first, key.second, std::move(what)});
  }
  for (const auto& scope : from.scopes) {
    if (!is_same(held_for(from.settings, scope), held_for(to.settings, scope))) {
      const auto* there = held_for(to.settings, scope);
      out.push_back({scope, 0, there == nullptr ? "has no compatibility level set" : "has " + json::serialize(*there)});
    }
    const auto* wanted_level = held_for(from.levels_of_contexts, scope);
    const auto* level = held_for(to.levels_of_contexts, scope);
    if (wanted_level && level && *wanted_level != *level && !from.settings.contains(scope))
      out.push_back(
          {scope, 0,
           "inherits compatibility level " + *level + ", not " + *wanted_level + "; set the level explicitly"});
    const auto* mode = held_for(to.modes, scope);
    if (!is_same(held_for(from.modes, scope), mode))
      out.push_back({scope, 0, mode == nullptr ? "has no mode set" : "is in mode " + *mode});
  }
  return out;
}

}  // namespace jackdaw::admin
