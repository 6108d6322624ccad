// One partition during a step of a scan, and the choice of what to fetch from it next.
#pragma once

#include "record_requests.hpp"
#include "scan_cursor.hpp"

namespace jackdaw::admin {

// Holds at least the header of a batch, which is enough to skip the batch.
inline constexpr std::int64_t window_bytes_min = 1024;
// Windows make room for a larger batch only when it is known to be next.
inline constexpr std::int64_t usual_batch_bytes_max = 1 << 20;

struct scan_lane : partition_cursor {
  offset log_start{0};
  bool needs_offsets = false;
  bool is_closed = false;                // its next record does not belong on this page
  scan_rank last_result = unknown_rank;  // later results never rank lower, which keeps them in offset order
  std::int64_t span_max = INT64_MAX;     // reduced after a backward window did not reach `high`
  int windows_read = 0;
  int failures = 0;
  std::optional<omission> unavailable{};
};

struct window_limits {
  bool is_forward = true;
  std::int64_t offsets = 0;  // that are worth reading
  std::int64_t bytes = 0;    // in addition to one batch
};

// A log can only be fetched forward. A backward window therefore starts at an estimate, and is useful only if the
// response reaches `high`.
fetch_window plan_window(const scan_lane& lane, const window_limits& limits);
// Updates the estimates from a response with batches. Returns whether they adjoin the lane's position.
bool learn_from_window(scan_lane& lane, const fetch_window& window, const fetched_window& got, bool is_forward);

}  // namespace jackdaw::admin
