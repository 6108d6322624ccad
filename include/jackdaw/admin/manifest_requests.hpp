// Reads the resources of a manifest from a cluster, and validates and executes a plan. Uses only standard Kafka and
// schema registry requests, in batches. `registry` can be null if the schemas section is absent or empty.
#pragma once

#include "jackdaw/admin/manifest_plan.hpp"

namespace jackdaw::admin {

// Reads the manifest's sections: in each, at least the resources that it declares or claims.
cluster_snapshot read_cluster_snapshot(net::client& client, registry_client* registry, const manifest& desired);

// Lets the cluster validate the changes without applying them, and adds to the plan's errors and blockers.
void validate_plan(net::client& client, registry_client* registry, const manifest& desired, manifest_plan& plan);

// `passwords` has an entry for each of plan.passwords. Throws the first failure; a new plan has the remaining changes.
// Reassignments continue after it returns.
void execute_plan(net::client& client, registry_client* registry, const manifest_plan& plan,
                  const std::map<std::string, std::string>& passwords);

}  // namespace jackdaw::admin
