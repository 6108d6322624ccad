#include "node_metrics.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "entry/remote_groups.hpp"
#include "entry/shard_calls.hpp"
#include "group_metrics.hpp"
#include "member/cluster_member.hpp"
#include "metrics_walk.hpp"
#include "pushed_metrics.hpp"

namespace jackdaw::broker {
namespace {

// A total without a stalled shard's part would look like a counter reset, and cause a spike in every rate.
void erase_partial_totals(metrics::samples& all) {
  for (std::size_t i = 0; i < metrics::metric_count; ++i) {
    const auto& row = metrics::row_of(static_cast<metric>(i));
    if (row.kind != metrics::metric_kind::gauge && row.merge == metrics::merge_rule::sum) all.erase(row.id);
  }
}

// The samples of all shards, on their way to the thread that puts them together.
struct gathered_node {
  chosen_metrics chosen;
  std::vector<shard_metrics> shards;
  group_progress groups;
  std::size_t stalled_shards = 0;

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
    of_groups.add(metric::stalled_shards, stalled_shards);
    auto all = of_groups.take();
    for (auto& s : shards) all.merge(std::move(s.samples));
    if (stalled_shards != 0) erase_partial_totals(all);
    return all;
  }
};

task<group_progress> progress_of_groups(shard_state& control_shard, chosen_metrics chosen) {
  group_progress p;
  const coordinator::state_filter led{.leader = control_shard.node_id()};
  if (group_progress::is_wanted(chosen_samples(chosen))) {
    const auto table = co_await read_recent_offsets(control_shard, led);
    p.groups = *table;
  }
  p.image = control_shard.image;
  p.self = control_shard.node_id();
  p.now = control_shard.now;
  p.reported_rows_max = static_cast<std::size_t>(control_shard.config().metrics_group_partitions_max);
  p.is_controller = control_shard.metadata && control_shard.metadata->is_active_controller();
  co_return p;
}

task<finish_metrics> walk_all_shards(shard_state& control_shard, chosen_metrics chosen) {
  auto groups = co_await progress_of_groups(control_shard, chosen);
  gathered_node all{chosen, {}, std::move(groups)};
  const auto series = std::make_shared<shared_budget>(pushed_metrics::series_max);
  auto walks = gather_from_shards(control_shard,
                                  [chosen, series](shard_state& there) { return walk_metrics(there, chosen, series); });
  auto parts = co_await std::move(walks);
  for (auto& part : parts) {
    if (part) all.shards.push_back(std::move(*part));
  }
  all.stalled_shards = parts.size() - all.shards.size();
  finish_metrics finish = [all = std::move(all)](auto& paces) mutable { return all.put_together(paces); };
  co_return finish;
}

}  // namespace

void gather_node_metrics(shard_state& control_shard, chosen_metrics chosen,
                         unique_function<void(finish_metrics)> done) {
  control_shard.tasks.spawn(then_call(walk_all_shards(control_shard, std::move(chosen)), std::move(done)));
}

}  // namespace jackdaw::broker
