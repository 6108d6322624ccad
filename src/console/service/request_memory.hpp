// The console's memory budget, and the part of it that one request holds.
#pragma once

#include <cstddef>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "shared_limit.hpp"

namespace jackdaw::console {

class console_memory {
 public:
  explicit console_memory(std::size_t bytes) noexcept
      : owner_limit_(bytes / (ratio + 1) * ratio), limit_(bytes, ratio) {}

  // The most that one owner can hold.
  std::size_t owner_limit() const noexcept { return owner_limit_; }

 private:
  friend class request_memory;
  static constexpr std::size_t ratio = 7;

  const std::size_t owner_limit_;
  std::mutex mutex_;
  shared_limit limit_;
};

// For one thread at a time.
class request_memory {
 public:
  request_memory(std::shared_ptr<console_memory> budget, std::string owner) noexcept
      : budget_(std::move(budget)), owner_(std::move(owner)) {}
  ~request_memory() { shrink_to(0); }
  request_memory(const request_memory&) = delete;
  request_memory& operator=(const request_memory&) = delete;

  std::size_t size() const noexcept { return size_; }

  bool try_add(std::size_t bytes) {
    const std::lock_guard lock(budget_->mutex_);
    if (!budget_->limit_.try_acquire(owner_, bytes)) return false;
    size_ += bytes;
    return true;
  }

  void shrink_to(std::size_t bytes) noexcept {
    if (bytes >= size_) return;
    const std::lock_guard lock(budget_->mutex_);
    budget_->limit_.release(owner_, std::exchange(size_, bytes) - bytes);
  }

 private:
  const std::shared_ptr<console_memory> budget_;
  const std::string owner_;
  std::size_t size_ = 0;
};

}  // namespace jackdaw::console
