#include "jackdaw/controller/catch_up.hpp"

#include <utility>

#include "partition_steps.hpp"
#include "partition_visits.hpp"
#include "preferred_election.hpp"

namespace jackdaw::controller {
namespace {

bool is_catching_up(const metadata::partition_state& state, broker_id replica) {
  return state.leader != broker_id{} && !state.isr.contains(replica) && !state.adding_replicas.contains(replica);
}

bool has_current_epoch(const std::map<broker_id, broker_epoch>& epochs, const metadata::image& image, broker_id id) {
  const auto entry = epochs.find(id);
  const auto* broker = entry == epochs.end() ? nullptr : image.find_broker(id);
  return broker != nullptr && broker->epoch == entry->second;
}

}  // namespace

std::optional<partition_cursor> find_lagging_replica(const metadata::image& image, broker_id id,
                                                     const partition_cursor& hint) {
  std::optional<partition_cursor> found;
  for (const auto& from : {hint, partition_cursor{}}) {
    visit_partitions(
        image, from, image.partition_count(), [&found] { return !found; },
        [&](const metadata::topic& topic, partition_id p, const metadata::partition_state& state) {
          if (state.replicas.contains(id) && is_catching_up(state, id)) found = {topic.id(), p};
        });
    if (found || from == partition_cursor{}) break;
  }
  return found;
}

bool leadership_return::is_needed(const metadata::image& image, const broker_config& config) const {
  if (!config.auto_leader_rebalance_enable || image.brokers().size() < 2) return false;
  for (const auto& [id, broker] : image.brokers()) {
    if (is_active(image, id) && (broker->is_excluded() || !has_current_epoch(elected_, image, id))) return true;
  }
  return false;
}

std::vector<metadata::record> leadership_return::step(const metadata::image& image, const broker_config& config,
                                                      const walk_limits& limits) {
  std::vector<metadata::record> records;
  cluster_rules rules(image, config);
  next_ = visit_partitions(
      image, next_.value_or(partition_cursor{}), limits.partitions, [&] { return records.size() < limits.changes; },
      [&](const metadata::topic& topic, partition_id p, const metadata::partition_state& state) {
        for (const broker_id replica : state.replicas) {
          if (is_catching_up(state, replica)) lagging_.insert(replica);
        }
        const broker_id preferred = state.replicas[0];
        if (state.leader == preferred || !has_current_epoch(in_sync_, image, preferred)) return;
        if (auto next = with_preferred_leader(rules, topic, state))
          records.push_back(metadata::partition_changed{topic.id(), p, std::move(*next)});
      });
  if (!next_) end_pass(image);
  return records;
}

void leadership_return::end_pass(const metadata::image& image) {
  const auto candidates = std::exchange(in_sync_, {});
  std::erase_if(elected_, [&](const auto& entry) { return image.find_broker(entry.first) == nullptr; });
  for (const auto& [id, broker] : image.brokers()) {
    if (broker->is_excluded()) elected_.erase(id);
    if (!is_active(image, id) || broker->is_excluded() || lagging_.contains(id)) continue;
    if (has_current_epoch(elected_, image, id)) continue;
    auto& stage = has_current_epoch(candidates, image, id) ? elected_ : in_sync_;
    stage[id] = broker->epoch;
  }
  lagging_.clear();
}

}  // namespace jackdaw::controller
