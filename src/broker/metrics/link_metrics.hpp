// The cluster link metrics of a shard. None requires a request to a source or to another broker.
#pragma once

#include "chosen_samples.hpp"
#include "entry/shard_state.hpp"

namespace jackdaw::broker {

void add_link_metrics(shard_state& shard, chosen_samples& out);

}  // namespace jackdaw::broker
