// Rotates a service's password through a second user: copies the first user's ACLs and quotas, and later deletes them.
#pragma once

#include "jackdaw/admin/acl_explanation.hpp"
#include "jackdaw/admin/quota_requests.hpp"
#include "jackdaw/admin/scram_requests.hpp"
#include "jackdaw/metadata/acl_records.hpp"

namespace jackdaw::admin {

// Only the entries that name the user, and not those for all users.
struct user_profile {
  std::string name;
  std::vector<scram_credential_info> credentials{};
  std::vector<metadata::acl> acls{};
  std::vector<client_quota> quotas{};

  bool is_empty() const noexcept { return credentials.empty() && acls.empty() && quotas.empty(); }
};

// A cluster without an authorizer has no ACLs.
user_profile read_user_profile(net::client& client, const std::string& user);

// Gives `to` the ACLs and quotas of `from`. Fails before any change if `to` has a credential, or an ACL or quota that
// `from` lacks. Can be repeated until `to` has a credential.
void copy_acls_and_quotas(net::client& client, const user_profile& from, const std::string& to);

// The side effects of deleting the user's ACLs. `may_be_caller`: the caller's principal is not known to differ. Pure.
std::vector<std::string> purge_warnings(const user_profile& user, const access_rules& rules, bool may_be_caller);

void delete_acls_and_quotas(net::client& client, const user_profile& user);

}  // namespace jackdaw::admin
