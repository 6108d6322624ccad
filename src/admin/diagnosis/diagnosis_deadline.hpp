// Divides the time of one diagnosis among its requests. Pure.
#pragma once

#include <algorithm>
#include <chrono>

#include "jackdaw/base/time.hpp"

namespace jackdaw::admin {

class diagnosis_deadline {
 public:
  using time_point = std::chrono::steady_clock::time_point;

  static constexpr std::chrono::milliseconds on_local_network{2500};

  // `setup` is the time for a new connection and its first response. It scales the limits for a distant cluster.
  diagnosis_deadline(time_point start, duration setup)
      : end_(start + on_local_network + 3 * setup), timeout_min_(std::chrono::milliseconds(200) + setup) {}

  // A request that times out leaves time for the following ones. The minimum lets healthy brokers respond in any case.
  std::chrono::milliseconds timeout_at(time_point now) const {
    return std::chrono::ceil<std::chrono::milliseconds>(std::max<duration>((end_ - now) * 3 / 5, timeout_min_));
  }

 private:
  time_point end_;
  duration timeout_min_;
};

}  // namespace jackdaw::admin
