// The highest recent latency of offset commits and consumer group heartbeats.
#pragma once

#include <algorithm>
#include <chrono>

#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

// A sample counts for one to two windows.
class peak_latency {
 public:
  void record(duration latency, time_point now) noexcept {
    if (now >= current_.start + window) {
      previous_ = current_;
      current_ = {now, {}};
    }
    current_.peak = std::max(current_.peak, latency);
  }
  duration get(time_point now) const noexcept { return std::max(previous_.peak_at(now), current_.peak_at(now)); }

 private:
  static constexpr duration window = std::chrono::seconds(15);  // spans several automatic commits
  struct period {
    time_point start{};
    duration peak{};
    duration peak_at(time_point now) const noexcept { return now < start + 2 * window ? peak : duration{}; }
  };
  period previous_;
  period current_;
};

}  // namespace jackdaw::broker
