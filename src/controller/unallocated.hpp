// Rules for partitions that have never accepted a record. Every replica of such a partition is complete, whatever
// happened to its broker's disks, so the ISR is the set of active replicas and no election can lose data.
#pragma once

#include <cstdint>
#include <vector>

#include "cluster_rules.hpp"

namespace jackdaw::controller {

// Marks the partitions that `records` create as unallocated if the cluster then has more than `threshold` partitions.
void defer_allocation(const metadata::image& image, std::int32_t threshold, std::vector<metadata::record>& records);

// The ISR that an unallocated partition should have.
metadata::broker_list unallocated_isr(const cluster_rules& rules, const metadata::partition_state& state);

// The state to pass to next_state() to allocate the partition.
metadata::partition_state with_allocation(const metadata::image& image, metadata::partition_state state,
                                          partition_id p);

// The eligible leader replicas of a partition that is allocated with this ISR and an empty log.
metadata::broker_list eligible_at_allocation(const cluster_rules& rules, std::int32_t min_insync_replicas,
                                             const metadata::partition_state& state);

}  // namespace jackdaw::controller
