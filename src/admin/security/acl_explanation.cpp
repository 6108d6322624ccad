#include "jackdaw/admin/acl_explanation.hpp"

#include <algorithm>

#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/base/text.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"

namespace jackdaw::admin {
namespace {

using metadata::acl_operation;

net::answer<protocol::describe_configs_response> configs_of_any_broker(net::client& client) {
  const auto cluster = need(client.call<protocol::describe_cluster_response>(protocol::describe_cluster_request()));
  failure last(failure_kind::unreachable, "no broker is available");
  for (const auto& broker : cluster.body.brokers) {
    auto configs = attempt([&] {
      return describe_configs(client, {resource_type::broker, std::to_string(broker.broker_id.value())}, false);
    });
    if (configs) return std::move(*configs);
    last = configs.error();
    if (last.code == protocol::error_code::cluster_authorization_failed) break;
  }
  throw failure(last);
}

std::vector<security::needed_right> permissions_to_explain(net::client& client, const access_rules& rules,
                                                           acl_operation what,
                                                           std::vector<security::used_resource> resources) {
  if (what == acl_operation::all) {
    std::vector<security::needed_right> all;
    for (const auto& r : resources) {
      for (const auto each : security::operations_of(r.type))
        all.push_back({each, r.type, r.name, each == acl_operation::create ? each : acl_operation::any});
    }
    return all;
  }
  for (auto& r : resources) {
    if (r.type != metadata::resource_type::topic || !rules.auto_creates_topics || what != acl_operation::write)
      continue;
    const auto topic = attempt([&] { return find_topic(client, r.name); });
    r.is_to_be_made = !topic && topic.error().status == failure_kind::not_found;
  }
  return security::rights_needed(what, resources);
}

std::string ruling_text(const security::ruling& r, const std::string& principal) {
  using enum security::ruling::reason;
  const bool is_by_group =
      r.entry != nullptr && r.entry->principal != principal && r.entry->principal.starts_with(security::group_prefix);
  const auto as_member = is_by_group ? "as a member of " + r.entry->principal + ", " : std::string();
  switch (r.why) {
    case not_enforced: return "ACLs are not enforced: authorizer.class.name is not set";
    case super_user: return principal + " is a super user";
    case allowed: return as_member + "allowed by this ACL:";
    case denied: return as_member + "denied by this ACL, which overrides any allow ACL; remove it if unintended:";
    case no_entries:
      if (r.is_allowed) return "the resource has no ACLs, and allow.everyone.if.no.acl.found is true";
      [[fallthrough]];
    case no_entry: break;
  }
  return "no ACL allows it";
}

// "read orders", "read group billing", "write any topic"
std::string permission_text(const security::needed_right& right) {
  const auto type = to_lower(security::word_of(right.on));
  const auto deed = to_lower(security::word_of(right.what)) + ' ';
  if (right.name.empty()) return deed + "any " + type + ", which this client also requires";
  return deed + (right.on == metadata::resource_type::topic ? right.name : type + ' ' + right.name);
}

}  // namespace

std::string principal_named(const std::string& user) {
  return user.find(':') == std::string::npos ? "User:" + user : user;
}

acl_operation parse_client_operation(const std::string& word) {
  if (word == "produce") return acl_operation::write;
  if (word == "consume") return acl_operation::read;
  const auto named = security::operation_named(word);
  if (!named || *named == acl_operation::any || *named == acl_operation::all)
    throw usage("'" + word +
                "' is not a valid operation; expected one such as read or write, or the role produce or consume");
  return *named;
}

access_rules fetch_access_rules(net::client& client) {
  const auto response = configs_of_any_broker(client);
  access_rules out;
  for (const auto& c : response.body.results.front().configs) {
    const auto value = c.value.value_or("");
    if (c.name == "authorizer.class.name") out.policy.is_enforced = !value.empty();
    if (c.name == "super.users") out.policy.super_users = security::parse_super_users(value);
    if (c.name == "allow.everyone.if.no.acl.found") out.policy.is_open_without_acls = value == "true";
    if (c.name == "auto.create.topics.enable") out.auto_creates_topics = value != "false";
  }
  if (out.policy.is_enforced) out.acls = fetch_acls(client);
  return out;
}

std::vector<std::string> groups_named(std::vector<std::string> names) {
  for (auto& name : names) {
    if (name.starts_with(security::group_prefix)) name.erase(0, security::group_prefix.size());
  }
  std::erase(names, std::string());
  std::ranges::sort(names);
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

std::optional<std::string> check_groups_claim(net::client& client) {
  const auto cluster = attempt(
      [&] { return need(client.call<protocol::describe_cluster_response>(protocol::describe_cluster_request())); });
  if (!cluster) return std::nullopt;
  const auto is_claim = [](const auto& c) {
    return c.name.ends_with("jackdaw.oauth.groups.claim") && !c.value.value_or("").empty();
  };
  std::string without;
  std::size_t count = 0;
  for (const auto& broker : cluster->body.brokers) {
    const auto id = std::to_string(broker.broker_id.value());
    const auto configs = attempt([&] { return describe_configs(client, {resource_type::broker, id}, false); });
    if (!configs || std::ranges::any_of(configs->body.results.front().configs, is_claim)) continue;
    without += (count++ == 0 ? "" : ", ") + id;
  }
  if (count == 0) return std::nullopt;
  if (count == cluster->body.brokers.size())
    return "Group: ACLs have no effect: no broker sets jackdaw.oauth.groups.claim.";
  return "Group: ACLs do not apply consistently: set jackdaw.oauth.groups.claim on these brokers too: " + without + '.';
}

std::vector<access_decision> explain_access(net::client& client, const access_rules& rules, const security::asker& who,
                                            const std::string& operation,
                                            std::vector<security::used_resource> resources) {
  const auto what = operation.empty() ? acl_operation::all : parse_client_operation(operation);
  const auto needed = permissions_to_explain(client, rules, what, std::move(resources));
  if (needed.empty()) throw usage("operation " + operation + " does not apply to the specified resources");
  const auto image = security::image_with(rules.acls);
  const std::string principal(who.principal);
  std::vector<access_decision> all;
  for (const auto& permission : needed) {
    const auto ruling = security::decide(*image, rules.policy, who, permission);
    const bool is_requested = operation.empty() || (permission.what == what && !permission.name.empty());
    if (!is_requested && ruling.is_allowed && needed.size() > 1) continue;
    all.push_back({permission, ruling.is_allowed, ruling.why,
                   ruling.entry != nullptr ? std::optional(*ruling.entry) : std::nullopt,
                   principal + (ruling.is_allowed ? " is authorized to " : " is not authorized to ") +
                       permission_text(permission),
                   ruling_text(ruling, principal)});
  }
  return all;
}

}  // namespace jackdaw::admin
