// How long the logs of replicas are, so that the longest one can lead where nobody is known to have all records
// (KIP-966).
#pragma once

#include <vector>

#include "entry/shard_state.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/controller/longest_logs.hpp"

namespace jackdaw::broker {

// Asks the brokers that serve for their logs of these partitions. `done` runs once on this thread, at once or within a
// second, with what was answered till then; with nothing while a broker of an older release is registered.
void measure_logs(shard_state& shard, std::vector<controller::partition_number> which,
                  unique_function<void(controller::log_extents)> done);

// On shard 0 of the active controller, again and again: looks for partitions that wait for their longest log, and has
// it lead.
void elect_longest_logs(shard_state& control_shard);

}  // namespace jackdaw::broker
