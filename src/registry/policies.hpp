// The setting `compatibilityPolicy`. It is stored as the settings of a companion scope, whose name no user can give:
// nodes of an older release keep that record in their snapshots, where they would drop a new field.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/registry/registry_table.hpp"

namespace jackdaw::registry {

// "STRICT" or "LENIENT", if exactly this scope has a policy.
std::optional<std::string> own_policy(const registry_table& table, std::string_view scope);

// Adds the change, if one is needed, after which the scope has this policy, or none.
void store_policy(const registry_table& table, std::string_view scope, const std::optional<std::string>& policy,
                  std::vector<metadata::registry_change>& changes);

// The scope whose policy a companion scope holds; any other scope's own name.
std::string_view without_policy_prefix(std::string_view scope) noexcept;

}  // namespace jackdaw::registry
