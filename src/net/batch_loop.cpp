#include "batch_loop.hpp"

#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <thread>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::net {

namespace {
// The guests' sources follow those of the eventfd and the timer, in the order of guests_.
enum : poller::source { wakes_source, timer_source, first_guest_source };
}  // namespace

// Edge-triggered, each write to the eventfd and each expiry of the timer is an event, and neither has to be read.
batch_loop::batch_loop(user& of)
    : user_(of),
      wakes_(::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)),
      timer_(::timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC)) {
  const bool is_watched = wakes_ && timer_ && poller_.watch(wakes_.get(), EPOLLIN | EPOLLET, wakes_source) &&
                          poller_.watch(timer_.get(), EPOLLIN | EPOLLET, timer_source);
  JD_ASSERT(is_watched, "a shard needs three file descriptors:", std::strerror(errno));
}

void batch_loop::set_host(batch_loop& host, const parking_limits& limits) {
  host_ = &host;
  name_at_host_ = first_guest_source + static_cast<poller::source>(host.guests_.size());
  host.guests_.push_back(this);
  parking_.emplace(limits);
}

void batch_loop::run() {
  poller::events found;
  for (bool may_sleep = false;; poller_.look(found, may_sleep)) {
    awake_.woke(user_.read_clock());
    wakeups_.fetch_add(1, std::memory_order_relaxed);
    bool has_work = !may_sleep || found.has_sockets();
    found.for_each_source([&](poller::source name) { has_work = has_work || name < first_guest_source; });
    if (has_work) may_sleep = run_own_batch(found);
    found.for_each_source([&](poller::source name) {
      if (name >= first_guest_source) run_batch_of(*guests_[name - first_guest_source]);
    });
    const time_point now = user_.read_clock();
    awake_.falls_asleep(now);
    if (may_sleep && host_ != nullptr) park_while_it_pays(now);
    if (is_stopped_) return;
  }
}

void batch_loop::stop() {
  is_stopped_ = true;
  wake();
  end_parking();
  for (auto* guest : guests_) guest->end_parking();
}

void batch_loop::wake() {
  const std::uint64_t one = 1;
  const auto written = ::write(wakes_.get(), &one, sizeof one);
  JD_ASSERT(written == sizeof one, errno);
}

bool batch_loop::run_batch(const poller::events& found) {
  if (is_stopped_) return true;
  found.for_each_source([this](poller::source name) {
    if (name == timer_source) timer_set_for_ = time_point::max();
  });
  user_.begin_batch();
  poller_.tell_watchers(found);
  return sleep_until(user_.end_batch());
}

bool batch_loop::run_own_batch(const poller::events& found) {
  if (!turn_.try_lock()) {
    is_turn_wanted_.store(true, std::memory_order_relaxed);
    turn_.lock();
    is_turn_wanted_.store(false, std::memory_order_relaxed);
  }
  const std::lock_guard turn(turn_, std::adopt_lock);
  return run_batch(found);
}

bool batch_loop::run_batch_elsewhere() {
  if (!try_turn()) return false;
  static const poller::events none{};
  run_batch_and_return_turn(none);
  return true;
}

// The guest's thread may have returned since the look. It clears is_parked_ and then reads serves_: either it stands in
// for this thread, or this thread leaves the batch to it.
void batch_loop::run_batch_of(batch_loop& guest) {
  serves_ = &guest;
  if (guest.is_parked_ && !guest.look_and_run_batch()) std::this_thread::yield();
  serves_.store(nullptr, std::memory_order_relaxed);
}

// Without the turn nothing is lost: the caller's next look finds this loop's set ready again.
bool batch_loop::look_and_run_batch() {
  if (!try_turn()) return false;
  wakeups_.fetch_add(1, std::memory_order_relaxed);
  poller::events found;
  // The event that tells this loop's own thread of the stop has to stay in the set.
  if (!is_stopped_) poller_.look(found, false);
  run_batch_and_return_turn(found);
  return true;
}

void batch_loop::run_batch_and_return_turn(const poller::events& found) {
  const bool may_sleep = run_batch(found);
  turn_.unlock();
  if (!may_sleep) wake();
}

// Setting a timer is a system call, and most waits are over before their time: one that was set too early is left, and
// only ends a sleep for nothing.
bool batch_loop::sleep_until(time_point when) {
  if (when == time_point::min()) return false;
  if (when >= timer_set_for_) return true;
  const std::chrono::nanoseconds left = std::min<duration>(when - user_.read_clock(), std::chrono::hours(24));
  if (left <= duration::zero()) return false;
  timer_set_for_ = when;
  itimerspec expiry{};
  expiry.it_value = {left.count() / std::nano::den, left.count() % std::nano::den};
  const int outcome = ::timerfd_settime(timer_.get(), 0, &expiry, nullptr);
  JD_ASSERT(outcome == 0, errno);
  return true;
}

}  // namespace jackdaw::net
