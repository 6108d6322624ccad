// The metrics of all shards of a node.
#pragma once

#include "chosen_samples.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/metrics/consumer_rates.hpp"

namespace jackdaw::broker {

using finish_metrics = unique_function<metrics::samples(metrics::consumer_rates&)>;

// As node::gather_metrics says; on shard 0's thread.
void gather_node_metrics(shard_state& control_shard, chosen_metrics chosen, unique_function<void(finish_metrics)> done);

}  // namespace jackdaw::broker
