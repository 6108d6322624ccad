// Moves loops between the shared thread and their dedicated threads.
#pragma once

#include <atomic>
#include <mutex>
#include <vector>

#include "loop_placement.hpp"
#include "loop_thread.hpp"

namespace jackdaw::net {

class loop_pool;

// If the shared thread is overloaded or stalled, all loops leave it (spread), and the quiet ones return later (gather).
// Moving only the culprit would take a check for each shard that writes to the same stalled disk.
class loop_monitor {
 public:
  loop_monitor(loop_pool& pool, loop_thread& shared, const placement_limits& limits);

  loop_thread& thread() noexcept { return thread_; }
  // Any thread. The shared thread calls it for each batch, so an idle node needs no periodic check.
  void schedule_check();

 private:
  struct window {
    time_point start;
    std::vector<duration> busy_at_start;  // by loop
  };
  // Returns the loads during the window, and restarts it.
  std::vector<loop_load> measure(window& since) const;
  void check();
  bool is_overloaded(time_point now);
  void spread();
  void schedule_gather();
  void gather();

  loop_pool& pool_;
  loop_thread& shared_;
  placement_limits limits_;
  window spread_window_;
  window gather_window_;
  loop_thread thread_;
  std::atomic<bool> is_check_scheduled_{false};
  std::mutex check_mutex_;
  loop_timer check_timer_{thread_.context()};  // guarded by check_mutex_
  loop_timer gather_timer_{thread_.context()};
};

}  // namespace jackdaw::net
