// A preallocated file in each data directory, whose space lets a full disk recover.
//
// A segment is evicted only after its upload is committed, which takes metadata writes. The space that records must
// leave free is not enough for that, because metadata and other files can use it up during a store outage. The ballast
// is released in steps, and only when uploads can resume.
#pragma once

#include <cstddef>

#include "context/task.hpp"

namespace jackdaw::broker {

class shard_state;

// On shard 0. Restores the ballast as far as the free space allows, or removes it if there are no tiered topics.
task<> maintain_ballast(shard_state& control_shard, std::size_t directory);
// Runs on shard 0 until the data directory fails.
task<> release_ballast_when_full(shard_state& control_shard, std::size_t directory);
// Runs on shard 0, and sets node_pools::is_metadata_space_low.
task<> watch_metadata_space(shard_state& control_shard);

}  // namespace jackdaw::broker
