// Delays one kind of writer while a disk is behind.
//
// The delay is proportional to the bytes written, so a small write hardly waits. It grows exponentially as the backlog
// rises through a zone, so the backlog settles where all writers together get the disk's rate, whatever their number.
#pragma once

#include <algorithm>
#include <cstdint>

#include "jackdaw/base/time.hpp"

namespace jackdaw::writeback {

class throttle {
 public:
  void set_zone(std::uint64_t begin_bytes, std::uint64_t end_bytes) noexcept;
  std::uint64_t zone_begin() const noexcept { return begin_; }
  bool is_in_zone(std::uint64_t backlog) const noexcept { return backlog > begin_ && backlog - begin_ < width_; }

  // Returns the delay for a write of `bytes`, which `backlog_bytes` includes.
  duration charge(std::uint64_t bytes, std::uint64_t backlog_bytes) noexcept;
  // The disk has written these writers' guaranteed share of some bytes.
  void repay(std::uint64_t bytes) noexcept { debt_ -= std::min(debt_, bytes); }
  // 0 up to the beginning of the zone, and 1 from its end.
  double pressure(std::uint64_t backlog_bytes) const noexcept;

 private:
  std::uint64_t begin_ = UINT64_MAX;
  std::uint64_t width_ = 1;
  // What these writers have taken beyond their guaranteed share of the disk. It limits the pressure, so that other
  // kinds, which are throttled later, cannot starve them.
  std::uint64_t debt_ = 0;
};

}  // namespace jackdaw::writeback
