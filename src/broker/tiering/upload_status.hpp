// The progress of a partition's uploads, for `jackdaw log explain` and the lag gauges.
#pragma once

#include <cstdint>
#include <string>

#include "jackdaw/base/time.hpp"
#include "jackdaw/tier/upload_plan.hpp"

namespace jackdaw::broker {

class tiering;
class partition;

using tier::upload_state;

struct upload_status {
  upload_state state = upload_state::not_leader;
  std::string last_error{};
  // Closed segments that end above the tiered end. Zero while copying is disabled.
  std::int64_t copy_lag_bytes = 0;
  std::int64_t copy_lag_segments = 0;
  // How long the oldest of them has been eligible for upload on this leader, or blocked by a transaction or
  // replication.
  duration oldest_pending{};
  // The age of the oldest record that is not in the store, and how far that exceeds jackdaw.remote.max.local.only.ms.
  duration local_only_age{};
  duration recovery_point_overdue{};
  // Expired remote segments that are still in the store.
  std::int64_t delete_lag_bytes = 0;
  std::int64_t delete_lag_segments = 0;
};

// An upload starts within 1.75 snapshot intervals. The margin covers its duration if the interval is short.
constexpr bool is_upload_overdue(duration waited, duration snapshot_interval) noexcept {
  return (waited - std::chrono::seconds(5)) / 2 > snapshot_interval;
}

// Computed from memory on each call, so the lag keeps growing while the store is down.
upload_status upload_status_of(const tiering& tiers, const partition& p);

}  // namespace jackdaw::broker
