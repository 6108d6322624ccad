// Copies what a shard knows into samples, a little at a time: between two steps clients and elections have their turn.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "chosen_samples.hpp"
#include "entry/shard_state.hpp"
#include "group_metrics.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "partition_metrics.hpp"
#include "pushed_metrics.hpp"
#include "shard_metrics.hpp"

namespace jackdaw::broker {

struct shard_metrics {
  metrics::samples samples;
  partition_ends ends;
  std::optional<double> least_fetches_per_second;  // nothing: no follower here fetches
};

class metrics_walk {
 public:
  using done_function = unique_function<void(shard_metrics)>;

  // Called on the shard's thread, where `done` runs, too, at once or later.
  static void begin(shard_state& shard, end_gaps& gaps, chosen_metrics chosen, done_function done);

 private:
  metrics_walk(shard_state& shard, end_gaps& gaps, chosen_metrics chosen, done_function done);
  static void go_on(const std::shared_ptr<metrics_walk>& walk);
  bool step();
  void look_at_some(const metadata::topic& topic);

  shard_state& shard_;
  chosen_samples out_;
  partition_metrics partitions_;
  connection_counts connections_;
  pushed_metrics pushed_;
  group_metrics groups_;
  done_function done_;
  metadata::image_ptr image_;  // when the walk began
  metadata::image::topic_map::iterator topic_;
  std::int32_t next_partition_ = 0;
};

}  // namespace jackdaw::broker
