// Finds the bandwidth quota of a volume, and spaces the writes to stay below it.
//
// Such a volume completes a burst at full speed, and then stalls all I/O until its next accounting period. A short
// queue does not prevent that. The bytes between the ends of two consecutive stalls are the quota.
#pragma once

#include <cstdint>

#include "jackdaw/base/time.hpp"
#include "jackdaw/writeback/limits.hpp"

namespace jackdaw::writeback {

class volume_quota {
 public:
  explicit volume_quota(write_sizes sizes) : sizes_(sizes) {}

  // `behind` is the backlog, where 1 is large. The spacing shrinks with it.
  void started(std::uint64_t bytes, double behind, time_point now);
  // `stall`: how long the disk completed nothing before this write, if that was unusual; otherwise zero.
  void completed(std::uint64_t bytes, duration stall, time_point now);
  time_point next_start() const noexcept { return next_start_; }

 private:
  bool applies(time_point now) const noexcept;
  void adopt(double bytes_per_second, time_point now);

  write_sizes sizes_;
  time_point last_stall_{};
  std::uint64_t bytes_since_stall_ = 0;
  double bytes_per_second_ = 0;
  time_point measured_{};
  duration validity_{};
  bool is_far_behind_ = false;
  time_point next_start_{};
};

}  // namespace jackdaw::writeback
