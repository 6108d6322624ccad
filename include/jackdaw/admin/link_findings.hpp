// Health checks for cluster links.
#pragma once

#include "jackdaw/admin/health_findings.hpp"
#include "jackdaw/admin/links.hpp"

namespace jackdaw::admin {

struct link_problem {
  const char* name;  // "mirror_stopped": for scripts
  finding_severity severity = finding_severity::warning;
  std::string link;
  finding found;
};

// At most one problem of each kind per link, and one for each reason why mirrors stopped. Needs detail_level::topics.
// Pure.
std::vector<link_problem> link_problems(const link_listing& listing);

// Empty if the cluster has no links, does not support them or denies access. Other failures are added to `omitted`.
std::vector<link_problem> check_links(net::client& client, omissions& omitted);

health_finding finding_from(const link_problem& problem);

}  // namespace jackdaw::admin
