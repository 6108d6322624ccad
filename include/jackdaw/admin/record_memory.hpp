// Reserves the memory that reading records needs, before it is allocated.
#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <utility>

namespace jackdaw::admin {

// A reservation lasts until the call ends, so only the peak of the total is reserved.
class record_memory {
 public:
  enum purpose : std::size_t { positions, fetching, decompressing, schemas, decoding, copies, results, purpose_count };

  // `reserve` adds to the caller's reservation or throws. `capacity` is the most that it can ever grant.
  record_memory(std::function<void(std::size_t)> reserve, std::size_t capacity)
      : reserve_(std::move(reserve)), capacity_(capacity) {}

  std::size_t capacity() const noexcept { return capacity_; }
  std::size_t held(purpose use) const noexcept { return held_[use]; }
  // Whether try_hold has failed.
  bool is_exhausted() const noexcept { return is_exhausted_; }

  void hold(purpose use, std::size_t bytes) {
    if (bytes <= held_[use]) return;
    total_ += bytes - std::exchange(held_[use], bytes);
    if (total_ > reserved_) reserve_(total_ - std::exchange(reserved_, total_));
  }
  // Makes the rest available to other purposes.
  void shrink(purpose use, std::size_t bytes) noexcept {
    if (bytes < held_[use]) total_ -= std::exchange(held_[use], bytes) - bytes;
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
  std::size_t reserved_ = 0;
  bool is_exhausted_ = false;
};

}  // namespace jackdaw::admin
