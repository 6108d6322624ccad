#include "metrics_walk.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace jackdaw::broker {
namespace {

constexpr auto walk_at_a_stretch = std::chrono::microseconds(500);
constexpr std::int32_t partitions_at_a_time = 32;  // between two looks at the clock

}  // namespace

metrics_walk::metrics_walk(shard_state& shard, end_gaps& gaps, chosen_metrics chosen, done_function done)
    : shard_(shard),
      out_(std::move(chosen)),
      partitions_(shard, gaps, out_),
      done_(std::move(done)),
      image_(shard.image),
      topic_(image_->topics().begin()) {}

void metrics_walk::begin(shard_state& shard, end_gaps& gaps, chosen_metrics chosen, done_function done) {
  const std::shared_ptr<metrics_walk> walk(new metrics_walk(shard, gaps, std::move(chosen), std::move(done)));
  add_shard_metrics(shard, walk->out_);
  if (shard.id() == control_shard_id) add_cluster_metrics(shard, walk->out_);
  go_on(walk);
}

void metrics_walk::go_on(const std::shared_ptr<metrics_walk>& walk) {
  auto& shard = walk->shard_;
  const auto ends = shard.env.read_clock() + walk_at_a_stretch;
  while (walk->step()) {
    if (shard.env.read_clock() < ends) continue;
    return shard.env.post(shard.id(), [walk](broker::shard&) { go_on(walk); });
  }
  walk->partitions_.add_sums();
  auto done = std::move(walk->done_);
  done({walk->out_.take(), walk->partitions_.take_ends(), shard.partitions.least_fetches_per_second(shard.now.steady)});
}

// False: there is nothing more to look at.
bool metrics_walk::step() {
  if (connections_.has_more(shard_)) {
    connections_.count_some(shard_);
    if (!connections_.has_more(shard_)) connections_.add_to(shard_, out_);
    return true;
  }
  if (topic_ != image_->topics().end()) {
    look_at_some(*topic_.value());
    return true;
  }
  if (pushed_.add_some(shard_, out_)) return true;
  const auto* coordinator = shard_.groups();
  return coordinator != nullptr && groups_.add_some(*coordinator, out_);
}

void metrics_walk::look_at_some(const metadata::topic& topic) {
  if (next_partition_ == 0) partitions_.add(topic);
  const auto count = topic.partition_count();
  const auto until = next_partition_ + std::min(count - next_partition_, partitions_at_a_time);
  for (; next_partition_ < until; ++next_partition_) {
    const partition_id id{next_partition_};
    if (shard_.owner_of(topic.id(), id) == shard_.id()) partitions_.add(topic, id);
  }
  if (next_partition_ < count) return;
  next_partition_ = 0;
  ++topic_;
}

}  // namespace jackdaw::broker
