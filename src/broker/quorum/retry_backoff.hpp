// Intervals between repetitions of an idempotent request to the active controller. Earlier attempts stay in flight, so
// the backoff only limits how many accumulate behind a slow connection or fsync. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <utility>

#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

class retry_backoff {
 public:
  static constexpr duration initial = std::chrono::milliseconds(100);
  static constexpr duration maximum = std::chrono::seconds(1);

  duration next() noexcept { return std::exchange(interval_, std::min(2 * interval_, maximum)); }
  // For callers that poll: whether an attempt is due. If so, starts the next interval.
  bool try_attempt(time_point now) noexcept {
    if (now < due_) return false;
    due_ = now + next();
    return true;
  }
  void reset() noexcept { *this = {}; }

 private:
  duration interval_ = initial;
  time_point due_ = time_point::min();
};

}  // namespace jackdaw::broker
