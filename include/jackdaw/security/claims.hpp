// The claims of a JSON web token: paths that select a claim, and the limits on a token's groups.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/result.hpp"

namespace jackdaw::security {

// A token that exceeds a limit is rejected: a partial list of groups could bypass a DENY ACL.
inline constexpr std::size_t token_groups_max = 1000;
inline constexpr std::size_t token_groups_bytes_max = 32 * 1024;  // the sum of all names

struct claim_path {
  std::string text;                  // as configured; empty: not set
  std::vector<std::string> steps{};  // the member names, outermost first

  // Accepts `groups`, `realm_access.roles`, `$.realm_access.roles` and `$['a.b'].roles`. A top-level claim whose name
  // is the whole text, such as `https://example.com/groups`, takes precedence over the steps.
  static result<claim_path> parse(std::string_view text);
  bool is_set() const noexcept { return !text.empty(); }
};

}  // namespace jackdaw::security
