// The cluster time (state/cluster_clock.hpp) for all shards. Shard 0 sets it after each comparison of the clocks, and
// it advances with the steady clock in between, so a jump of the wall clock has no effect before it has been noticed.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>

#include "jackdaw/base/guarded.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

// Nothing has expired by this time.
inline constexpr timestamp_ms expiry_suspended{INT64_MIN};
inline constexpr duration expiry_suspension_max = std::chrono::hours(1);  // after a forward jump

// Each time is given as its difference from the steady clock. The two are equal unless no majority has ever agreed.
struct cluster_time {
  std::int64_t latest_ms = 0;
  std::optional<std::int64_t> earliest_ms{};  // nothing until another node's clock is known
  std::optional<time_point> jumped_at{};      // this node's clock jumped forward within the last hour

  // The time by which data with this retention period expires. A jump suspends that for no longer than the period:
  // all data from before the jump has then expired, whichever clock is right.
  timestamp_ms for_expiry(time_point now, std::int64_t period_ms) const noexcept {
    if (!earliest_ms || (jumped_at && to_ms(now - *jumped_at) < period_ms)) return expiry_suspended;
    return {to_ms(now.time_since_epoch()) + *earliest_ms};
  }
};

// Thread-safe.
class shared_cluster_time {
 public:
  void set(const cluster_time& time) {
    *time_.lock() = time;
    latest_ms_.store(time.latest_ms, std::memory_order_relaxed);
  }
  // The time to store with new data. It takes no lock, because every append needs it.
  timestamp_ms read(now_t own) const noexcept {
    const auto ahead_ms = latest_ms_.load(std::memory_order_relaxed);
    return ahead_ms == not_set ? own.wall : timestamp_ms{to_ms(own.steady.time_since_epoch()) + ahead_ms};
  }
  timestamp_ms for_expiry(now_t own, std::int64_t period_ms) const {
    return time_.lock()->for_expiry(own.steady, period_ms);
  }

 private:
  static constexpr std::int64_t not_set = INT64_MIN;

  guarded<cluster_time> time_;
  std::atomic<std::int64_t> latest_ms_{not_set};
};

}  // namespace jackdaw::broker
