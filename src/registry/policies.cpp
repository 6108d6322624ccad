#include "policies.hpp"

#include "contracts.hpp"

namespace jackdaw::registry {
namespace {

// No valid subject has a control character.
constexpr std::string_view policy_prefix = "\x1fpolicy:";
constexpr const char* policy_property = "compatibilityPolicy";

std::string companion_scope(std::string_view scope) { return std::string(policy_prefix).append(scope); }

std::optional<std::string> stored_policy(const registry_table& table, std::string_view scope) {
  const auto* companion = table.find_settings(companion_scope(scope));
  if (!companion) return std::nullopt;
  return std::string(property_of(companion->default_metadata, policy_property));
}

}  // namespace

std::optional<std::string> own_policy(const registry_table& table, std::string_view scope) {
  // A controller of an older release deletes a scope's settings and leaves the companion.
  return table.find_settings(scope) ? stored_policy(table, scope) : std::nullopt;
}

void store_policy(const registry_table& table, std::string_view scope, const std::optional<std::string>& policy,
                  std::vector<metadata::registry_change>& changes) {
  if (stored_policy(table, scope) == policy) return;
  metadata::registry_settings_stored change{companion_scope(scope), std::nullopt};
  if (policy) change.settings.emplace().default_metadata.emplace().properties[policy_property] = *policy;
  changes.push_back({std::move(change)});
}

std::string_view without_policy_prefix(std::string_view scope) noexcept {
  return scope.starts_with(policy_prefix) ? scope.substr(policy_prefix.size()) : scope;
}

}  // namespace jackdaw::registry
