#include "scopes.hpp"

#include <array>

#include "jackdaw/base/assert.hpp"
#include "policies.hpp"

namespace jackdaw::registry {
namespace {

// From the nearest on.
std::array<std::string, 3> scopes_of(const subject_name& subject) {
  return {subject.full(), subject.context_scope(), std::string(global_context_scope)};
}

}  // namespace

const metadata::registry_settings& settings_in_scope(const registry_table& table, const subject_name& subject) {
  static const metadata::registry_settings no_settings;
  for (const auto& scope : scopes_of(subject)) {
    if (const auto* settings = table.find_settings(scope)) return *settings;
  }
  return no_settings;
}

schema::compatibility_policy policy_in_scope(const registry_table& table, const subject_name& subject) {
  const bool is_lenient = own_policy(table, scope_of_settings(table, subject)) == "LENIENT";
  return is_lenient ? schema::compatibility_policy::lenient : schema::compatibility_policy::strict;
}

std::string scope_of_settings(const registry_table& table, const subject_name& subject) {
  for (const auto& scope : scopes_of(subject)) {
    if (table.find_settings(scope)) return scope;
  }
  return subject.full();
}

registry_mode mode_in_scope(const registry_table& table, const subject_name& subject) {
  for (const auto& scope : scopes_of(subject)) {
    if (const auto* mode = table.find_mode(scope)) return mode_named(*mode).value_or(registry_mode::read_only);
  }
  return registry_mode::read_write;
}

schema::compatibility level_of(const metadata::registry_settings& settings, std::string_view otherwise) {
  const auto level = schema::compatibility_named(settings.compatibility_level.value_or(std::string(otherwise)));
  JD_ASSERT(level, otherwise);
  return *level;
}

refusable<void> check_writable(const registry_table& table, const subject_name& subject) {
  const registry_mode mode = mode_in_scope(table, subject);
  if (mode != registry_mode::read_only && mode != registry_mode::read_only_override) return {};
  return not_permitted(described(subject) + " is in read-only mode");
}

std::string described(const subject_name& subject) {
  return "Subject " + subject.full() + " in context " + subject.context;
}

}  // namespace jackdaw::registry
