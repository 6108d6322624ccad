#include "partition_steps.hpp"

#include <vector>

#include <algorithm>
#include "jackdaw/base/assert.hpp"

namespace jackdaw::controller {

bool is_active(const metadata::image& image, broker_id id) {
  const auto* b = image.find_broker(id);
  return b != nullptr && !b->fenced && !b->shutting_down;
}

metadata::broker_list without(const metadata::broker_list& list, broker_id id) {
  return without(list, metadata::broker_list{id});
}

metadata::broker_list with(const metadata::broker_list& list, broker_id id) {
  std::vector<broker_id> all(list.begin(), list.end());
  all.push_back(id);
  return metadata::broker_list(std::span<const broker_id>(all));
}

metadata::broker_list without(const metadata::broker_list& list, const metadata::broker_list& others) {
  std::vector<broker_id> kept;
  for (const broker_id id : list) {
    if (!others.contains(id)) kept.push_back(id);
  }
  return metadata::broker_list(std::span<const broker_id>(kept));
}

void check_state(const metadata::partition_state& s) {
  JD_ASSERT(!s.replicas.empty(), s.leader.value(), s.partition_epoch.value());
  JD_ASSERT(s.leader == broker_id{} || s.isr.contains(s.leader), s.leader.value(), s.partition_epoch.value());
  for (const broker_id id : s.isr) JD_ASSERT(s.replicas.contains(id), id.value(), s.leader.value());
  for (const broker_id id : s.elr) JD_ASSERT(s.replicas.contains(id) && !s.isr.contains(id), id.value());
  for (const broker_id id : s.last_known_elr) JD_ASSERT(s.replicas.contains(id), id.value(), s.leader.value());
  for (const broker_id id : s.lost_replicas) JD_ASSERT(s.replicas.contains(id) && id != s.leader, id.value());
  for (const broker_id id : s.adding_replicas)
    JD_ASSERT(s.replicas.contains(id) && !s.removing_replicas.contains(id), id.value());
  for (const broker_id id : s.removing_replicas) JD_ASSERT(s.replicas.contains(id), id.value());
  for (const auto& d : s.directories.all()) JD_ASSERT(s.replicas.contains(d.broker), d.broker.value());
}

void check_step(const metadata::partition_state& before, const metadata::partition_state& after) {
  check_state(after);
  JD_ASSERT(before.is_unallocated || !after.is_unallocated, before.partition_epoch.value());
  JD_ASSERT(after.partition_epoch == before.partition_epoch + 1, before.partition_epoch.value(),
            after.partition_epoch.value());
  JD_ASSERT(after.leader_epoch >= before.leader_epoch, before.leader_epoch.value(), after.leader_epoch.value());
  JD_ASSERT(after.leader == before.leader || after.leader_epoch > before.leader_epoch, before.leader.value(),
            after.leader.value(), after.leader_epoch.value());
}

metadata::partition_state with_reassignment(const metadata::partition_state& state,
                                            const metadata::broker_list& target) {
  const auto current = without(state.replicas, state.adding_replicas);
  auto next = state;
  next.adding_replicas = without(target, current);
  next.removing_replicas = without(current, target);
  std::vector<broker_id> replicas(target.begin(), target.end());
  replicas.insert(replicas.end(), next.removing_replicas.begin(), next.removing_replicas.end());
  next.replicas = metadata::broker_list(std::span<const broker_id>(replicas));
  // Replicas that an earlier reassignment was adding, and that this one doesn't want, leave the ISR.
  next.isr = without(state.isr, without(state.replicas, next.replicas));
  // Reordering the replicas, as a drain does, must not lift the throttle. Any other change makes the move manual.
  next.is_balancing = state.is_balancing && std::ranges::is_permutation(next.adding_replicas, state.adding_replicas) &&
                      std::ranges::is_permutation(next.removing_replicas, state.removing_replicas);
  return next;
}

metadata::partition_state without_reassignment(const metadata::partition_state& state) {
  const auto kept = without(state.replicas, state.adding_replicas);
  std::vector<broker_id> replicas(kept.begin(), kept.end());
  // with_reassignment() lists the removing replicas last, which loses the original order. Preferring the current leader
  // keeps a cancelled automatic move from moving it. A self-healing move keeps the original order.
  const bool is_reordered =
      state.is_balancing && state.removing_replicas.contains(state.replicas[state.replicas.size() - 1]);
  const auto leader = std::ranges::find(replicas, state.leader);
  if (is_reordered && leader != replicas.end()) std::rotate(replicas.begin(), leader, leader + 1);
  return with_reassignment(state, metadata::broker_list(std::span<const broker_id>(replicas)));
}

void set_broker_new(const metadata::image& image, broker_id id, bool is_new, std::vector<metadata::record>& records) {
  const auto* broker = image.find_broker(id);
  if (broker == nullptr || broker->is_new == is_new) return;
  auto changed = *broker;
  changed.is_new = is_new;
  records.emplace_back(std::move(changed));
}

}  // namespace jackdaw::controller
