// Plans reassignments and leader elections from the cluster's current state.
#pragma once

#include "jackdaw/admin/reassignments.hpp"

namespace jackdaw::admin {

// Refreshes the metadata of the selected topics. Throws if a topic or partition does not exist.
void check_selection(net::client& client, const partition_selection& selection);

// The brokers in the client's metadata, with their racks and whether they accept replicas.
std::map<broker_id, plan_broker> survey_brokers(net::client& client);

struct reassignment_goal {
  std::vector<std::int32_t> remove = {};  // brokers to empty
  std::int32_t replicas = 0;              // the new replication factor; 0 keeps it
  bool is_even = false;
};
std::vector<partition_move> plan_reassignment(net::client& client, const partition_selection& selection,
                                              const reassignment_goal& goal);

// Each partition of these topics, also one that stays, spread evenly over these brokers and no others. `metadata` knows
// all of them.
std::vector<partition_move> spread_topics(const net::cluster_metadata& metadata, const std::vector<std::string>& topics,
                                          const broker_ids& over, bool by_racks);

// Gives the broker's partitions another preferred leader, which copies no data.
std::vector<partition_move> plan_leaders(net::client& client, broker_id resting);

// Moves that cancel the selected reassignments.
std::vector<partition_move> plan_cancellation(net::client& client, const partition_selection& selection);

// The argument for elect().
std::optional<std::vector<topic_partition>> partitions_to_elect(net::client& client,
                                                                const partition_selection& selection);

}  // namespace jackdaw::admin
