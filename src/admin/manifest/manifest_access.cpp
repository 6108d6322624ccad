// Compares users, ACLs and quotas, and keeps the caller from locking itself out.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "jackdaw/admin/name_checks.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "manifest_planner.hpp"

namespace jackdaw::admin {
namespace {

using scram_mechanism_set = std::set<metadata::scram_mechanism>;

// Why the user's credentials must not be replaced or deleted; empty if they can be.
std::string_view credential_protection(const manifest_comparison& c, const std::string& user, bool is_deletion) {
  if (c.options.caller == "User:" + user) return "it is the caller";
  if (c.options.is_token_caller && !c.options.caller) return "it may own the caller's delegation token";
  if (is_deletion && c.cluster.access && c.cluster.access->policy.is_super("User:" + user)) return "it is a super user";
  return {};
}

bool may_revoke_credentials(manifest_comparison& c, const std::string& user, bool is_deletion) {
  const auto why = credential_protection(c, user, is_deletion);
  if (!why.empty())
    c.plan.notes.push_back(
        fmt::format("User {} keeps its credentials, because {}. Use jackdaw user to change them.", user, why));
  return why.empty();
}

// Apache Kafka does not report super.users, and a cluster without an authorizer has none.
void add_credential_risk(const manifest_comparison& c, diff_entry& entry, std::string risk) {
  if (!c.cluster.access || c.cluster.access->policy.super_users.empty())
    risk += " The cluster reports no super users, so check that brokers do not authenticate as this user.";
  entry.risks.push_back(std::move(risk));
}

void compare_user(manifest_comparison& c, const std::string& name, scram_mechanism_set wanted,
                  const scram_mechanism_set& current) {
  diff_entry entry{current.empty() ? diff_action::add : diff_action::change, "user " + name};
  if (current.empty()) c.check_names(entry.label, [&] { check_user_name(name); });
  if (wanted.empty()) wanted = current.empty() ? scram_mechanism_set{metadata::scram_mechanism::sha_512} : current;
  const bool has_password = c.desired.passwords.contains(name);
  const bool sets_password = !std::ranges::includes(current, wanted) || (c.options.update_passwords && has_password);
  const bool has_surplus =
      !std::ranges::includes(wanted, current) &&
      c.prunes_value(c.desired.claims(manifest_section::users, name), entry.label, "a SCRAM mechanism");
  if ((!sets_password && !has_surplus) || (!current.empty() && !may_revoke_credentials(c, name, has_surplus))) return;
  // A user has one password, so a mechanism that remains gets it too.
  if (!has_surplus) wanted.insert(current.begin(), current.end());
  if (sets_password) {
    if (!has_password) return c.reject(entry.label, "a new credential requires passwordEnv or passwordFile");
    c.plan.passwords[name] = wanted;
    for (const auto mechanism : wanted) {
      entry.details.push_back(fmt::format("{}: {} the password", scram_mechanism_text(mechanism),
                                          current.contains(mechanism) ? "replace" : "set"));
    }
    if (!current.empty()) add_credential_risk(c, entry, "Clients with another password can no longer authenticate.");
  }
  for (const auto mechanism : current) {
    if (wanted.contains(mechanism)) continue;
    c.plan.deleted_credentials[name].insert(mechanism);
    entry.details.push_back(fmt::format("{}: delete the credential", scram_mechanism_text(mechanism)));
    add_credential_risk(c, entry, "Clients that use this mechanism can no longer authenticate.");
  }
  c.add(std::move(entry));
}

bool is_deny_acl(const metadata::acl& entry) { return entry.permission == metadata::acl_permission::deny; }

diff_entry acl_diff_entry(diff_action action, const metadata::acl& entry) {
  diff_entry diff{action, acl_label(entry)};
  const bool grants_access = is_deny_acl(entry) == (action == diff_action::remove);
  if (grants_access && is_deny_acl(entry))
    diff.risks.emplace_back("Without this DENY ACL, ALLOW ACLs can grant the access.");
  const bool covers_brokers =
      entry.type == metadata::resource_type::cluster &&
      (entry.operation == metadata::acl_operation::cluster_action || entry.operation == metadata::acl_operation::all);
  if (!grants_access && covers_brokers)
    diff.risks.emplace_back(
        "A broker with this principal loses CLUSTER_ACTION and stops replicating, unless it is a super user.");
  return diff;
}

// An ACL belongs to the owner of its resource. The cluster and wildcards have no owner, so the principal decides.
bool claims_acl(const manifest& desired, const metadata::acl& entry) {
  const bool is_shared = entry.type == metadata::resource_type::cluster || entry.name == metadata::any_name;
  return desired.claims(manifest_section::acls,
                        is_shared ? std::string_view(entry.principal).substr(entry.principal.find(':') + 1)
                                  : std::string_view(entry.name));
}

std::vector<metadata::acl> only_cluster_acls(std::vector<metadata::acl> acls) {
  std::erase_if(acls, [](const auto& entry) { return entry.type != metadata::resource_type::cluster; });
  return acls;
}

// The caller must be able to run apply again. It cannot know its address as brokers see it, and not always its
// principal, so every candidate is tested.
void check_lockout(manifest_comparison& c, const access_rules& rules) {
  const auto added = only_cluster_acls(c.plan.new_acls);
  const auto deleted = only_cluster_acls(c.plan.deleted_acls);
  if (added.empty() && deleted.empty()) return;
  auto acls = only_cluster_acls(rules.acls);
  const auto before = security::image_with(acls);
  acls.insert(acls.end(), added.begin(), added.end());
  std::set<std::string> principals{c.options.caller.value_or("User:*")};
  std::set<std::string> hosts{""};
  for (const auto& entry : acls) {
    if (!c.options.caller) principals.insert(entry.principal);
    if (entry.host != metadata::any_name) hosts.insert(entry.host.substr(0, entry.host.find('/')));
  }
  std::erase_if(acls, [&deleted](const auto& entry) { return std::ranges::binary_search(deleted, entry); });
  const auto after = security::image_with(acls);
  const security::resource cluster{metadata::resource_type::cluster, metadata::cluster_resource};
  using enum metadata::acl_operation;
  for (const auto& principal : principals) {
    for (const auto& host : hosts) {
      const auto allows = [&](const metadata::image& image, metadata::acl_operation operation) {
        return security::decide(image, rules.policy, {principal, host, {}}, operation, cluster).is_allowed;
      };
      for (const auto operation : {alter, describe, describe_configs}) {
        if (!allows(*before, alter) || !allows(*before, operation) || allows(*after, operation)) continue;
        return c.reject(
            "acls",
            fmt::format("{} would lose {} on the cluster, which {}", principal, security::word_of(operation),
                        c.options.caller ? "locks out the caller; keep that permission, or run as another administrator"
                                         : "may lock out the caller; specify the caller with --principal"));
      }
    }
  }
}

// Reports other permissions that the caller loses, and resources that allow.everyone.if.no.acl.found opens or closes.
void add_acl_risks(manifest_comparison& c, access_rules rules) {
  if (!rules.policy.is_open_without_acls && (!c.options.caller || rules.policy.is_super(*c.options.caller))) return;
  const auto principal = c.options.caller.value_or("");
  const security::asker caller{principal, "", {}};
  auto& risks = c.plan.acl_risks;
  if (!c.plan.new_acls.empty()) {
    for (auto& risk : acl_change_warnings(rules, caller, c.plan.new_acls, false)) risks.push_back(std::move(risk));
  }
  if (c.plan.deleted_acls.empty()) return;
  rules.acls.insert(rules.acls.end(), c.plan.new_acls.begin(), c.plan.new_acls.end());
  for (auto& risk : acl_change_warnings(rules, caller, c.plan.deleted_acls, true)) risks.push_back(std::move(risk));
}

// A quota belongs to the owner of its user, or else of its client ID or address. Only "" claims a default.
bool claims_quota(const manifest& desired, const quota_target& target) {
  for (const auto* type : {"user", "client-id", "ip"}) {
    if (const auto part = target.find(type); part != target.end() && part->second)
      return desired.claims(manifest_section::quotas, *part->second);
  }
  return desired.claims(manifest_section::quotas, "");
}

void compare_quota(manifest_comparison& c, diff_action action, const quota_target& target, const quota_limits& wanted,
                   const quota_limits& current) {
  diff_entry entry{action, quota_label(target)};
  const auto name_of_type = [&target](const char* type) {
    return target.contains(type) ? target.at(type).value_or("") : "";
  };
  if (action == diff_action::add)
    c.check_names(entry.label, [&] { check_quota_names(name_of_type("user"), name_of_type("client-id")); });
  for (const auto& [key, value] : wanted) {
    const auto before = current.find(key);
    if (before != current.end() && before->second == value) continue;
    c.plan.quotas[target][key] = value;
    entry.details.push_back(before == current.end() ? fmt::format("{}: {}", key, value)
                                                    : fmt::format("{}: {} -> {}", key, before->second, value));
  }
  for (const auto& [key, value] : current) {
    if (wanted.contains(key) || !c.prunes_value(claims_quota(c.desired, target), entry.label, key)) continue;
    c.plan.quotas[target][key] = std::nullopt;
    entry.details.push_back(fmt::format("{}: {} -> (none)", key, value));
  }
  if (!entry.details.empty()) c.add(std::move(entry));
}

// The caller opens several connections to a broker, and shares the limits with other clients.
constexpr std::int32_t caller_connections_min = 10;

bool is_limit_below(const std::optional<std::string>& limit, std::int32_t minimum) {
  std::int32_t value = 0;
  return limit && std::from_chars(limit->data(), limit->data() + limit->size(), value).ec == std::errc() &&
         value < minimum;
}

// By host. The cluster's validation reports an invalid value.
std::map<std::string, std::int32_t> connection_overrides_in(const std::optional<std::string>& text) {
  std::map<std::string, std::int32_t> limits;
  if (const auto parsed = parse_connection_overrides(text.value_or(""))) {
    for (const auto& [host, count] : *parsed) limits[host] = count;
  }
  return limits;
}

void reject_connection_limit(manifest_comparison& c, const std::string& name, const std::string& why) {
  c.reject("cluster config " + name, why + ", which may lock out the caller; to do this anyway, use jackdaw config");
}

// The caller cannot know its address as brokers see it, so any host may be the caller's.
void check_connection_overrides(manifest_comparison& c, const std::string& name, diff_entry& entry) {
  const auto before = connection_overrides_in(c.current_cluster_config(name));
  const auto after = connection_overrides_in(c.planned_cluster_config(name));
  for (const auto& [host, count] : after) {
    if (count < caller_connections_min && (!before.contains(host) || count < before.at(host)))
      reject_connection_limit(c, name, fmt::format("{} would be limited to {} connections", host, count));
  }
  const auto per_ip = c.planned_cluster_config("max.connections.per.ip");
  for (const auto& [host, count] : before) {
    if (count == 0 || after.contains(host)) continue;
    if (!per_ip)
      entry.risks.push_back(
          fmt::format("{} gets max.connections.per.ip of the brokers' files, which is unknown.", host));
    else if (is_limit_below(per_ip, caller_connections_min))
      reject_connection_limit(c, name, fmt::format("{} would be limited to {} connections", host, *per_ip));
  }
}

}  // namespace

// Listeners and their security configs need no check, because they cannot be cluster-wide.
void check_connection_limits(manifest_comparison& c, diff_entry& entry) {
  for (const auto& change : c.plan.cluster_configs) {
    const auto& name = change.name;
    // A listener's own limit has a prefix.
    const bool is_count = name.ends_with("max.connections") || name.ends_with("max.connections.per.ip");
    const auto minimum = is_count ? caller_connections_min : 1;
    if (name == "max.connections.per.ip.overrides") {
      check_connection_overrides(c, name, entry);
    } else if ((is_count || name.ends_with("max.connection.creation.rate")) &&
               is_limit_below(c.planned_cluster_config(name), minimum)) {
      reject_connection_limit(c, name, fmt::format("the limit would be below {}", minimum));
    }
  }
}

void compare_users(manifest_comparison& c) {
  const auto& existing = c.cluster.resources.users;
  for (const auto& [name, wanted] : c.desired.resources.users) {
    const auto current = existing.find(name);
    compare_user(c, name, wanted, current == existing.end() ? scram_mechanism_set() : current->second);
  }
  for (const auto& [name, mechanisms] : existing) {
    if (c.desired.resources.users.contains(name) || !c.desired.claims(manifest_section::users, name)) continue;
    if (!may_revoke_credentials(c, name, true) || !c.prunes()) continue;
    c.plan.deleted_users[name] = mechanisms;
    diff_entry entry{diff_action::remove, "user " + name};
    add_credential_risk(c, entry, "The user's clients can no longer authenticate.");
    c.add(std::move(entry));
  }
}

void compare_acls(manifest_comparison& c) {
  const auto& wanted = c.desired.resources.acls;
  if (!c.cluster.access) {
    if (!wanted.empty()) c.reject("acls", "the cluster has no authorizer; set authorizer.class.name on every node");
    return;
  }
  for (const auto& entry : wanted) {
    if (c.cluster.resources.acls.contains(entry)) continue;
    auto diff = acl_diff_entry(diff_action::add, entry);
    c.check_names(diff.label, [&entry] {
      check_acl_names(entry.principal, entry.name);
      check_acl_host(entry.host);
    });
    c.plan.new_acls.push_back(entry);
    c.add(std::move(diff));
  }
  for (const auto& entry : c.cluster.resources.acls) {
    if (wanted.contains(entry) || !claims_acl(c.desired, entry) || !c.prunes()) continue;
    c.plan.deleted_acls.push_back(entry);
    c.add(acl_diff_entry(diff_action::remove, entry));
  }
  if (c.cluster.access->policy.is_enforced && (!c.plan.new_acls.empty() || !c.plan.deleted_acls.empty())) {
    check_lockout(c, *c.cluster.access);
    add_acl_risks(c, *c.cluster.access);
  }
  // A plan that stops halfway must not grant access that both the old and the new ACLs deny.
  std::ranges::stable_partition(c.plan.new_acls, is_deny_acl);
  std::ranges::stable_partition(c.plan.deleted_acls, std::not_fn(is_deny_acl));
}

void compare_quotas(manifest_comparison& c) {
  const auto& existing = c.cluster.resources.quotas;
  for (const auto& [target, wanted] : c.desired.resources.quotas) {
    const auto current = existing.find(target);
    const bool is_new = current == existing.end();
    compare_quota(c, is_new ? diff_action::add : diff_action::change, target, wanted,
                  is_new ? quota_limits() : current->second);
  }
  for (const auto& [target, current] : existing) {
    if (!c.desired.resources.quotas.contains(target) && claims_quota(c.desired, target))
      compare_quota(c, diff_action::remove, target, {}, current);
  }
}

}  // namespace jackdaw::admin
