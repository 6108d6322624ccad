// The cluster's health and totals, as far as the caller may see them. Only for a transport inside a node.
#pragma once

#include "jackdaw/admin/health_findings.hpp"

namespace jackdaw::admin {

// Unknown: no problem was found, but a check failed or the caller may not run it.
enum class health_status { healthy, warning, critical, unknown };

// Without internal topics.
struct overview_totals {
  std::int64_t topics = 0;
  std::int64_t partitions = 0;
  std::int64_t internal_partitions = 0;
  std::int64_t groups = 0;
  std::int64_t size_bytes = 0;
  std::int64_t remote_bytes = 0;
  std::int64_t records = 0;
  traffic_rates rates;
  // Unknown if a leader could not get the committed offsets.
  std::optional<consumer_lag> lag = consumer_lag{};
  bool is_complete = true;  // otherwise, the size, rates and lag of some topics are missing
};

struct cluster_overview {
  cluster_summary cluster;
  std::vector<std::string> bootstrap_servers;
  health_status status = health_status::unknown;
  health_findings findings;            // the most severe first
  std::vector<std::string> unchecked;  // one sentence for each check that could not run, besides the omissions
  overview_totals totals;
  std::vector<topic_statistics> busiest_topics;  // by bytes in and out, then by size
  std::vector<group_statistics> lagging_groups;  // by lag in seconds
};

cluster_overview read_overview(net::client& client, std::chrono::seconds stuck_after, omissions& omitted);

}  // namespace jackdaw::admin
