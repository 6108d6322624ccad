// Splits long work on a shard into slices.
#pragma once

#include <chrono>

#include "context/waits.hpp"

namespace jackdaw::broker {

inline constexpr auto walk_at_a_stretch = std::chrono::microseconds(500);
inline constexpr std::int32_t partitions_at_a_time = 32;  // between two looks at the clock

// The time that the walk has until the shard's other work gets a turn.
class walk_stretch {
 public:
  explicit walk_stretch(shard_context& shard) : shard_(shard), ends_(shard.env.read_clock() + walk_at_a_stretch) {}
  bool is_over() const { return shard_.env.read_clock() >= ends_; }
  task<> begin_next() {
    co_await next_turn(shard_);
    ends_ = shard_.env.read_clock() + walk_at_a_stretch;
  }

 private:
  shard_context& shard_;
  time_point ends_;
};

}  // namespace jackdaw::broker
