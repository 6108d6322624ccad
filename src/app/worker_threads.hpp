// How many threads a node runs besides its shards.
#pragma once

#include <cstddef>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/disk/worker_pool.hpp"

namespace jackdaw::app {

// The worker pools, by class (broker::work_class).
std::vector<disk::worker_pool::options> worker_threads(const broker_config& config);

// The threads that a node starts with beside its shards: a worker of each class, HTTP's, and those that watch keys.
std::size_t threads_beside_shards(const broker_config& config);

}  // namespace jackdaw::app
