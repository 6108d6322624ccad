// The caller's own permissions, from the authorized-operations fields of Kafka's responses.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "jackdaw/admin/requests.hpp"
#include "jackdaw/metadata/acl_records.hpp"

namespace jackdaw::admin {

// By resource name. The permissions on a resource without an entry are unknown.
using authorized_operations = std::map<std::string, std::vector<metadata::acl_operation>>;

// Whether the operation is allowed on any of the resources.
bool allows(const authorized_operations& permissions, metadata::acl_operation operation);

authorized_operations authorized_cluster_operations(net::client& client);
// The broker logs a denial for each topic that the caller cannot describe.
authorized_operations request_topic_operations(net::client& client, const std::vector<std::string>& names);

// For a client inside a node. A resource has no entry if it does not exist or the caller cannot describe it. No request
// names such a resource to an API that would log a denial.
authorized_operations authorized_topic_operations(net::client& client, const std::set<std::string>& topics);
authorized_operations authorized_group_operations(net::client& client, const std::set<std::string>& groups);

}  // namespace jackdaw::admin
