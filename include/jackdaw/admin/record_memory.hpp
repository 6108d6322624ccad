// Reserves the memory that reading records needs, before it is allocated.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <functional>
#include <utility>

namespace jackdaw::admin {

// Each purpose reuses its memory, so only its peak is reserved.
class record_memory {
 public:
  enum purpose : std::size_t { positions, fetching, decompressing, schemas, decoding, results, purpose_count };

  // `reserve` adds to the caller's reservation or throws. `capacity` is the most that it can ever grant.
  record_memory(std::function<void(std::size_t)> reserve, std::size_t capacity)
      : reserve_(std::move(reserve)), capacity_(capacity) {}

  std::size_t capacity() const noexcept { return capacity_; }
  // Whether try_hold has failed.
  bool is_exhausted() const noexcept { return is_exhausted_; }

  void hold(purpose use, std::size_t bytes) {
    if (bytes <= held_[use]) return;
    reserve_(bytes - held_[use]);
    total_ += bytes - std::exchange(held_[use], bytes);
  }
  // False if waiting for other callers would not help. Leaves a quarter of the capacity for results and the response.
  bool try_hold(purpose use, std::size_t bytes) {
    if (bytes > held_[use] && total_ - held_[results] - held_[use] + bytes > capacity_ - capacity_ / 4) {
      is_exhausted_ = true;
      return false;
    }
    hold(use, bytes);
    return true;
  }

 private:
  std::function<void(std::size_t)> reserve_;
  std::size_t capacity_;
  std::array<std::size_t, purpose_count> held_{};
  std::size_t total_ = 0;
  bool is_exhausted_ = false;
};

}  // namespace jackdaw::admin
