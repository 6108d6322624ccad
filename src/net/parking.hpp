// Whether a shard's thread had better park, and leave its shard to the thread of the first one: the host.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "jackdaw/base/time.hpp"

namespace jackdaw::net {

struct parking_limits {
  // A parked thread looks so often how its host does. It notices a host that hangs within two periods.
  duration period = std::chrono::milliseconds(25);
  // In a period. With fewer wake-ups to save, the looks would cost more than parking gains.
  std::uint64_t wakeups_min = 4;
  // Shares of the time in which a thread is busy: of both threads before, and of the host afterwards.
  double parks_below = 0.85;
  double returns_above = 0.85;
  // A thread that has returned doesn't park for so long.
  duration pause = std::chrono::milliseconds(250);
  // Parking makes the kernel walk through the shard's sockets, 0.5 us each, while neither shard is served.
  std::size_t sockets_max = 2000;
};

// Times and wake-ups only grow.
struct thread_usage {
  time_point at;
  // Outside epoll_wait. Not CPU time: a thread that waits for a slow disk, or for a core, has no room for guests.
  duration own_busy{};
  duration host_busy{};
  std::uint64_t own_wakeups = 0;  // of the shard, whichever of the two threads they cost
  std::uint64_t host_wakeups = 0;
  std::size_t own_sockets = 0;
};

// Two shard threads with little work wake each other, compete for turns, and find their caches cold: one thread
// does the same work for a third less. Pure.
class parking {
 public:
  explicit parking(const parking_limits& limits) noexcept : limits_(limits) {}

  const parking_limits& limits() const noexcept { return limits_; }
  // Whether a thread that isn't parked has a decision to make.
  bool is_due(time_point now) const noexcept { return now >= next_decision_; }

  // A host that didn't wake either hangs, or has no work to share.
  bool should_park(const thread_usage& now) noexcept {
    const auto since = measure(now);
    next_decision_ = now.at + limits_.period;
    return since.own_wakeups >= wakeups_min() && since.host_wakeups >= wakeups_min() / 2 &&
           since.own_busy + since.host_busy < limits_.parks_below && now.own_sockets <= limits_.sockets_max;
  }

  // A shard without wake-ups is idle, or its host hangs.
  bool should_stay_parked(const thread_usage& now) noexcept {
    const auto since = measure(now);
    next_decision_ = now.at + limits_.pause;
    return since.own_wakeups >= wakeups_min() / 4 && since.host_busy <= limits_.returns_above;
  }

 private:
  // Shares of the time, and wake-ups for each period.
  struct rates {
    double own_busy, host_busy, own_wakeups, host_wakeups;
  };

  rates measure(const thread_usage& now) noexcept {
    const auto before = std::exchange(last_, now);
    const std::chrono::duration<double> passed = now.at - before.at;
    const double periods = passed / limits_.period;
    return {(now.own_busy - before.own_busy) / passed, (now.host_busy - before.host_busy) / passed,
            static_cast<double>(now.own_wakeups - before.own_wakeups) / periods,
            static_cast<double>(now.host_wakeups - before.host_wakeups) / periods};
  }
  double wakeups_min() const noexcept { return static_cast<double>(limits_.wakeups_min); }

  parking_limits limits_;
  thread_usage last_{};
  time_point next_decision_{};
};

}  // namespace jackdaw::net
