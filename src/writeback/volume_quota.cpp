#include "jackdaw/writeback/volume_quota.hpp"

#include <algorithm>
#include <cmath>

namespace jackdaw::writeback {

using namespace std::chrono_literals;

// With a large backlog, an outdated estimate would limit the throughput of producers.
bool volume_quota::applies(time_point now) const noexcept {
  return now < measured_ + validity_ && (!is_far_behind_ || now < measured_ + 30s);
}

void volume_quota::started(std::uint64_t bytes, double behind, time_point now) {
  is_far_behind_ = behind >= 1;
  if (!applies(now)) return;
  // The rest is for fsyncs and the file system's journal.
  const double rate = bytes_per_second_ * std::min(0.8 + 0.3 * behind, 0.96);
  const std::chrono::duration<double> spacing(static_cast<double>(bytes) / rate);
  next_start_ = std::max(next_start_, now - 5ms) + std::chrono::duration_cast<duration>(spacing);
}

void volume_quota::completed(std::uint64_t bytes, duration stall, time_point now) {
  bytes_since_stall_ += bytes;
  if (stall == duration::zero()) return;
  const std::chrono::duration<double> period = now - last_stall_;
  const double rate = static_cast<double>(bytes_since_stall_) / period.count();
  // No volume has a quota below 16 MiB/s. That is a disk that hangs.
  if (period < 2 * stall && rate >= static_cast<double>(64 * sizes_.chunk_bytes())) {
    if (applies(now)) {
      validity_ = {};  // the spacing does not help, and measuring under it would lower the estimate again and again
    } else {
      adopt(rate, now);
    }
  }
  last_stall_ = now;
  bytes_since_stall_ = 0;
}

// Measuring again costs two stalls. A real quota gives the same result each time, and a disk's hiccups do not.
void volume_quota::adopt(double bytes_per_second, time_point now) {
  const bool is_confirmed = std::abs(bytes_per_second - bytes_per_second_) < bytes_per_second / 8;
  validity_ = is_confirmed ? std::clamp<duration>(4 * validity_, 30s, 10min) : 0s;
  bytes_per_second_ = is_confirmed ? (bytes_per_second_ + bytes_per_second) / 2 : bytes_per_second;
  measured_ = now;
}

}  // namespace jackdaw::writeback
