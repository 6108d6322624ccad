// Checks the replicated state of groups and transactions, in full and in partial copies of the metadata log.
#pragma once

#include <set>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::sim {

class sim_node;
class world;

// Compares the nodes that have applied the same entry.
void compare_group_tables(world& w);

// Whether the node is a broker with a full copy, a partial copy could replace it, and no node is unreachable yet.
bool is_replaceable_full_observer(world& w, sim_node& n);

class group_state_check {
 public:
  // Also counts the changes between full and partial copies for the summary.
  void sample(world& w);

 private:
  std::set<broker_id> partial_;
  duration next_comparison_{};
};

}  // namespace jackdaw::sim
