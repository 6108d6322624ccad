// One shard's event loop, worked in batches: all that is ready, then once what follows from it.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>

#include "busy_time.hpp"
#include "jackdaw/base/time.hpp"
#include "socket_set.hpp"

namespace jackdaw::net {

class loop_pool;

//   idle --a socket, the timer or wake()--> queued --> begin_batch; the ready sockets; end_batch --> idle
//                                              ^------- woken meanwhile, or more work is due -----+
// Like the handlers of a strand, the batches of one loop never overlap. The pool chooses the thread for each.
class batch_loop {
 public:
  class user {
   public:
    virtual void begin_batch() = 0;
    // Returns until when the loop may sleep: time_point::min() not at all, time_point::max() as long as nothing
    // happens.
    virtual time_point end_batch() = 0;
    // The clock to which end_batch() refers.
    virtual time_point read_clock() const = 0;

   protected:
    ~user() = default;
  };

  // Before the pool starts, which runs the first batch. Destroy the loop after joining the pool, and before the pool.
  batch_loop(loop_pool& pool, user& of);
  ~batch_loop();

  socket_set& sockets() noexcept { return sockets_; }
  // In a batch, which is the last.
  void stop() noexcept { is_stopped_ = true; }
  // Any thread: a batch begins, after the one that may be running.
  void wake();

  // For the thread that dequeued the loop; new waits use its `context`. Returns the time at which the batch ended.
  time_point run_batch(boost::asio::io_context& context, time_point now);
  // Any thread: the total time spent in batches.
  duration busy_until(time_point now) const noexcept { return busy_.until(now); }

 private:
  struct timer;
  // False when it is that time already.
  bool sleep_until(boost::asio::io_context& context, time_point when);

  loop_pool& pool_;
  user& user_;
  std::size_t index_;
  socket_set sockets_;
  std::unique_ptr<timer> timer_;
  time_point timer_set_for_ = time_point::max();
  std::atomic<bool> has_timer_expired_{false};
  bool is_stopped_ = false;
  busy_time busy_;
  // Zero only while the loop is idle. The thread that raises it from zero queues the loop.
  std::atomic<std::uint64_t> wakes_{1};
};

}  // namespace jackdaw::net
