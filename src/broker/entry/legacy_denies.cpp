#include "legacy_denies.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/shell_words.hpp"
#include "jackdaw/security/acl_words.hpp"
#include "request_observer.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {

const metadata::acl* legacy_denies::find_uncopied(const std::string& legacy, const std::string& current) {
  const auto& all = shard_.image->acls();
  if (acls_ != shard_.image->acls_made_by()) {
    acls_ = shard_.image->acls_made_by();
    non_ascii_denies_.clear();
    for (auto it = all.begin(); it != all.end(); ++it) {
      if (it.key().permission == metadata::acl_permission::deny &&
          std::ranges::any_of(it.key().principal, [](unsigned char c) { return c >= 0x80; }))
        non_ascii_denies_.push_back(it.key());
    }
  }
  for (const auto& deny : non_ascii_denies_) {
    if (deny.principal != legacy) continue;
    auto copy = deny;
    copy.principal = current;
    if (all.find(copy) == nullptr) return &deny;
  }
  return nullptr;
}

std::string legacy_denies::rejection_of(const client& from) {
  if (from.legacy_name.empty() || !shard_.access.is_enforced) return {};
  const auto current = fmt::format("User:{}", from.name);
  if (shard_.access.is_super(current)) return {};
  const auto* deny = find_uncopied(fmt::format("User:{}", from.legacy_name), current);
  if (deny == nullptr) return {};
  const auto reason = fmt::format(
      "a DENY ACL names the legacy principal {} ({} on {} {} {}), but this certificate now maps to {}. Copy each DENY "
      "ACL that `jackdaw acl list --user {}` shows to the new principal, or delete it",
      deny->principal, security::word_of(deny->operation), security::word_of(deny->pattern),
      security::word_of(deny->type), deny->name, current, word_for_shell(deny->principal));
  const refused_login failure{from.listener, "mTLS", from.address, from.name, reason};
  if (shard_.observer) shard_.observer->authentication_failed(failure);
  shard_.refused_logins.tell(failure);
  // The client may not be authorized to see the ACL.
  return "Authentication failed: a DENY ACL names the legacy principal of this certificate; see the server log";
}

void legacy_denies::check(connection& c) {
  if (c.refusal.empty())
    c.refusal = rejection_of(client{c.from->identity.name, c.legacy_name, c.info.listener, c.info.peer_address});
}

std::string legacy_denies::rejection_of(const outside_caller& from) {
  return rejection_of(client{from.name, from.legacy_name, "HTTP", from.address});
}

}  // namespace jackdaw::broker
