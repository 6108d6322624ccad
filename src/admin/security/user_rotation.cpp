#include "jackdaw/admin/user_rotation.hpp"

#include <algorithm>
#include <set>
#include <tuple>

#include "jackdaw/admin/acl_plans.hpp"
#include "jackdaw/admin/acl_requests.hpp"
#include "jackdaw/admin/name_checks.hpp"
#include "jackdaw/base/shell_words.hpp"

namespace jackdaw::admin {
namespace {

std::string rotated_principal(const std::string& user) { return "User:" + user; }

bool has_quota_like(const user_profile& user, const client_quota& quota) {
  const auto key_of = [](const client_quota& q) { return std::tie(q.client_id, q.client_id_default, q.key); };
  return std::ranges::any_of(user.quotas, [&](const client_quota& q) { return key_of(q) == key_of(quota); });
}

bool has_cluster_acl_for(const user_profile& user, metadata::acl_operation operation) {
  return std::ranges::any_of(user.acls, [operation](const metadata::acl& entry) {
    return entry.type == metadata::resource_type::cluster && entry.permission == metadata::acl_permission::allow &&
           (entry.operation == operation || entry.operation == metadata::acl_operation::all);
  });
}

}  // namespace

user_profile read_user_profile(net::client& client, const std::string& user) {
  // The ACLs of User:* belong to all users.
  if (user.empty() || user == metadata::any_name) throw usage("invalid user name '" + user + "': specify one user");
  user_profile out{user};
  for (auto& listed : list_scram_users(client)) {
    if (listed.name == user) out.credentials = std::move(listed.credentials);
  }
  auto acls = attempt([&] { return fetch_acls(client, {.principal = rotated_principal(user)}); });
  if (!acls && acls.error().code != protocol::error_code::security_disabled) throw failure(acls.error());
  if (acls) out.acls = std::move(*acls);
  out.quotas = list_client_quotas(client, {quota_entity_part{"user", user}});
  return out;
}

void copy_acls_and_quotas(net::client& client, const user_profile& from, const std::string& to) {
  check_user_name(to);
  if (from.is_empty()) {
    throw failure(failure_kind::not_found, "user '" + from.name + "' has no credentials, ACLs or quotas to copy",
                  "see: jackdaw user list");
  }
  const auto existing = read_user_profile(client, to);
  if (!existing.credentials.empty())
    throw failure(failure_kind::already_exists, "user '" + to + "' already exists; choose a new name");
  auto acls = from.acls;
  for (auto& entry : acls) entry.principal = rotated_principal(to);
  const std::set<metadata::acl> copied(acls.begin(), acls.end());
  if (!std::ranges::all_of(existing.acls, [&](const auto& entry) { return copied.contains(entry); }) ||
      !std::ranges::all_of(existing.quotas, [&](const auto& quota) { return has_quota_like(from, quota); })) {
    throw failure(failure_kind::already_exists,
                  "user '" + to + "' has ACLs or quotas that user '" + from.name + "' lacks",
                  "choose a new name, or delete them: jackdaw user remove " + word_for_shell(to) + " --purge");
  }
  if (!acls.empty()) create_acls(client, acls);
  for (auto quota : from.quotas) {
    quota.user = to;
    change_quotas(client, quota_entity_parts(quota), {{quota.key, quota.value}}, false);
  }
}

std::vector<std::string> purge_warnings(const user_profile& user, const access_rules& rules, bool may_be_caller) {
  if (user.acls.empty()) return {};
  // Without a principal, this reports only the resources that allow.everyone.if.no.acl.found opens.
  auto warnings = acl_change_warnings(rules, {"", "", {}}, user.acls, true);
  const auto principal = rotated_principal(user.name);
  if (may_be_caller && has_cluster_acl_for(user, metadata::acl_operation::alter))
    warnings.push_back(principal +
                       " will lose ALTER on the cluster. If that is your principal, you will lock yourself out.");
  if (has_cluster_acl_for(user, metadata::acl_operation::cluster_action))
    warnings.push_back(principal + " will lose CLUSTER_ACTION. A broker with this principal will stop replicating.");
  if (user.credentials.empty())
    warnings.push_back(
        principal +
        " has no SCRAM credential. Its ACLs may belong to a client that uses mTLS, Kerberos, OAuth or PLAIN.");
  return warnings;
}

void delete_acls_and_quotas(net::client& client, const user_profile& user) {
  if (!user.acls.empty()) delete_acls(client, {acl_filter{.principal = rotated_principal(user.name)}});
  for (const auto& quota : user.quotas)
    change_quotas(client, quota_entity_parts(quota), {{quota.key, std::nullopt}}, false);
}

}  // namespace jackdaw::admin
