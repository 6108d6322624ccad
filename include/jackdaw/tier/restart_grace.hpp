// An exact copy of a stopped cluster starts like the original after a reboot. After such a restart, a cluster deletes
// nothing for a grace period. If the original returns meanwhile, it stores a dispute, which stops deletions until the
// operator dismisses it.
//
// The period is measured in running time, because the wall clock of a copy can be wrong at startup, or jump later.
#pragma once

#include <algorithm>
#include <chrono>

#include "jackdaw/base/time.hpp"
#include "jackdaw/tier/ownership.hpp"

namespace jackdaw::tier {

inline bool is_in_restart_grace(const remote_claim& claim, std::int64_t grace_ms) noexcept {
  return claim.restarted_from != 0 && claim.since_restart_ms < grace_ms;
}

// `elapsed` is the time for which the renewing broker has known the previous claim, by its steady clock. Most of a
// long gap does not count: it can be a store outage, during which the original could not store a dispute.
inline void record_running_time(remote_claim& next, duration elapsed) noexcept {
  if (next.restarted_from == 0) return;
  const auto elapsed_ms = std::chrono::duration_cast<std::chrono::milliseconds>(elapsed).count();
  next.since_restart_ms += std::min<std::int64_t>(elapsed_ms, std::int64_t{claim_expiry_intervals} * next.interval_ms);
}

// `next` follows the claim that was found at startup. Every restart begins a full grace period, because a copy can be
// taken at the end of one. The earliest `restarted_from` stays, so that the original of an earlier copy can dispute it.
inline void record_restart(remote_claim& next, std::int64_t grace_ms) noexcept {
  next.restart_token = next.token;
  if (!is_in_restart_grace(next, grace_ms)) next.restarted_from = next.sequence - 1;
  next.since_restart_ms = 0;
}

// Whether `rival` follows from a restart that `own` does not know, of disks that were no newer than this cluster's.
// The copied metadata log can have one claim that the original never committed.
inline bool may_be_copy_of(const remote_claim& own, const remote_claim& rival) noexcept {
  return rival.restarted_from != 0 && rival.restart_token != own.restart_token &&
         rival.restarted_from >= own.restarted_from && rival.restarted_from - 1 <= own.sequence;
}

}  // namespace jackdaw::tier
