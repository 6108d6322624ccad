// A limit that no single owner can exhaust. An owner may hold only a multiple of what stays free, so its share shrinks
// as others arrive.
#pragma once

#include <cstddef>
#include <map>
#include <string>

namespace jackdaw::console {

class shared_limit {
 public:
  // An owner that is alone gets ratio / (ratio + 1) of the capacity.
  shared_limit(std::size_t capacity, std::size_t ratio) noexcept : free_(capacity), ratio_(ratio) {}

  bool try_acquire(const std::string& owner, std::size_t amount) {
    if (amount == 0) return true;
    const auto found = held_.find(owner);
    const auto held = found == held_.end() ? 0 : found->second;
    if (amount > free_ || (held + amount) / ratio_ > free_ - amount) return false;
    held_[owner] += amount;
    free_ -= amount;
    return true;
  }

  void release(const std::string& owner, std::size_t amount) noexcept {
    if (amount == 0) return;
    free_ += amount;
    const auto found = held_.find(owner);
    found->second -= amount;
    if (found->second == 0) held_.erase(found);
  }

 private:
  std::size_t free_;
  std::size_t ratio_;
  std::map<std::string, std::size_t> held_;
};

}  // namespace jackdaw::console
