// How long a blocking HTTP request can still wait for its server.
#pragma once

#include <cstddef>

#include "jackdaw/base/time.hpp"
#include "jackdaw/net/cancellation.hpp"

namespace jackdaw::net {

// Waiting spends the budget, and transferred bytes refill it up to `timeout`. So a stall lasts at most `timeout`, and
// all waits together at most `timeout + bytes / bytes_per_second_min`. Time spent in the caller is not counted.
class wait_budget {
 public:
  // With a rate of 0, any progress refills the budget. `cancel` can be null.
  wait_budget(duration timeout, std::size_t bytes_per_second_min, const cancellation* cancel) noexcept
      : timeout_(timeout), remaining_(timeout), bytes_per_second_min_(bytes_per_second_min), cancel_(cancel) {}

  // The poll(2) events that occurred, or 0 after a timeout or cancellation.
  int wait(int fd, int events, duration at_most = duration::max()) noexcept;
  void add_progress(std::size_t bytes) noexcept;
  bool is_cancelled() const noexcept { return cancel_ != nullptr && cancel_->is_cancelled(); }
  duration remaining() const noexcept { return remaining_; }

 private:
  duration timeout_;
  duration remaining_;
  std::size_t bytes_per_second_min_;
  const cancellation* cancel_;
};

}  // namespace jackdaw::net
