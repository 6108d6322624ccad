// Copies what a shard knows into samples, a little at a time: between two steps clients and elections have their turn.
#pragma once

#include <optional>

#include "chosen_samples.hpp"
#include "entry/shard_state.hpp"
#include "partition_metrics.hpp"

namespace jackdaw::broker {

struct shard_metrics {
  metrics::samples samples;
  partition_ends ends;
  std::optional<double> least_fetches_per_second;  // nothing: no follower here fetches
};

task<shard_metrics> walk_metrics(shard_state& shard, chosen_metrics chosen,
                                 std::shared_ptr<shared_budget> pushed_series);

}  // namespace jackdaw::broker
