// Turns statistics and node problems into findings with a severity and an affected resource. Pure.
#pragma once

#include "jackdaw/admin/node_health.hpp"
#include "jackdaw/admin/statistics.hpp"

namespace jackdaw::admin {

// Critical: clients are failing. Info: the cluster is healthy nevertheless.
enum class finding_severity { critical, warning, info };
enum class affected_type { quorum, broker, disk, topic, group, transaction, link, reassignment };

struct health_finding {
  std::string problem;  // as in `jackdaw cluster explain -o json`, where that has it
  finding_severity severity = finding_severity::warning;
  finding found;
  affected_type resource_type = affected_type::topic;
  std::vector<std::string> resources;  // some of the affected topics, groups, links or broker IDs
};
using health_findings = std::vector<health_finding>;

health_finding finding_from(const node_problem& problem);
// Needs statistics_query::health.
health_findings broker_findings(const statistics& measured);
// One finding for each kind of problem, with its most common cause. Needs statistics_query::health.
health_findings degraded_findings(const statistics& measured);
// Stuck and lagging groups, and long transactions.
health_findings client_findings(const statistics& measured);

}  // namespace jackdaw::admin
