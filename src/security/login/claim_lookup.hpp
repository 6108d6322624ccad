// Reads claims from the JSON of a token.
#pragma once

#include <boost/json/object.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/security/claims.hpp"

namespace jackdaw::security {

// Removes `.name`, `['name']`, `.['name']` and `[name]` steps from the start of `rest`. Empty result: a step is
// malformed, or uses JSONPath syntax that can select several values.
std::optional<std::vector<std::string>> take_claim_steps(std::string_view& rest);

// Null: the token has no such claim.
const boost::json::value* find_claim(const boost::json::object& claims, const claim_path& path);
// Follows only the steps of the path.
const boost::json::value* find_nested_claim(const boost::json::object& claims, const claim_path& path);
// Entra ID replaces a long list with a reference (OpenID Connect Core, 5.6.2), or with `hasgroups`.
bool has_claim_overage(const boost::json::object& claims, const claim_path& path);

// Sorted and distinct. An absent claim yields unknown_groups, because a client can omit it by not requesting a scope.
// A claim that cannot be read completely is an error.
result<std::vector<std::string>> groups_in(const boost::json::object& claims, const claim_path& path);

}  // namespace jackdaw::security
