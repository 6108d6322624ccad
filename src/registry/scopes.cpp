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

metadata::registry_settings settings_in_scope(const registry_table& table, const subject_name& subject) {
  metadata::registry_settings merged;
  for (const auto& scope : scopes_of(subject)) {
    const auto* settings = table.find_settings(scope);
    if (settings == nullptr) continue;
    const auto inherit = [&](auto field) {
      if (!(merged.*field)) merged.*field = settings->*field;
    };
    using fields = metadata::registry_settings;
    inherit(&fields::compatibility_level);
    inherit(&fields::compatibility_group);
    inherit(&fields::normalize);
    inherit(&fields::validate_fields);
    inherit(&fields::default_metadata);
    inherit(&fields::override_metadata);
    inherit(&fields::default_rule_set);
    inherit(&fields::override_rule_set);
    if (scope == subject.full()) inherit(&fields::alias);
  }
  return merged;
}

std::optional<std::string> policy_name_in_scope(const registry_table& table, const subject_name& subject) {
  for (const auto& scope : scopes_of(subject)) {
    if (auto policy = own_policy(table, scope)) return policy;
  }
  return std::nullopt;
}

schema::compatibility_policy policy_in_scope(const registry_table& table, const subject_name& subject) {
  const bool is_lenient = policy_name_in_scope(table, subject) == "LENIENT";
  return is_lenient ? schema::compatibility_policy::lenient : schema::compatibility_policy::strict;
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
