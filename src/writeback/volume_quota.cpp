#include "volume_quota.hpp"

#include <algorithm>
#include <cmath>

namespace jackdaw::writeback {

using namespace std::chrono_literals;

void volume_quota::started(std::uint64_t bytes, double behind, time_point now) {
  if (now >= expires_ || behind >= 1) return;
  // The rest is for fsyncs and the file system's journal.
  const double rate = bytes_per_second_ * (0.8 + 0.3 * behind);
  const std::chrono::duration<double> spacing(static_cast<double>(bytes) / rate);
  next_start_ = std::max(next_start_, now - 5ms) + std::chrono::duration_cast<duration>(spacing);
}

void volume_quota::completed(std::uint64_t bytes, duration stall, time_point now) {
  bytes_since_stall_ += bytes;
  if (stall == duration::zero()) return;
  const std::chrono::duration<double> period = now - last_stall_;
  if (period < 2 * stall && bytes_since_stall_ >= 8 * sizes_.chunk_bytes())
    adopt(static_cast<double>(bytes_since_stall_) / period.count(), now);
  last_stall_ = now;
  bytes_since_stall_ = 0;
}

// Measuring again costs two stalls. A real quota gives the same result each time, and a disk's hiccups do not.
void volume_quota::adopt(double bytes_per_second, time_point now) {
  const bool is_confirmed = std::abs(bytes_per_second - bytes_per_second_) < bytes_per_second / 5;
  validity_ = is_confirmed ? std::min<duration>(4 * validity_, 10min) : 10s;
  bytes_per_second_ = bytes_per_second;
  expires_ = now + validity_;
}

}  // namespace jackdaw::writeback
