// A node-wide rate limit: a thread-safe token bucket that may go into debt.
#pragma once

#include <atomic>
#include <cstdint>

#include <memory>
#include "jackdaw/base/guarded.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw {

// Callers hold a reservation during the work and charge the actual amount before they drop it, so concurrent callers
// can't spend the same tokens. Threads may pass slightly different times; the latest one applies.
class shared_rate {
 public:
  static constexpr std::int64_t no_limit = INT64_MAX;

  struct refund {
    std::int64_t amount;
    void operator()(shared_rate* rate) const noexcept;
  };
  // Refunded when it is destroyed, on any thread. It must not outlive the rate.
  struct reservation {
    std::int64_t amount = 0;
    duration wait{};  // positive: nothing was reserved; retry after this time
    std::unique_ptr<shared_rate, refund> hold{};
  };

  // The bucket starts with `burst` times the rate, and again after a whole `window` without use. While it is in use,
  // unused tokens accumulate for up to `window`.
  explicit shared_rate(duration burst = std::chrono::seconds(1), duration window = std::chrono::seconds(1))
      : burst_(burst), window_(window) {}

  // Existing debt is repaid at the new rate. A limit of 0 grants nothing.
  void set_limit(std::int64_t per_second, time_point now);
  bool has_limit() const noexcept { return limit_ != no_limit; }

  // Grants `wanted`, up to one burst, unless the bucket is in debt.
  [[nodiscard]] reservation reserve(std::int64_t wanted, time_point now);
  // Work that must not be delayed is charged without a reservation.
  void charge(std::int64_t amount, time_point now);
  // The time until the debt is repaid.
  duration wait(time_point now);

 private:
  struct bucket {
    double tokens;
    time_point filled_at;
    time_point busy_at;  // when it was last used or in debt
  };

  double tokens_in(duration time) const noexcept;
  duration refill(bucket& b, time_point now) const noexcept;

  duration burst_;
  duration window_;
  std::atomic<std::int64_t> limit_ = no_limit;  // written under the lock
  guarded<bucket> bucket_;
};

}  // namespace jackdaw
