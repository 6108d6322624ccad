#include "jackdaw/controller/planned_moves.hpp"

#include <algorithm>
#include <iterator>

#include "jackdaw/metadata/partition_visits.hpp"
#include "partition_steps.hpp"

namespace jackdaw::controller {
namespace {

// Any active replica counts, because it can join the ISR before the broker's partitions are moved.
void add_leaderships(const metadata::image& image, broker_id id, std::vector<planned_move>& moves) {
  const auto is_successor = [&](broker_id other) { return other != id && is_active(image, other); };
  visit_partitions(image, [&](const metadata::topic& topic, partition_id p, const metadata::partition_state& state) {
    if (state.leader == id && std::any_of(state.replicas.begin(), state.replicas.end(), is_successor))
      moves.push_back({id, topic.id(), p, state.leader_epoch});
  });
}

}  // namespace

std::vector<planned_move> planned_moves(const metadata::image& image, std::span<const metadata::record> records) {
  std::vector<planned_move> moves;
  for (const auto& record : records) {
    if (const auto* changed = std::get_if<metadata::partition_changed>(&record)) {
      const auto* before = image.find_partition(changed->topic, changed->partition);
      const bool is_replaced = before != nullptr && changed->state.leader != before->leader;
      if (is_replaced && !changed->state.lost_replicas.contains(before->leader) && is_active(image, before->leader))
        moves.push_back({before->leader, changed->topic, changed->partition, before->leader_epoch});
    } else if (const auto* broker = std::get_if<metadata::broker_changed>(&record)) {
      if (broker->shutting_down && !broker->unreachable && !broker->fenced && is_active(image, broker->id))
        add_leaderships(image, broker->id, moves);
    }
  }
  std::ranges::sort(moves);
  return moves;
}

std::vector<planned_move> abandoned_moves(const metadata::image& image, std::span<const planned_move> prepared,
                                          std::span<const planned_move> wanted) {
  std::vector<planned_move> abandoned;
  std::ranges::copy_if(prepared, std::back_inserter(abandoned), [&](const planned_move& move) {
    const auto* state = image.find_partition(move.topic, move.partition);
    return state != nullptr && state->leader_epoch == move.epoch && is_active(image, move.leader) &&
           !std::ranges::binary_search(wanted, move);
  });
  return abandoned;
}

}  // namespace jackdaw::controller
