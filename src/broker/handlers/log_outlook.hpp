// What time will do to a partition's log, for `jackdaw log explain` (docs/development/formats/log_outlook.md).
#pragma once

#include <string>

#include "entry/shard_state.hpp"

namespace jackdaw::broker {

// Runs on the partition's shard, and uses `p` only before its first wait. Gives the encoded message; empty if the log's
// files can't be read.
task<std::string> encoded_outlook(shard_state& owner, const hosted_partition* p);

}  // namespace jackdaw::broker
