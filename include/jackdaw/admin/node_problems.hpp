// Health checks that query the brokers.
#pragma once

#include <vector>

#include "jackdaw/admin/groups.hpp"
#include "jackdaw/admin/node_health.hpp"
#include "jackdaw/admin/partition_health.hpp"
#include "jackdaw/admin/requests.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"

namespace jackdaw::admin {

// Throws unless the connected node serves requests. `name` identifies the node in the message.
void check_serving(net::client& client, std::string_view name);

// Nothing if every broker that responds has an active controller.
std::optional<node_problem> controller_problem(net::client& client, const std::vector<broker_id>& brokers,
                                               omissions& omitted);

// Failed, nearly full and slow disks, and expiring certificates. Requires DESCRIBE on the cluster.
std::vector<node_problem> disk_and_certificate_problems(net::client& client, const std::vector<broker_id>& brokers,
                                                        omissions& omitted);

struct cluster_explanation {
  std::size_t partition_count = 0;
  std::vector<partition_finding> partitions;
  std::vector<node_problem> nodes;
};
enum class diagnosis_timeout {
  deadline,     // nodes that do not respond delay the diagnosis by less than three seconds in total
  per_request,  // each such node costs the client's request timeout
};
// Lists every affected partition, and works with any Kafka cluster. Brokers and cluster links are checked only if
// `selection` is empty. A check that fails or is denied is a finding. Groups are checked only with `stuck_after`.
cluster_explanation diagnose_cluster(net::client& client, const partition_selection& selection,
                                     diagnosis_timeout timeout = diagnosis_timeout::deadline,
                                     std::optional<std::chrono::seconds> stuck_after = {});

}  // namespace jackdaw::admin
