// The recent traffic of a topic on one shard. It needs no timer, so idle topics cost nothing.
#pragma once

#include <chrono>
#include <cstdint>

#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

struct traffic_counts {
  std::uint64_t bytes_in = 0;
  std::uint64_t bytes_out = 0;
  std::uint64_t records_in = 0;
  std::uint64_t records_out = 0;

  traffic_counts& operator+=(const traffic_counts& other) noexcept {
    bytes_in += other.bytes_in;
    bytes_out += other.bytes_out;
    records_in += other.records_in;
    records_out += other.records_out;
    return *this;
  }
  bool operator==(const traffic_counts&) const = default;

  template <class Rates>
  void add_rates_to(Rates& rates, duration elapsed) const noexcept {
    const double seconds = std::chrono::duration<double>(elapsed).count();
    rates.bytes_in += static_cast<double>(bytes_in) / seconds;
    rates.bytes_out += static_cast<double>(bytes_out) / seconds;
    rates.records_in += static_cast<double>(records_in) / seconds;
    rates.records_out += static_cast<double>(records_out) / seconds;
  }
};

// Keeps the current and the previous window.
class traffic_meter {
 public:
  static constexpr duration window = std::chrono::seconds(10);

  void add(const traffic_counts& more, time_point now) noexcept {
    if (now >= window_end_) {
      previous_ = recent(now);
      current_ = {};
      window_end_ = now - now.time_since_epoch() % window + window;
    }
    current_ += more;
  }
  // The traffic of the last `covered(now)`.
  traffic_counts recent(time_point now) const noexcept {
    traffic_counts sum;
    if (now < window_end_ + window) sum += current_;
    if (now < window_end_) sum += previous_;
    return sum;
  }
  static duration covered(time_point now) noexcept { return window + now.time_since_epoch() % window; }

 private:
  time_point window_end_{};
  traffic_counts current_;
  traffic_counts previous_;
};

}  // namespace jackdaw::broker
