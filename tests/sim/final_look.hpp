// What lies on the disks: now and then, and when all is done.
#pragma once

#include <cstddef>
#include <vector>

#include "facts.hpp"
#include "log_summary.hpp"

namespace jackdaw::sim {

class sim_node;
class world;

// Adds log_read to the history. All nodes are up, and all replicas in sync.
void look_at_replicas(world& w);

// Adds batch_kept and record_kept to the history. All nodes are up.
void look_at_disks(world& w);

// The committed batches on the leader's disk and in tiered storage. All nodes are up.
log_summary summary_of(world& w, log_number log);

// One replica's batches, including tiered and uncommitted ones. The node may be down.
std::vector<std::byte> stored_batches(world& w, sim_node& n, log_number log);

}  // namespace jackdaw::sim
