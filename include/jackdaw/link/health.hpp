// Decides when a link's failures and lag have lasted long enough for an event.
#pragma once

#include <optional>
#include <string>

#include "jackdaw/base/time.hpp"
#include "jackdaw/link/switchover.hpp"

namespace jackdaw::link {

enum class health : std::uint8_t { good, failing, lagging };

class health_monitor {
 public:
  static constexpr duration failing_after = std::chrono::seconds(30);
  static constexpr std::int64_t lagging_after_ms = 60'000;

  // `total` covers the link's active mirrors, and its error may also be the coordinator's. Returns the new state if it
  // has changed.
  std::optional<health> observe(const topic_lag& total, time_point now);

 private:
  health reported_ = health::good;
  std::optional<time_point> failing_since_;
};

}  // namespace jackdaw::link
