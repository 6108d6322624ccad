// The one rule for deletions in the bucket: an object stays at its key until it is due.
#pragma once

#include <algorithm>
#include <cstdint>

#include "jackdaw/base/time.hpp"

namespace jackdaw::tier {

enum class deletion_wait : std::uint8_t {
  undo,   // retention or a client asked for the deletion
  grace,  // the objects may be the only copy of lost records, or a stale broker may have selected them
};

struct deletion_schedule {
  timestamp_ms store_time{-1};  // -1 if unknown, which ends no wait
  std::int64_t undo_ms = 0;
  std::int64_t grace_ms = 0;
  bool is_suspended = false;  // by a restart grace period or a dispute (restart_grace.hpp)

  std::int64_t wait_ms(deletion_wait wait) const noexcept {
    return wait == deletion_wait::grace ? std::max(grace_ms, undo_ms) : undo_ms;
  }
  // Otherwise, a deletion that waits only for the undo period needs no queue entry.
  bool has_undo_period() const noexcept { return undo_ms > 0; }
  // `since` is the modification time of the entry or mark, and `purged_at` that of its topic's last purge request.
  bool is_due(deletion_wait wait, timestamp_ms since, timestamp_ms purged_at = {-1}) const noexcept;
};

}  // namespace jackdaw::tier
