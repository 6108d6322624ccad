// From the name in a client's certificate to the name of a user: ssl.principal.mapping.rules (KIP-371).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/result.hpp"

namespace jackdaw::security {

// Immutable; copies are cheap. Any thread.
class principal_mapping {
 public:
  // DEFAULT: the whole name.
  principal_mapping();
  // "RULE:^CN=(.*?),.*$/$1/L,DEFAULT". Patterns are Java's as far as RE2 has them: without look-ahead and back
  // references.
  static result<principal_mapping> parse(std::string_view rules);

  // By the first rule that fits `subject` ("CN=alice,OU=Clients", RFC 2253). Nothing: none does, and nobody gets in.
  std::optional<std::string> user_of(const std::string& subject) const;
  // The result in 0.1.0, whose L and U flags converted only ASCII letters. Empty if it equals `user`, today's result.
  // Stored DENY ACLs can still name it.
  std::string legacy_user_of(const std::string& subject, const std::string& user) const;
  // The patterns that give another result than in Java, each with the reason.
  std::vector<std::string> syntax_warnings() const;

 private:
  std::optional<std::string> apply(const std::string& subject, bool is_ascii_only) const;

  struct rule;
  std::shared_ptr<const std::vector<rule>> rules_;
};

}  // namespace jackdaw::security
