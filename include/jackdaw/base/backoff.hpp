// Exponential backoff: the intervals between retries double from `initial` up to `maximum`. Pure.
#pragma once

#include <algorithm>
#include <utility>

#include "jackdaw/base/time.hpp"

namespace jackdaw {

class backoff {
 public:
  constexpr backoff(duration initial, duration maximum) noexcept
      : initial_(std::min(initial, maximum)), maximum_(maximum), interval_(initial_) {}

  // Returns the next interval.
  constexpr duration next() noexcept {
    return std::exchange(interval_, interval_ > maximum_ / 2 ? maximum_ : 2 * interval_);
  }
  // For callers that poll: whether an attempt is due. If so, starts the next interval.
  constexpr bool try_attempt(time_point now) noexcept {
    if (now < due_) return false;
    due_ = now + next();
    return true;
  }
  // The next interval is `initial` again, and an attempt is due immediately.
  constexpr void reset() noexcept { *this = backoff(initial_, maximum_); }

 private:
  duration initial_;
  duration maximum_;
  duration interval_;
  time_point due_ = time_point::min();
};

}  // namespace jackdaw
