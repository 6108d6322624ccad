// Exponential backoff: the intervals between retries double from `initial` up to `maximum`. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "jackdaw/base/time.hpp"

namespace jackdaw {

class backoff {
 public:
  constexpr backoff(duration initial, duration maximum) noexcept
      : initial_(std::min(initial, maximum)), maximum_(maximum), interval_(initial_) {}

  // Starts at 1/32 of `maximum`, because most failures in a changing cluster last only moments.
  static constexpr backoff up_to(duration maximum) noexcept {
    constexpr duration shortest = std::chrono::milliseconds(1);
    return {std::max(maximum / 32, shortest), std::max(maximum, shortest)};
  }

  // Returns the next interval.
  constexpr duration next() noexcept {
    return std::exchange(interval_, interval_ > maximum_ / 2 ? maximum_ : 2 * interval_);
  }
  // For callers that count failures themselves: the interval after that many consecutive ones, starting at 1.
  constexpr duration after(std::uint32_t failures) const noexcept {
    backoff steps(initial_, maximum_);
    for (; failures > 1 && steps.interval_ > duration::zero() && steps.interval_ < maximum_; --failures) steps.next();
    return steps.interval_;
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
