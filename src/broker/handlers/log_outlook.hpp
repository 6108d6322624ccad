// What time will do to a partition's log, for `jackdaw log explain` (docs/formats/log_outlook.md).
#pragma once

#include <cstdint>
#include <string>

#include "entry/shard_state.hpp"

namespace jackdaw::broker {

// Runs on the partition's shard: `done` gets the encoded message, or nothing when the log's files can't be read.
void tell_outlook(shard_state& owner, const hosted_partition& p, unique_function<void(std::string)> done);

}  // namespace jackdaw::broker
