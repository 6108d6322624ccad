// The tiered storage metrics of a shard. Only brokers with a store have them, and none requires a store request.
#pragma once

#include "entry/shard_state.hpp"
#include "metrics/chosen_samples.hpp"

namespace jackdaw::broker {

class tiering;

task<> add_tiering_metrics(shard_state& shard, const tiering* tiers, chosen_samples* out);

}  // namespace jackdaw::broker
