#include "node_metrics.hpp"

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

#include "group_metrics.hpp"
#include "jackdaw/base/assert.hpp"
#include "metrics_walk.hpp"
#include "quorum/cluster_member.hpp"

namespace jackdaw::broker {
namespace {

// The samples of all shards, on their way to the thread that puts them together.
struct gathered_node {
  chosen_metrics chosen;
  std::vector<shard_metrics> shards;
  group_progress groups;

  metrics::samples put_together(metrics::consumer_rates& paces) {
    chosen_samples of_groups(chosen);
    partition_ends ends;
    std::optional<double> least;
    for (auto& s : shards) {
      std::move(s.ends.begin(), s.ends.end(), std::back_inserter(ends));
      if (const auto rate = s.least_fetches_per_second) least = std::min(least.value_or(*rate), *rate);
    }
    groups.add_to(of_groups, ends, paces);
    of_groups.add(metric::replica_min_fetch_rate, least.value_or(0), of_groups.keep({"Replica"}));
    auto all = of_groups.take();
    for (auto& s : shards) all.merge(std::move(s.samples));
    return all;
  }
};

struct metrics_round {
  std::uint32_t left = 0;
  gathered_node all;
  unique_function<void(finish_metrics)> done;
};

group_progress progress_of_groups(shard_state& control_shard) {
  group_progress p;
  p.image = control_shard.image;
  p.self = control_shard.node_id();
  p.now = control_shard.now;
  p.told_max = static_cast<std::size_t>(control_shard.config().metrics_group_partitions_max);
  if (!control_shard.metadata) return p;
  p.groups = control_shard.metadata->state().groups().share();
  p.is_controller = control_shard.metadata->is_active_controller();
  return p;
}

}  // namespace

void gather_node_metrics(shard_state& control_shard, std::span<end_gaps> gaps, chosen_metrics chosen,
                         unique_function<void(finish_metrics)> done) {
  // Only shard 0 looks into `round`.
  const std::shared_ptr<metrics_round> round(
      new metrics_round{control_shard.shard_count(), {chosen, {}, progress_of_groups(control_shard)}, std::move(done)});
  for (std::uint32_t i = 0; i < control_shard.shard_count(); ++i) {
    control_shard.env.post(shard_id{i}, [round, chosen, &own_gaps = gaps[i]](broker::shard& s) {
      auto& there = s.state();
      metrics_walk::begin(there, own_gaps, chosen, [round, &there](shard_metrics told) {
        there.env.post(control_shard_id, [round, told = std::move(told)](broker::shard&) mutable {
          JD_ASSERT(round->left > 0);
          round->all.shards.push_back(std::move(told));
          if (--round->left != 0) return;
          auto finish = std::move(round->done);  // destroyed on shard 0's thread
          finish([all = std::move(round->all)](auto& paces) mutable { return all.put_together(paces); });
        });
      });
    });
  }
}

}  // namespace jackdaw::broker
