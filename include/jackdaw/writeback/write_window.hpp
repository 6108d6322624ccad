// How many bytes of writeback one disk has in flight: enough to keep it busy, and so few that an fsync gets through.
//
// No fixed size suits both a local SSD and a network volume, so this works like delay-based congestion control. The
// latency of a write that is alone in flight is the base. The window grows while writes take little longer than that,
// and shrinks otherwise.
#pragma once

#include <cstdint>
#include <deque>

#include "jackdaw/base/time.hpp"
#include "jackdaw/writeback/limits.hpp"

namespace jackdaw::writeback {

class write_window {
 public:
  explicit write_window(write_sizes sizes) : sizes_(sizes), size_(sizes.chunk_bytes()) {}

  // The length of the longest write that may start now; 0: wait for the oldest write first.
  std::uint64_t next_length() const noexcept;
  void started(std::uint64_t bytes, time_point now);
  struct completion {
    std::uint64_t bytes;
    duration stall;  // as in volume_quota
  };
  // The oldest write has completed, and `due_bytes` are waiting.
  completion completed(std::uint64_t due_bytes, time_point now);

  std::uint64_t size() const noexcept { return size_; }
  std::uint64_t bytes_in_flight() const noexcept { return bytes_in_flight_; }
  // While the disk is busy.
  double bytes_per_second() const noexcept { return recent_bytes_ / recent_seconds_; }

 private:
  struct write {
    std::uint64_t bytes;
    time_point started;
    bool is_alone;
  };

  std::uint64_t cost_of(std::uint64_t bytes) const noexcept;
  duration target_latency(std::uint64_t due_bytes) const noexcept;
  void measure_rate(std::uint64_t bytes, duration busy);
  void resize(std::uint64_t cost, duration latency, duration target, bool was_full);

  write_sizes sizes_;
  std::uint64_t size_;
  std::deque<write> in_flight_;
  std::uint64_t bytes_in_flight_ = 0;
  std::uint64_t cost_in_flight_ = 0;
  duration base_latency_{};
  time_point base_expires_{};
  bool is_probing_ = false;  // one write at a time, until the base is measured again
  time_point last_completion_{};
  double recent_bytes_ = 1e5;  // with the next, 100 MB/s until there are measurements
  double recent_seconds_ = 1e-3;
};

}  // namespace jackdaw::writeback
