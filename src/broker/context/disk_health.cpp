#include "disk_health.hpp"

#include <algorithm>
#include <utility>

namespace jackdaw::broker {

void disk_health::add(const writeback::device_status& status, time_point now) {
  check_calls(status);
  check_throttling(status, now);
}

std::optional<disk_problem> disk_health::problem() const {
  if (!is_slow() && !is_saturated()) return std::nullopt;
  return problem_;
}

void disk_health::check_calls(const writeback::device_status& status) {
  const auto longest = std::max(status.oldest_call, status.recent_slow_call);
  problem_.is_slow = longest >= (is_slow() ? writeback::device_status::slow_call : slow_after);
  problem_.is_hung = status.oldest_call >= slow_after;
  problem_.longest_call_ms = to_ms(problem_.is_hung ? status.oldest_call : longest);
}

void disk_health::check_throttling(const writeback::device_status& status, time_point now) {
  const auto total = status.producer_throttle + status.follower_throttle;
  const bool is_throttled = std::exchange(throttle_total_, total) != total;
  if (now - last_saturated_ >= saturation_ends_after) problem_.is_saturated = false;
  // No delay lets more than half of the backlog drain, so the disk has caught up with a burst, and is about to be idle.
  if (status.unwritten_bytes < status.throttle_bytes / 3) return last_throttled_.reset();
  if (!is_throttled) return;
  const auto pause = last_throttled_ ? now - *last_throttled_ : duration::max();
  last_throttled_ = now;
  if (pause < saturated_after) {
    if (now - window_start_ < saturated_after) return;
    const auto written = static_cast<std::int64_t>(status.written_bytes - written_at_window_start_);
    problem_.is_saturated = true;
    last_saturated_ = now;
    problem_.bytes_per_second = written * 1000 / to_ms(now - window_start_);
    problem_.unwritten_bytes = static_cast<std::int64_t>(status.unwritten_bytes);
  }
  window_start_ = now;
  written_at_window_start_ = status.written_bytes;
}

}  // namespace jackdaw::broker
