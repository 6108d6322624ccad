// What the writers of one disk have measured.
#pragma once

#include <cstdint>

#include "jackdaw/base/time.hpp"

namespace jackdaw::writeback {

// Totals count from the start of the process, so that any number of readers can compare two samples.
struct device_status {
  std::uint64_t unwritten_bytes = 0;  // in the page cache
  std::uint64_t throttle_bytes = 0;   // producers are throttled above this many unwritten bytes; 0: never
  std::uint64_t written_bytes = 0;    // total, by paced writeback

  // The age of the oldest fsync or writeback call that has not returned.
  duration oldest_call{};
  // The longest call that took at least `slow_call` and returned within the last minute; zero: none.
  duration recent_slow_call{};
  static constexpr duration slow_call = std::chrono::seconds(1);

  // Totals of the delays, summed over connections or partitions. They grow only while the disk is saturated.
  duration producer_throttle{};
  duration follower_throttle{};  // of in-sync replicas
};

}  // namespace jackdaw::writeback
