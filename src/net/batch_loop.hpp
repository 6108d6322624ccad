// One shard's event loop, worked in batches: all that is ready, then once what follows from it.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <optional>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "load_meter.hpp"
#include "parking.hpp"
#include "poller.hpp"

namespace jackdaw::net {

//   asleep --something happens: begin_batch--> in a batch --the sockets that were ready; end_batch--> asleep
//                                                   ^------------- end_batch said: at once -------------+
// A batch is what one look at the sockets found, and that look is the loop's only system call.
//
// While its thread sleeps, another may do a batch in its place: waking a thread costs more than most work that it is
// woken for. One of them has the turn at a time; only the loop's own thread ever waits for it.
//
// Under little load a loop that has a host parks its thread (parking.hpp). Its epoll set is then a member of the
// host's, and the host's thread does its batches. Whichever of the two loops has a batch that takes long, the guest's
// thread serves the other.
class batch_loop {
 public:
  class user {
   public:
    virtual void begin_batch() = 0;
    // Returns until when the loop may sleep: time_point::min() not at all, time_point::max() as long as nothing
    // happens.
    virtual time_point end_batch() = 0;
    // The present, for the length of a sleep and for how busy a thread is. Any thread.
    virtual time_point read_clock() const = 0;

   protected:
    ~user() = default;
  };

  explicit batch_loop(user& of);

  poller& sockets() noexcept { return poller_; }
  // Before either loop runs. Neither loop is destroyed while the other runs.
  void set_host(batch_loop& host, const parking_limits& limits = {});

  // Until stop(), on this thread; begins with a batch.
  void run();
  // In a batch, which is the last.
  void stop();
  // Any thread: a batch begins, after the one that may be under way.
  void wake();
  // Another thread: does a batch here and now, unless one is under way or the loop's own thread wants to begin one.
  // Never waits. False: nothing was done, and the loop has to be woken.
  [[nodiscard]] bool run_batch_elsewhere();

 private:
  // With the turn. False: the next batch is due at once.
  bool run_batch(const poller::events& found);
  bool run_own_batch(const poller::events& found);
  // By the host's thread for a guest, or by a guest's thread for its host. False: another thread has the turn.
  bool look_and_run_batch();
  void run_batch_of(batch_loop& guest);
  // With a turn from try_turn(). A next batch that is due at once is left to the loop's own thread, or to its host.
  void run_batch_and_return_turn(const poller::events& found);
  bool try_turn() { return !is_turn_wanted_.load(std::memory_order_relaxed) && turn_.try_lock(); }
  // False when it is that time already.
  bool sleep_until(time_point when);

  // batch_loop_parking.cpp
  void park_while_it_pays(time_point now);
  // False: the host has taken another guest just now, whose load doesn't show yet.
  bool admit_guest(time_point now, duration apart) noexcept;
  thread_usage usage() const noexcept;
  // False once this loop or its host has stopped.
  bool sleep_parked();
  void stand_in_for_host();
  void end_parking();

  user& user_;
  poller poller_;
  unique_fd wakes_;  // an eventfd
  unique_fd timer_;  // a timerfd
  // The thread that has the turn may touch the user's state, the sockets and the timer.
  std::mutex turn_;
  std::atomic<bool> is_turn_wanted_{false};
  time_point timer_set_for_ = time_point::max();
  std::atomic<bool> is_stopped_{false};

  awake_time awake_;  // of its thread
  std::atomic<std::uint64_t> wakeups_{0};

  // As a host.
  std::vector<batch_loop*> guests_;
  std::atomic<time_point> next_admission_{};
  std::atomic<const batch_loop*> serves_{nullptr};  // the guest in whose batch its thread is
  // As a guest.
  batch_loop* host_ = nullptr;
  poller::source name_at_host_ = 0;
  std::optional<parking> parking_;
  std::atomic<bool> is_parked_{false};

  std::mutex parked_;
  std::condition_variable parking_ends_;
};

}  // namespace jackdaw::net
