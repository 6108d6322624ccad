// The lag of groups and their stuck partitions, for a client outside the cluster. Uses the console's statistics.
#pragma once

#include "jackdaw/admin/finding.hpp"
#include "jackdaw/admin/groups.hpp"
#include "jackdaw/admin/statistics.hpp"

namespace jackdaw::admin {

// A member that is empty is unknown.
struct group_lag {
  std::optional<std::int64_t> records{};
  std::optional<double> seconds{};  // the age of the oldest unconsumed record
  std::optional<bool> is_stuck{};
};

// Has an entry for each group with offsets, or with offsets in `topic`; the lag then covers only that topic. Brokers
// without DescribeStatistics provide only the lag in records.
std::map<std::string, group_lag> read_group_lags(net::client& client, const std::vector<group_listing>& groups,
                                                 const std::optional<std::string>& topic,
                                                 std::chrono::seconds stuck_after, omissions& omitted);

// A group that has members, and partitions in which its committed offset does not advance.
struct stuck_group {
  std::string name;
  std::vector<offset_statistics> partitions;  // never empty; the longest stall first
};

struct stuck_group_query {
  std::optional<std::string> group{};  // empty: all groups
  partition_selection selection{};
  std::chrono::seconds stuck_after = statistics_query{}.stuck_after;
};

// The longest lag first. Returns nothing if the brokers do not support DescribeStatistics.
std::optional<std::vector<stuck_group>> find_stuck_groups(net::client& client, const stuck_group_query& query,
                                                          omissions& omitted);

// Names the record at which the group has stopped, and the commands to view and skip it. Pure.
finding stuck_group_finding(const stuck_group& group);

}  // namespace jackdaw::admin
