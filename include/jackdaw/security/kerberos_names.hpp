// Maps Kerberos principals to user names: sasl.kerberos.principal.to.local.rules.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/result.hpp"

namespace jackdaw::security {

// Immutable; copies are cheap. Any thread.
class kerberos_name_rules {
 public:
  // No rules, so no principal has a user name.
  kerberos_name_rules();
  // Each rule is DEFAULT or RULE:[n:format](regex)s/from/to/g/L, where everything after the format is optional.
  static result<kerberos_name_rules> parse(const std::vector<std::string>& rules);

  // Applies the first matching rule to "name@REALM" or "name/host@REALM". An error means that authentication fails.
  result<std::string> user_of(std::string_view principal, std::string_view default_realm) const;

  struct rule;

 private:
  std::shared_ptr<const std::vector<rule>> rules_;
};

}  // namespace jackdaw::security
