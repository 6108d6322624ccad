#include "jackdaw/writeback/write_window.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::writeback {

using namespace std::chrono_literals;

// A volume that limits IOPS needs almost as long for a small write as for a chunk.
std::uint64_t write_window::cost_of(std::uint64_t bytes) const noexcept {
  return std::max(bytes, sizes_.chunk_bytes() / 2);
}

std::uint64_t write_window::next_length() const noexcept {
  const auto chunk = sizes_.chunk_bytes();
  if (is_probing_) return in_flight_.empty() ? chunk : 0;
  // Larger writes save system calls on a fast disk.
  const auto length = std::clamp(size_ / 8, chunk, 8 * chunk);
  return cost_in_flight_ + length <= size_ ? length : 0;
}

void write_window::started(std::uint64_t bytes, time_point now) {
  if (!in_flight_.empty()) in_flight_.back().is_alone = false;
  in_flight_.push_back({bytes, now, in_flight_.empty() && bytes <= sizes_.chunk_bytes()});
  bytes_in_flight_ += bytes;
  cost_in_flight_ += cost_of(bytes);
}

// A disk that falls behind needs throughput more than its fsyncs need a short queue.
duration write_window::target_latency(std::uint64_t due_bytes) const noexcept {
  const auto far_behind = static_cast<double>(512 * sizes_.chunk_bytes());
  const double behind = std::min(static_cast<double>(due_bytes) / far_behind, 1.0);
  const auto target = base_latency_ * (1.25 + 2.25 * behind) + 1ms + 10ms * behind;
  return std::chrono::duration_cast<duration>(target);
}

write_window::completion write_window::completed(std::uint64_t due_bytes, time_point now) {
  JD_ASSERT(!in_flight_.empty());
  const bool was_full = due_bytes != 0 && next_length() == 0;
  const auto done = in_flight_.front();
  in_flight_.pop_front();
  bytes_in_flight_ -= done.bytes;
  cost_in_flight_ -= cost_of(done.bytes);
  const auto busy = now - std::max(done.started, std::exchange(last_completion_, now));
  measure_rate(done.bytes, busy);
  const bool is_stall = busy > 8 * base_latency_ + 15ms;
  const auto latency = now - done.started;
  if (done.is_alone) {
    base_latency_ +=
        (std::min<duration>(latency, 4 * base_latency_ + 2ms) - base_latency_) / 4;  // one stall is no base
    // Measuring it drains the queue, which must take little of a slow disk's time.
    base_expires_ = now + std::clamp<duration>(200 * base_latency_, 1s, 30s);
  }
  resize(cost_of(done.bytes), latency, target_latency(due_bytes), was_full);
  is_probing_ = now >= base_expires_;
  return {done.bytes, is_stall ? busy : duration{}};
}

// Per round trip, the window grows by a quarter, or shrinks by a quarter or by half.
void write_window::resize(std::uint64_t cost, duration latency, duration target, bool was_full) {
  if (latency > target) {
    size_ -= std::min(size_, latency > 2 * target ? cost / 2 : cost / 4);
  } else if (was_full) {
    size_ += cost / 4;
  }
  size_ = std::clamp(size_, sizes_.chunk_bytes(), 1024 * sizes_.chunk_bytes());
}

void write_window::measure_rate(std::uint64_t bytes, duration busy) {
  constexpr double kept = 0.99;
  recent_bytes_ = recent_bytes_ * kept + static_cast<double>(bytes);
  recent_seconds_ = recent_seconds_ * kept + std::max(std::chrono::duration<double>(busy).count(), 1e-6);
}

}  // namespace jackdaw::writeback
