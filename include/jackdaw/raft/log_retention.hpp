// Limits in bytes how much of the log a node keeps for other nodes after a snapshot has replaced it. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>

#include "jackdaw/raft/types.hpp"

namespace jackdaw::raft {

class log_retention {
 public:
  // A snapshot is up to one interval old when its transfer starts, and no larger than an interval. So a receiver that
  // is faster than the commit rate needs less than two intervals. The rest is for loading the snapshot.
  static constexpr std::uint64_t intervals = 4;

  // The bytes of entries between two snapshots.
  void set_snapshot_interval(std::uint64_t bytes) {
    interval_bytes_ = bytes;
    trim();
  }
  // Called for each committed entry, in order.
  void add(const entry& e) {
    constexpr std::uint64_t marks_per_interval = 8;
    if (marks_.empty() || total_bytes_ - marks_.back().bytes_before >= interval_bytes_ / marks_per_interval)
      marks_.push_back({e.index, total_bytes_});
    total_bytes_ += e.size_bytes();
    next_ = e.index + 1;
    trim();
  }
  // The entries from this one on are within the limit.
  raft_index first_retainable() const noexcept { return marks_.empty() ? next_ : marks_.front().index; }

 private:
  struct mark {
    raft_index index;
    std::uint64_t bytes_before = 0;
  };

  void trim() {
    while (!marks_.empty() && (total_bytes_ - marks_.front().bytes_before) / intervals > interval_bytes_)
      marks_.pop_front();
  }

  std::uint64_t interval_bytes_ = 0;
  std::uint64_t total_bytes_ = 0;
  raft_index next_;
  std::deque<mark> marks_;
};

}  // namespace jackdaw::raft
