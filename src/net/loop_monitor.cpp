#include "loop_monitor.hpp"

#include <utility>

#include "batch_loop.hpp"
#include "loop_pool.hpp"

namespace jackdaw::net {

loop_monitor::loop_monitor(loop_pool& pool, loop_thread& shared, const placement_limits& limits)
    : pool_(pool),
      shared_(shared),
      limits_(limits),
      spread_window_{loop_clock(), std::vector<duration>(pool.size())},
      gather_window_(spread_window_) {}

void loop_monitor::schedule_check() {
  if (is_check_scheduled_ || is_check_scheduled_.exchange(true)) return;
  const std::lock_guard lock(check_mutex_);
  check_timer_.expires_after(limits_.check_interval);
  check_timer_.async_wait([this](const boost::system::error_code&) { check(); });
}

void loop_monitor::check() {
  // In this order: a batch that this check misses schedules the next one.
  is_check_scheduled_ = false;
  const time_point now = loop_clock();
  const time_point batch_start = shared_.batch_start();
  const bool is_stalled = batch_start <= now - limits_.stall;
  if (is_stalled || is_overloaded(now)) {
    spread();
    // Sockets and timers still wait in the shared context. Their handlers only wake the dedicated threads.
    while (is_stalled && shared_.batch_start() == batch_start) shared_.context().run_for(limits_.check_interval);
    measure(gather_window_);
    schedule_gather();
  }
  if (batch_start != time_point::max()) schedule_check();
}

bool loop_monitor::is_overloaded(time_point now) {
  return now - spread_window_.start >= limits_.spread_window &&
         shared_utilization(measure(spread_window_)) > limits_.spread_above;
}

void loop_monitor::spread() {
  for (std::size_t i = 0; i < pool_.size(); ++i) pool_.move_to_dedicated_thread(i);
}

void loop_monitor::schedule_gather() {
  gather_timer_.expires_after(limits_.gather_window);
  gather_timer_.async_wait([this](const boost::system::error_code&) {
    // Not the error code: restarting the timer does not cancel a wait that has already expired.
    if (loop_clock() - gather_window_.start >= limits_.gather_window) gather();
  });
}

void loop_monitor::gather() {
  const auto loads = measure(gather_window_);
  const auto chosen = loops_to_gather(loads, limits_.gather_below);
  for (const std::size_t i : chosen) pool_.move_to_shared_thread(i);
  measure(spread_window_);
  if (std::ranges::count(loads, false, &loop_load::is_shared) > std::ssize(chosen)) schedule_gather();
}

std::vector<loop_load> loop_monitor::measure(window& since) const {
  const time_point now = loop_clock();
  const std::chrono::duration<double> length = std::max(now - std::exchange(since.start, now), duration(1));
  std::vector<loop_load> loads(pool_.size());
  for (std::size_t i = 0; i < loads.size(); ++i) {
    const duration busy = pool_.loop(i).busy_until(now);
    loads[i] = {(busy - std::exchange(since.busy_at_start[i], busy)) / length, pool_.is_shared(i)};
  }
  return loads;
}

}  // namespace jackdaw::net
