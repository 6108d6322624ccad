#include "unallocated.hpp"

#include <algorithm>
#include <boost/container/small_vector.hpp>

#include "jackdaw/controller/replication_defaults.hpp"
#include "partition_steps.hpp"
#include "placement.hpp"

namespace jackdaw::controller {

void defer_allocation(const metadata::image& image, std::int32_t threshold, std::vector<metadata::record>& records) {
  const auto added = std::ranges::count_if(
      records, [](const auto& r) { return std::holds_alternative<metadata::partition_created>(r); });
  if (threshold < 0 || added == 0 || static_cast<std::int64_t>(image.partition_count()) + added <= threshold) return;
  uuid id;
  std::string_view name;
  for (auto& r : records) {
    if (const auto* topic = std::get_if<metadata::topic_created>(&r)) {
      id = topic->id;
      name = topic->name;
    }
    auto* created = std::get_if<metadata::partition_created>(&r);
    if (created == nullptr) continue;
    if (std::exchange(id, created->topic) != created->topic) name = image.find_topic(id)->name();
    if (is_system_topic(name)) continue;
    created->state.is_unallocated = true;
    created->state.directories = {};
  }
}

metadata::broker_list unallocated_isr(const cluster_rules& rules, const metadata::partition_state& state) {
  boost::container::small_vector<broker_id, 8> isr;
  for (const broker_id id : state.replicas) {
    if (rules.is_active(id)) isr.push_back(id);
  }
  if (!isr.empty()) return metadata::broker_list(std::span<const broker_id>(isr.data(), isr.size()));
  if (rules.is_stopping(state.leader) && state.replicas.contains(state.leader)) return {state.leader};
  return rules.has_eligible_replicas() ? metadata::broker_list{} : state.isr;
}

metadata::partition_state with_allocation(const metadata::image& image, metadata::partition_state state,
                                          partition_id p) {
  state.is_unallocated = false;
  state.directories = first_state(image, state.replicas, static_cast<std::size_t>(p.value())).directories;
  return state;
}

// The inactive replicas lack nothing, and no record is committed while the ISR is below the minimum.
metadata::broker_list eligible_at_allocation(const cluster_rules& rules, std::int32_t min_insync_replicas,
                                             const metadata::partition_state& state) {
  if (!rules.has_eligible_replicas() || state.isr.size() >= required_isr(state, min_insync_replicas)) return {};
  return without(state.replicas, state.isr);
}

}  // namespace jackdaw::controller
