// Whether the next write of a journal waits for more records. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

// On a fast disk, writes that follow each other immediately carry one record each, and cost more CPU than the records.
// But producers that wait for their responses would only be slowed down by a delay. Their requests arrive together, so
// a delay that gathers nothing else is dropped for a number of writes, which doubles each time.
class round_delay {
 public:
  static constexpr duration interval = std::chrono::milliseconds(2);

  // When the next write may start, if it is delayed.
  std::optional<time_point> next_start(time_point now) const noexcept {
    if (skipped_ > 0 || now >= started_ + interval) return std::nullopt;
    return started_ + interval;
  }
  // A write starts. `spread` is the time from its first submission to its last.
  void start(time_point now, bool was_delayed, duration spread) noexcept {
    started_ = now;
    if (skipped_ > 0) --skipped_;
    if (!was_delayed) return;
    const bool has_gathered = spread > interval / 4;
    misses_ = has_gathered ? 0 : std::min(misses_ + 1, misses_max);
    // Random arrivals miss now and then.
    skipped_ = misses_ < 3 ? 0 : 1U << misses_;
  }

 private:
  static constexpr std::uint32_t misses_max = 8;

  time_point started_ = time_point::min();
  std::uint32_t misses_ = 0;
  std::uint32_t skipped_ = 0;
};

}  // namespace jackdaw::broker
