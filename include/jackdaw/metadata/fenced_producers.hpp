// The transactional producers that a quorum recovery or a restore has fenced.
//
// Both move the next producer ID to the middle of an unused range of recovery_producer_id_step IDs, which fences all
// lower IDs. This needs no record of its own. Release 0.2.0 moved it to the start of the range and fenced nothing;
// the producers that it left running are not fenced by an upgrade.
#pragma once

#include <cstdint>

#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::metadata {

constexpr producer_id first_producer_id_of(std::int64_t generation) noexcept {
  return producer_id{generation * recovery_producer_id_step + recovery_producer_id_step / 2};
}

// Whether a recovery of this generation has yet to move the next producer ID.
inline bool must_skip_producer_ids(const image& cluster, std::int64_t generation) noexcept {
  return cluster.next_producer_id().value() / recovery_producer_id_step < generation;
}

// Producers with lower IDs cannot use transactions. 0 if no producer is fenced.
inline producer_id first_unfenced_producer_id(const image& cluster) noexcept {
  auto next = cluster.next_producer_id();
  // The first cluster link also moves the next ID, to a random place.
  const auto& skipped = cluster.skipped_producer_ids();
  if (skipped.first != skipped.end && next.value() - skipped.end.value() < recovery_producer_id_step / 2)
    next = skipped.first;
  const auto generation = next.value() / recovery_producer_id_step;
  const bool is_in_upper_half = next.value() % recovery_producer_id_step >= recovery_producer_id_step / 2;
  return generation > 0 && is_in_upper_half ? first_producer_id_of(generation) : producer_id{0};
}

}  // namespace jackdaw::metadata
