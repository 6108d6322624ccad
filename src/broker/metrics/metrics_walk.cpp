#include "metrics_walk.hpp"

#include <utility>

#include "group_metrics.hpp"
#include "pushed_metrics.hpp"
#include "shard_metrics.hpp"
#include "walk_stretch.hpp"

namespace jackdaw::broker {

task<shard_metrics> walk_metrics(shard_state& shard, chosen_metrics chosen,
                                 std::shared_ptr<shared_budget> pushed_series) {
  chosen_samples out(std::move(chosen));
  partition_metrics partitions(shard, end_gaps::on(shard), out);
  const auto image = shard.image;
  add_shard_metrics(shard, out);
  if (shard.id() == control_shard_id) add_cluster_metrics(shard, out);
  walk_stretch stretch(shard);

  for (connection_counts connections; connections.has_more(shard);) {
    connections.count_some(shard);
    if (!connections.has_more(shard)) {
      connections.add_to(shard, out);
      break;
    }
    if (stretch.is_over()) co_await stretch.begin_next();
  }
  for (auto at = image->topics().begin(); at != image->topics().end(); ++at) {
    const auto& topic = at.value();
    partitions.add(*topic);
    for (std::int32_t i = 0; i < topic->partition_count(); ++i) {
      if (shard.owner_of(topic->id(), partition_id{i}) == shard.id()) partitions.add(*topic, partition_id{i});
      if (i % partitions_at_a_time == 0 && stretch.is_over()) co_await stretch.begin_next();
    }
  }
  for (pushed_metrics pushed(*pushed_series); pushed.add_some(shard, out);) {
    if (stretch.is_over()) co_await stretch.begin_next();
  }
  for (group_metrics groups; shard.groups() != nullptr && groups.add_some(*shard.groups(), out);) {
    if (stretch.is_over()) co_await stretch.begin_next();
  }
  partitions.add_sums();
  for (const auto& feature : shard.features) co_await feature->add_metrics(&out);
  co_return shard_metrics{out.take(), partitions.take_ends(),
                          shard.partitions.least_fetches_per_second(shard.now.steady)};
}

}  // namespace jackdaw::broker
