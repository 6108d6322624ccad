#include "jackdaw/admin/acl_plans.hpp"

#include <map>
#include <set>

#include "jackdaw/base/text.hpp"
#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::admin {
namespace {

using metadata::acl;
using metadata::acl_operation;

std::string acl_resource_text(const acl& entry) {
  if (entry.type == metadata::resource_type::cluster) return "the cluster";
  const auto type = to_lower(security::word_of(entry.type));
  if (entry.pattern == metadata::pattern_type::prefixed) return type + "s with the prefix " + entry.name;
  return entry.name == metadata::any_name ? "all " + type + 's' : type + ' ' + entry.name;
}

// Compares the decisions for one caller before and after a change.
struct acl_comparison {
  const metadata::image& before;
  const metadata::image& after;
  const security::access_policy& policy;
  const security::asker& caller;

  bool is_lost(acl_operation what, const security::resource& on) const {
    return security::decide(before, policy, caller, what, on).is_allowed &&
           !security::decide(after, policy, caller, what, on).is_allowed;
  }

  bool is_open(const metadata::image& image, const security::resource& on) const {
    const auto ruling = security::decide(image, policy, {"", "", {}}, acl_operation::describe, on);
    return ruling.is_allowed && ruling.why == security::ruling::reason::no_entries;
  }

  void add_warnings(const std::string& text, const security::resource& on, std::vector<std::string>& out) const {
    std::string lost;
    for (const auto what : security::operations_of(on.type)) {
      if (is_lost(what, on)) lost += (lost.empty() ? "" : ", ") + std::string(security::word_of(what));
    }
    if (!lost.empty()) out.push_back("You will lose " + lost + " on " + text + '.');
    if (is_open(before, on) == is_open(after, on)) return;
    out.push_back(is_open(before, on)
                      ? "allow.everyone.if.no.acl.found will no longer apply to " + text +
                            ": clients without an ACL will be denied."
                      : "allow.everyone.if.no.acl.found will apply to " + text + ": all clients will be allowed.");
  }
};

}  // namespace

std::vector<acl> acls_of(const acl_grant& grant) {
  std::set<acl> all;
  for (const auto& word : grant.operations) {
    const auto role = operations_of_role(word);
    const auto single = role.empty() ? security::operation_named(word) : std::nullopt;
    if (role.empty() && (!single || *single == acl_operation::any))
      throw usage("'" + word +
                  "' is not a valid operation; expected read, write, create, delete, alter, describe, all, " +
                  "another Kafka operation, or the role produce or consume");
    for (const auto& r : grant.resources) {
      const auto add = [&](acl_operation what) {
        all.insert({r.type, r.pattern, r.name, principal_named(grant.user), grant.permission, what, grant.host});
      };
      if (single && security::is_done_with(*single, r.type)) add(*single);
      for (const auto& needed : role)
        if (needed.on == r.type) add(needed.what);
    }
  }
  if (all.empty()) throw usage("none of these operations applies to the specified resources");
  return std::vector<acl>(all.begin(), all.end());
}

void check_acl_host(const std::string& host) {
  if (!security::is_host(host)) throw usage("'" + host + "' is not an IP address or a CIDR range such as 10.0.0.0/8");
}

std::vector<std::string> acl_change_warnings(const access_rules& rules, const security::asker& caller,
                                             const std::vector<acl>& changed, bool is_removal) {
  const auto before = security::image_with(rules.acls);
  metadata::image_builder after(before);
  std::map<std::string, security::resource> resources;
  for (const auto& entry : changed) {
    if ((after.current().acls().find(entry) != nullptr) != is_removal) continue;
    static_cast<void>(after.apply(metadata::acl_changed{entry, !is_removal}));
    resources[acl_resource_text(entry)] = {entry.type, entry.name};
  }
  const acl_comparison comparison{*before, after.current(), rules.policy, caller};
  std::vector<std::string> warnings;
  if (comparison.is_lost(acl_operation::alter, {metadata::resource_type::cluster, metadata::cluster_resource}))
    warnings.emplace_back("You will lock yourself out: only another administrator can undo this change.");
  for (const auto& [text, on] : resources) comparison.add_warnings(text, on, warnings);
  return warnings;
}

}  // namespace jackdaw::admin
