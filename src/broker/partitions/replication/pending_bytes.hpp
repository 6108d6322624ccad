// Counts the bytes of a log that some readers may not read yet, so that a fetch that waits can be told how many came.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::broker {

class pending_bytes {
 public:
  // An append of `bytes`, whose records lie before the offset `end`.
  void add(offset end, std::int64_t bytes) {
    if (entries_.size() < entries_max) {
      entries_.emplace_back(end, bytes);
    } else {
      entries_.back() = {end, entries_.back().second + bytes};
    }
  }
  // Forgets the appends whose records all lie before the offset `end`, and returns the bytes of these appends.
  std::int64_t take(offset end) {
    const auto kept = std::find_if(entries_.begin(), entries_.end(), [end](const auto& e) { return e.first > end; });
    std::int64_t bytes = 0;
    for (auto at = entries_.begin(); at != kept; ++at) bytes += at->second;
    entries_.erase(entries_.begin(), kept);
    return bytes;
  }
  std::int64_t total() const noexcept {
    std::int64_t bytes = 0;
    for (const auto& entry : entries_) bytes += entry.second;
    return bytes;
  }
  bool empty() const noexcept { return entries_.empty(); }
  void clear() noexcept { entries_.clear(); }

 private:
  // So many appends are told apart; beyond that, the last ones become one.
  static constexpr std::size_t entries_max = 1024;

  std::vector<std::pair<offset, std::int64_t>> entries_;
};

}  // namespace jackdaw::broker
