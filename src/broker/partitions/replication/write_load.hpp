// Whether this broker appends at a rate at which load, rather than a fault, can explain late acknowledgements
// (replica/slow_followers.hpp).
#pragma once

#include <chrono>
#include <cstdint>
#include <utility>

#include "context/shard_monitor.hpp"

namespace jackdaw::broker {

class write_load {
 public:
  // Well below the rate at which a healthy disk or local network is saturated.
  static constexpr double high_bytes_per_second = 8 << 20;

  bool is_high(const shard_monitor& monitor, time_point now) noexcept {
    if (now < sampled_at_ + sample_interval) return is_high_;
    const auto before = std::exchange(bytes_, monitor.appended_bytes());
    const auto since = std::exchange(sampled_at_, now);
    is_high_ =
        since != time_point::min() && static_cast<double>(bytes_ - before) >=
                                          high_bytes_per_second * std::chrono::duration<double>(now - since).count();
    return is_high_;
  }

 private:
  static constexpr duration sample_interval = std::chrono::milliseconds(250);

  time_point sampled_at_ = time_point::min();
  std::uint64_t bytes_ = 0;
  bool is_high_ = false;
};

}  // namespace jackdaw::broker
