// Expands roles into ACLs, and predicts the side effects of an ACL change. Pure.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/admin/acl_explanation.hpp"

namespace jackdaw::admin {

struct resource_pattern {
  metadata::resource_type type = metadata::resource_type::topic;
  std::string name;
  metadata::pattern_type pattern = metadata::pattern_type::literal;

  // A star is a wildcard only as an entire literal name.
  bool has_literal_star() const noexcept {
    return name.find('*') != std::string::npos &&
           (name != metadata::any_name || pattern != metadata::pattern_type::literal);
  }
};

struct acl_grant {
  std::string user;                     // a user name or a principal
  std::vector<std::string> operations;  // Kafka operations, or the roles "produce" and "consume"
  std::vector<resource_pattern> resources;
  std::string host = std::string(metadata::any_name);
  metadata::acl_permission permission = metadata::acl_permission::allow;
};

// One ACL for each operation and each resource to which it applies. Sorted, and never empty.
std::vector<metadata::acl> acls_of(const acl_grant& grant);
void check_acl_host(const std::string& host);

// Warns if `caller` would lose a permission, or if allow.everyone.if.no.acl.found would start or stop applying.
std::vector<std::string> acl_change_warnings(const access_rules& rules, const security::asker& caller,
                                             const std::vector<metadata::acl>& changed, bool is_removal);

}  // namespace jackdaw::admin
