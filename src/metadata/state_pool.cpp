#include "jackdaw/metadata/state_pool.hpp"

#include <bit>

namespace jackdaw::metadata {

std::size_t hash_state(const partition_state& state) noexcept {
  std::uint64_t hash = 1;
  const auto mix = [&hash](auto value) {
    hash = (std::rotl(hash, 23) ^ static_cast<std::uint64_t>(value)) * 0x9e3779b97f4a7c15U;
  };
  for (const auto* list : {&state.replicas, &state.isr, &state.adding_replicas, &state.removing_replicas, &state.elr,
                           &state.last_known_elr, &state.lost_replicas}) {
    mix(list->size());
    for (const broker_id id : *list) mix(id.value());
  }
  for (const auto& entry : state.directories.all()) mix(entry.directory.low);
  for (const auto number : {state.leader.value(), state.leader_epoch.value(), state.partition_epoch.value()})
    mix(number);
  for (const bool flag : {state.leader_recovering, state.is_balancing, state.is_unallocated}) mix(flag);
  return hash;
}

// Forgetting a state, or replacing it after a hash collision, only costs a second copy.
pooled_state_ptr state_pool::intern(const partition_state& state) {
  constexpr std::size_t slack = 256;
  constexpr std::size_t live_max = 100'000;  // bounds the duration of a sweep
  if (by_hash_.size() >= 2 * live_ + slack) {
    std::erase_if(by_hash_, [](const auto& entry) { return entry.second->use_count() == 1; });
    if (by_hash_.size() > live_max) by_hash_.clear();
    live_ = by_hash_.size();
  }
  auto& pooled = by_hash_[hash_state(state)];
  if (pooled == nullptr || pooled->state != state) pooled.reset(new pooled_state(state));
  return pooled;
}

}  // namespace jackdaw::metadata
