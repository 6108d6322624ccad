// Metrics of a shard's partitions and their topics.
#pragma once

#include <cstdint>
#include <utility>

#include "chosen_samples.hpp"
#include "end_gaps.hpp"
#include "entry/shard_state.hpp"
#include "group_metrics.hpp"

namespace jackdaw::broker {

class partition_metrics {
 public:
  // `broker::shard`, `gaps` and `out` outlive it.
  partition_metrics(shard_state& shard, end_gaps& gaps, chosen_samples& out);

  void add(const metadata::topic& topic);
  // A partition that this shard owns, wherever its replicas are.
  void add(const metadata::topic& topic, partition_id id);
  // Called once all partitions were added.
  void add_sums();
  // The ends of partitions that this shard leads.
  partition_ends take_ends() { return std::move(ends_); }

 private:
  struct sums {
    std::int64_t offline = 0;
    std::int64_t not_preferred = 0;
    std::int64_t held = 0;
    std::int64_t led = 0;
    std::int64_t under_replicated = 0;
    std::int64_t under_min_isr = 0;
    std::int64_t replica_lag = 0;
    std::size_t waiting_appends = 0;
    duration longest_ack_wait{};
  };
  std::size_t min_isr(const metadata::topic& topic, const metadata::partition_state& state);
  void add_state(const metadata::topic& topic, const metadata::partition_state& state, label_set place);
  void add_log(partition& p, label_set place);

  shard_state& shard_;
  end_gaps& gaps_;
  chosen_samples& out_;
  bool wants_each_ = false;
  bool wants_lag_ = false;
  sums sums_;
  partition_ends ends_;
};

}  // namespace jackdaw::broker
