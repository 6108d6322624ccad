// Keeps disk space free for producers by deleting what the object store also has.
#pragma once

#include <cstddef>

#include "context/task.hpp"

namespace jackdaw::broker {

class shard_state;

// Runs on shard 0 until the data directory fails. Below jackdaw.remote.storage.min.free.bytes it deletes cached remote
// records and files that wait for file.delete.delay.ms, and then the oldest uploaded segments of all shards.
task<> keep_space_free(shard_state& control_shard, std::size_t directory);

}  // namespace jackdaw::broker
