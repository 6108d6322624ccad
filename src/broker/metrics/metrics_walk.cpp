#include "metrics_walk.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace jackdaw::broker {
namespace {

constexpr auto walk_at_a_stretch = std::chrono::microseconds(500);
constexpr std::int32_t partitions_at_a_time = 32;  // between two looks at the clock

}  // namespace

metrics_walk::metrics_walk(shard_state& home, end_gaps& gaps, chosen_metrics chosen, done_function done)
    : home_(home),
      out_(std::move(chosen)),
      partitions_(home, gaps, out_),
      done_(std::move(done)),
      image_(home.image),
      topic_(image_->topics().begin()) {}

void metrics_walk::begin(shard_state& home, end_gaps& gaps, chosen_metrics chosen, done_function done) {
  const std::shared_ptr<metrics_walk> walk(new metrics_walk(home, gaps, std::move(chosen), std::move(done)));
  add_shard_metrics(home, walk->out_);
  if (home.id() == shard_zero) add_cluster_metrics(home, walk->out_);
  go_on(walk);
}

void metrics_walk::go_on(const std::shared_ptr<metrics_walk>& walk) {
  auto& home = walk->home_;
  const auto ends = home.env.read_clock() + walk_at_a_stretch;
  while (walk->step()) {
    if (home.env.read_clock() < ends) continue;
    return home.env.post(home.id(), [walk](shard&) { go_on(walk); });
  }
  walk->partitions_.add_sums();
  auto done = std::move(walk->done_);
  done({walk->out_.take(), walk->partitions_.take_ends(), home.partitions.least_fetches_per_second(home.now.steady)});
}

// False: there is nothing more to look at.
bool metrics_walk::step() {
  if (connections_.has_more(home_)) {
    connections_.count_some(home_);
    if (!connections_.has_more(home_)) connections_.add_to(home_, out_);
    return true;
  }
  if (topic_ != image_->topics().end()) {
    look_at_some(*topic_.value());
    return true;
  }
  if (pushed_.add_some(home_, out_)) return true;
  const auto* coordinator = home_.groups();
  return coordinator != nullptr && groups_.add_some(*coordinator, out_);
}

void metrics_walk::look_at_some(const metadata::topic& topic) {
  if (next_partition_ == 0) partitions_.add(topic);
  const auto count = topic.partition_count();
  const auto until = next_partition_ + std::min(count - next_partition_, partitions_at_a_time);
  for (; next_partition_ < until; ++next_partition_) {
    const partition_id id{next_partition_};
    if (home_.owner_of(topic.id(), id) == home_.id()) partitions_.add(topic, id);
  }
  if (next_partition_ < count) return;
  next_partition_ = 0;
  ++topic_;
}

}  // namespace jackdaw::broker
