// Decides which shards run on the shared thread. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <span>
#include <vector>

#include "jackdaw/base/time.hpp"

namespace jackdaw::net {

struct placement_limits {
  // The shared thread is checked at this interval, but only while it runs batches.
  duration check_interval = std::chrono::milliseconds(20);
  // A batch that has run this long at a check is stalled.
  duration stall = std::chrono::milliseconds(15);
  // The shared thread is overloaded above this utilization, measured over at least the window.
  double spread_above = 0.8;
  duration spread_window = std::chrono::milliseconds(50);
  // Shards return to the shared thread while its expected utilization stays below this.
  double gather_below = 0.7;
  duration gather_window = std::chrono::seconds(1);
};

struct loop_load {
  double utilization = 0;  // the fraction of a window spent in batches
  bool is_shared = false;
};

inline double shared_utilization(std::span<const loop_load> loops) noexcept {
  double sum = 0;
  for (const auto& loop : loops) sum += loop.is_shared ? loop.utilization : 0;
  return sum;
}

// The indexes of the dedicated loops that fit on the shared thread. The least busy go first, because wake-ups are the
// largest part of their cost.
inline std::vector<std::size_t> loops_to_gather(std::span<const loop_load> loops, double limit) {
  std::vector<std::size_t> chosen;
  for (std::size_t i = 0; i < loops.size(); ++i) {
    if (!loops[i].is_shared) chosen.push_back(i);
  }
  std::ranges::sort(chosen, {}, [&](std::size_t i) { return loops[i].utilization; });
  std::size_t count = 0;
  for (double total = shared_utilization(loops); count < chosen.size(); ++count) {
    total += loops[chosen[count]].utilization;
    if (total >= limit) break;
  }
  chosen.resize(count);
  return chosen;
}

}  // namespace jackdaw::net
