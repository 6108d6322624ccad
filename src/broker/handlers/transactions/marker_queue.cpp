#include "marker_queue.hpp"

#include <algorithm>
#include <tuple>

#include "jackdaw/base/assert.hpp"
#include "partitions/requests/marker_ranges.hpp"

namespace jackdaw::broker {
namespace {

// Leaders have other requests to serve, and one stalled partition must not use up its leader's share.
constexpr std::size_t markers_in_flight_per_leader = 5'000;
constexpr std::size_t markers_in_flight_per_partition = 1'000;
// Enough to find out whether a partition accepts markers again.
constexpr std::size_t markers_per_probe = 16;

}  // namespace

void marker_queue::add(coordinator::marker_order order) {
  if (!open_.emplace(order.transactional_id, order.epoch).second) return;
  const auto partitions = std::exchange(order.partitions, {});
  const auto t = std::make_shared<transaction>(transaction{++last_number_, std::move(order), partitions.size()});
  const bool is_listed = t->order.version < coordinator::epoch_per_transaction;
  for (const auto& p : partitions) {
    const partition_key key{p.topic_id, p.partition};
    if (is_listed) add_marker_partition(t->listed, key);
    auto& unsent = partitions_[key].unsent;
    if (unsent.empty()) ready_.push_back(key);
    unsent.push_back(t);
  }
}

std::size_t marker_queue::allowance(broker_id leader, const partition_markers& p) {
  if (leader == broker_id{}) return 0;
  return std::min({markers_in_flight_per_leader - in_flight_[leader], markers_in_flight_per_partition - p.in_flight,
                   p.is_failing ? markers_per_probe : markers_per_turn});
}

std::map<broker_id, std::vector<marker_queue::marker>> marker_queue::take(const metadata::image& image) {
  std::map<broker_id, std::vector<marker>> by_leader;
  for (std::size_t budget = markers_per_turn; budget != 0 && !ready_.empty();) {
    const auto key = ready_.front();
    ready_.pop_front();
    auto& p = partitions_.at(key);
    const auto* state = image.find_partition(key.topic_id, key.partition);
    const auto allowed = state != nullptr ? allowance(state->leader, p) : p.unsent.size();
    const auto count = std::min({budget, allowed, p.unsent.size()});
    budget -= std::max<std::size_t>(count, 1);
    for (std::size_t i = 0; i < count; ++i, p.unsent.pop_front()) {
      if (state == nullptr) {
        count_written(p.unsent.front());
        continue;
      }
      by_leader[state->leader].push_back({std::move(p.unsent.front()), key});
      ++in_flight_[state->leader];
      ++p.in_flight;
    }
    if (!p.unsent.empty()) {
      (count < allowed ? ready_ : delayed_).push_back(key);
    } else if (p.in_flight == 0) {
      partitions_.erase(key);
    }
  }
  for (auto& [leader, markers] : by_leader)
    std::ranges::sort(markers, {}, [](const marker& m) { return std::tuple(m.of->number, m.partition); });
  return by_leader;
}

void marker_queue::finish(broker_id leader, const marker& m, bool is_written) {
  auto& p = partitions_.at(m.partition);
  JD_ASSERT(p.in_flight > 0 && in_flight_[leader] > 0, m.of->order.transactional_id);
  --p.in_flight;
  --in_flight_[leader];
  p.is_failing = !is_written;
  if (is_written) {
    count_written(m.of);
    if (p.unsent.empty() && p.in_flight == 0) partitions_.erase(m.partition);
    return;
  }
  if (p.unsent.empty()) delayed_.push_back(m.partition);
  p.unsent.push_back(m.of);
}

void marker_queue::retry_some() {
  // Partitions that are still ready count, so that retries never build up ahead of new markers.
  while (ready_.size() < markers_per_turn && !delayed_.empty()) {
    ready_.push_back(delayed_.front());
    delayed_.pop_front();
  }
}

void marker_queue::count_written(const transaction_ptr& t) {
  if (--t->unwritten != 0) return;
  open_.erase({t->order.transactional_id, t->order.epoch});
  completed_.push_back(t);
}

}  // namespace jackdaw::broker
