// How long the logs of replicas are, so that the longest one can lead where nobody is known to have all records
// (KIP-966).
#pragma once

#include <vector>

#include "entry/shard_state.hpp"
#include "jackdaw/controller/longest_logs.hpp"

namespace jackdaw::broker {

// Asks the brokers that serve for their logs of these partitions. Gives what they have answered within `timeout`.
task<controller::log_extents> measure_logs(shard_state& shard, std::vector<controller::partition_number> partitions,
                                           duration timeout = std::chrono::seconds(4));

// Runs on shard 0 for as long as the node does. While the node is the active controller, the task looks for partitions
// that wait for an unclean election, and elects the replica with the longest log.
task<> elect_longest_logs(shard_state& control_shard);

}  // namespace jackdaw::broker
