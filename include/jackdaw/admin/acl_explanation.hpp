// Explains authorization decisions: which ACL decides, and which permissions are missing.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "jackdaw/admin/acl_requests.hpp"
#include "jackdaw/security/needed_rights.hpp"

namespace jackdaw::admin {

// "alice" is "User:alice".
std::string principal_named(const std::string& user);
// A Kafka operation other than ANY and ALL, or the main operation of the role "produce" or "consume".
metadata::acl_operation parse_client_operation(const std::string& word);

struct access_rules {
  security::access_policy policy;
  bool auto_creates_topics = true;
  std::vector<metadata::acl> acls = {};
};
// Uses the settings of the first reachable broker. Requires DESCRIBE and DESCRIBE_CONFIGS on the cluster.
access_rules fetch_access_rules(net::client& client);

// Sorted and distinct, as security::asker requires. A name may have the prefix "Group:".
std::vector<std::string> groups_named(std::vector<std::string> names);
// A warning if brokers lack jackdaw.oauth.groups.claim. Brokers whose settings cannot be read are not judged.
std::optional<std::string> check_groups_claim(net::client& client);

struct access_decision {
  security::needed_right permission;
  bool is_allowed = false;
  security::ruling::reason reason = security::ruling::reason::no_entry;
  std::optional<metadata::acl> deciding_acl;
  std::string summary;  // "User:alice is not authorized to read orders"
  std::string why;

  // An allow ACL would change the decision.
  bool is_missing() const noexcept { return !is_allowed && !deciding_acl; }
};

// One decision for each resource, and one for each other permission that such a client requires but lacks.
// An empty `operation` selects every operation that applies to the resources.
std::vector<access_decision> explain_access(net::client& client, const access_rules& rules, const security::asker& who,
                                            const std::string& operation,
                                            std::vector<security::used_resource> resources);

}  // namespace jackdaw::admin
