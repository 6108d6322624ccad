#include "jackdaw/writeback/throttle.hpp"

#include <algorithm>
#include <cmath>

namespace jackdaw::writeback {

void throttle::set_zone(std::uint64_t begin_bytes, std::uint64_t end_bytes) noexcept {
  begin_ = begin_bytes;
  width_ = std::max<std::uint64_t>(end_bytes - std::min(begin_bytes, end_bytes), 1);
}

double throttle::pressure(std::uint64_t backlog_bytes) const noexcept {
  const auto excess = std::min({backlog_bytes - std::min(backlog_bytes, begin_), debt_, width_});
  return static_cast<double>(excess) / static_cast<double>(width_);
}

duration throttle::charge(std::uint64_t bytes, std::uint64_t backlog_bytes) noexcept {
  if (backlog_bytes <= begin_) return {};
  // The margin keeps the pressure at 1 until the disk has written a part of it.
  debt_ = std::min(debt_ + bytes, 2 * width_);
  // Across the zone, a writer's rate falls from 10 GB/s to 10 KB/s.
  const double seconds_per_byte = 1e-10 * std::pow(1e6, pressure(backlog_bytes));
  const std::chrono::duration<double> delay(static_cast<double>(bytes) * seconds_per_byte);
  return std::chrono::duration_cast<duration>(delay);
}

}  // namespace jackdaw::writeback
