// The phases of the planner.
#pragma once

#include "cluster_model.hpp"
#include "spreading.hpp"

namespace jackdaw::placement {

using replica_lists = std::vector<std::vector<broker_id>>;  // by partition

error too_few_brokers(const plan_partition& p, std::size_t wanted, std::size_t found);
error broker_is_down(broker_id id);

// Orders `after` so that a remaining replica keeps its position, and a new one takes the position of a removed one.
std::vector<broker_id> keeping_order(const std::vector<broker_id>& before, const std::vector<broker_id>& after);

// Puts the preferred leader first in each list of `after`, by count. It is a replica that is in sync or new.
void spread_leaderships(const std::vector<plan_broker>& brokers, const std::vector<const plan_partition*>& partitions,
                        replica_lists& after, spread_aim aim);

// Each of these pursues one goal without harming a higher one. Every step fits on its disk when it is taken.
void restore_replicas(cluster_model& model);
void relieve_disks(cluster_model& model);
void spread_racks(cluster_model& model);
void even_topic_counts(cluster_model& model);
void balance_bytes(cluster_model& model);
void even_total_counts(cluster_model& model);

// In a small cluster, replaces the steps from `first_step` on if a search finds cheaper or more complete ones.
void search_cheaper_steps(cluster_model& model, std::size_t first_step);

// The final replica lists, with the preferred leader first.
replica_lists choose_leaders(const cluster_model& model);

// With `merges`, each partition moves once, and the result is empty if no order of these moves fits on the disks.
// Otherwise the stages follow the steps, which always fit.
std::optional<std::vector<std::vector<planned_move>>> stage_moves(const cluster_model& model,
                                                                  const replica_lists& after, bool merges);

std::vector<plan_obstacle> find_obstacles(const cluster_model& model, const replica_lists& after);

// The leader traffic that each broker should have, or 0 if traffic is insignificant.
amount mean_traffic(const cluster_model& model);
constexpr amount traffic_tolerance = 0.1;

}  // namespace jackdaw::placement
