// The first step of CreatePartitions (coordinator/offsets/new_partition_offsets.hpp).
#pragma once

#include <vector>

#include "handlers/handlers.hpp"
#include "jackdaw/controller/topics.hpp"

namespace jackdaw::broker {

// Stores the groups' offsets for the partitions that the request would add, and then calls `create`. Responds if that
// fails.
void store_initial_offsets(request_ptr r, void (*create)(request_ptr));

void respond_grown(request& r, const std::vector<controller::grown_topic>& topics);

}  // namespace jackdaw::broker
