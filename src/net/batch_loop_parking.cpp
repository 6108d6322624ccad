// A loop's thread while its host does its batches.
#include <poll.h>

#include <thread>

#include "batch_loop.hpp"

namespace jackdaw::net {

void batch_loop::park_while_it_pays(time_point now) {
  if (!parking_->is_due(now) || !parking_->should_park(usage())) return;
  if (!host_->admit_guest(now, 2 * parking_->limits().period)) return;
  is_parked_ = true;
  if (host_->poller_.watch(poller_.fd(), EPOLLIN, name_at_host_)) {
    while (sleep_parked() && parking_->should_stay_parked(usage())) {
    }
    host_->poller_.unwatch(poller_.fd());
  }
  is_parked_ = false;
  stand_in_for_host();
}

// This thread could only wait for the turn that the host's thread has. The host's own shard has the quorum, whose
// heartbeats must not wait for a slow write of another shard.
void batch_loop::stand_in_for_host() {
  constexpr int look_again_ms = 1;
  while (host_->serves_ == this && !host_->is_stopped_) {
    pollfd events_of_host{host_->poller_.fd(), POLLIN, 0};
    // The batch that hangs may have taken the host's turn, too.
    if (::poll(&events_of_host, 1, look_again_ms) > 0 && !host_->look_and_run_batch())
      std::this_thread::sleep_for(std::chrono::milliseconds(look_again_ms));
  }
}

bool batch_loop::admit_guest(time_point now, duration apart) noexcept {
  auto next = next_admission_.load(std::memory_order_relaxed);
  return now >= next && next_admission_.compare_exchange_strong(next, now + apart, std::memory_order_relaxed);
}

thread_usage batch_loop::usage() const noexcept {
  const time_point now = user_.read_clock();
  return {.at = now,
          .own_busy = awake_.until(now),
          .host_busy = host_->awake_.until(now),
          .own_wakeups = wakeups_.load(std::memory_order_relaxed),
          .host_wakeups = host_->wakeups_.load(std::memory_order_relaxed),
          .own_sockets = poller_.socket_count()};
}

bool batch_loop::sleep_parked() {
  std::unique_lock lock(parked_);
  return !parking_ends_.wait_for(lock, parking_->limits().period, [this] { return is_stopped_ || host_->is_stopped_; });
}

void batch_loop::end_parking() {
  const std::lock_guard lock(parked_);
  parking_ends_.notify_one();
}

}  // namespace jackdaw::net
