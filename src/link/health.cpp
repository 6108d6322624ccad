#include "jackdaw/link/health.hpp"

#include <utility>

namespace jackdaw::link {

std::optional<health> health_monitor::observe(const topic_lag& total, time_point now) {
  if (total.error.empty()) {
    failing_since_.reset();
  } else if (!failing_since_) {
    failing_since_ = now;
  }
  if (failing_since_ && now - *failing_since_ < failing_after) return std::nullopt;
  // A lower threshold ends the state, so that a lag near the limit causes one event.
  const auto lag_limit = reported_ == health::lagging ? lagging_after_ms / 2 : lagging_after_ms;
  auto next = total.ms > lag_limit ? health::lagging : health::good;
  if (failing_since_) next = health::failing;
  return std::exchange(reported_, next) != next ? std::optional(next) : std::nullopt;
}

}  // namespace jackdaw::link
