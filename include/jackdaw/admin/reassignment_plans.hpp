// Plans reassignments and leader elections from the cluster's current state.
#pragma once

#include "jackdaw/admin/disk_survey.hpp"
#include "jackdaw/placement/cluster_plan.hpp"

namespace jackdaw::admin {

// Refreshes the metadata of the selected topics. Throws if a topic or partition does not exist.
void check_selection(net::client& client, const partition_selection& selection);

// The brokers in the client's metadata, with their racks and whether they accept replicas.
std::map<broker_id, plan_broker> survey_brokers(net::client& client);

struct reassignment_goal {
  std::vector<std::int32_t> remove = {};  // brokers to empty
  std::int32_t replicas = 0;              // the new replication factor; 0 keeps it
  bool is_even = false;
  std::int32_t disk_limit_percent = default_disk_limit_percent;
};

struct reassignment_plan : placement::cluster_plan {
  std::vector<std::string> warnings{};
  bool is_from_file = false;  // the reasons and the usage are unknown

  // In the order of the stages.
  std::vector<partition_move> all_moves() const;
  // One move for each partition, from its first replicas to its last ones, sorted by partition.
  std::vector<placement::planned_move> net_moves() const;
  std::optional<std::int64_t> copy_bytes() const;
};
std::vector<partition_move> moves_of(const std::vector<placement::planned_move>& stage);
std::string describe_obstacle(const placement::plan_obstacle& obstacle);

// Runs the planner with sizes and free space. Fails if a move that the goal requires is impossible.
result<reassignment_plan> plan_with_disks(std::vector<plan_broker> brokers, std::vector<plan_partition> partitions,
                                          const reassignment_goal& goal, const disk_survey& disks);
reassignment_plan plan_reassignment(net::client& client, const partition_selection& selection,
                                    const reassignment_goal& goal);

// Throws if the moves would fill a disk when they run concurrently.
void require_space(net::client& client, const std::vector<partition_move>& moves);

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
