// How long a shard has spent in batches.
#pragma once

#include <atomic>

#include "jackdaw/base/time.hpp"

namespace jackdaw::net {

// Elapsed time, not CPU time: a batch that waits for a disk occupies its thread too. One writer; any thread may read.
class busy_time {
 public:
  void begin(time_point now) noexcept { total_.store(total_.load(relaxed) - now.time_since_epoch(), relaxed); }
  void end(time_point now) noexcept { total_.store(until(now), relaxed); }
  duration until(time_point now) const noexcept {
    const duration total = total_.load(relaxed);
    return total < duration::zero() ? total + now.time_since_epoch() : total;
  }

 private:
  static constexpr auto relaxed = std::memory_order_relaxed;
  // One word, so that reads are consistent. During a batch its start time is subtracted, which makes it negative.
  std::atomic<duration> total_{};
};

}  // namespace jackdaw::net
