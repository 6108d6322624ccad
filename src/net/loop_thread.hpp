// A thread that runs an io_context, and the batches of the loops that are queued for it.
#pragma once

#include <atomic>
#include <boost/asio/basic_waitable_timer.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <deque>
#include <mutex>
#include <string>
#include <thread>

#include "jackdaw/base/time.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "loop_interrupter.hpp"

namespace jackdaw::net {

class batch_loop;

using loop_timer =
    boost::asio::basic_waitable_timer<std::chrono::steady_clock, boost::asio::wait_traits<std::chrono::steady_clock>,
                                      boost::asio::io_context::executor_type>;

// Real time, even if a test gives the shards another clock.
inline time_point loop_clock() noexcept { return time_point(std::chrono::steady_clock::now().time_since_epoch()); }

// Batches are queued here instead of posted, for two reasons. Asio would poll the sockets between any two shards that
// a request visits, and posted handlers could not be taken from a stalled thread. All functions are thread-safe.
class loop_thread {
 public:
  // Calls `on_batch`, if set, before each batch.
  explicit loop_thread(unique_function<void()> on_batch = nullptr);

  boost::asio::io_context& context() noexcept { return context_; }
  void start(const std::string& name);
  void stop() { context_.stop(); }
  void join();

  void enqueue(batch_loop& loop);
  // False if the loop was not queued.
  bool remove(batch_loop& loop);
  // time_point::max() between batches.
  time_point batch_start() const noexcept { return batch_start_; }

 private:
  void run();
  // Null: the queue is empty, and the next enqueue() interrupts the thread's wait.
  batch_loop* dequeue();

  boost::asio::io_context context_;
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_{context_.get_executor()};
  // Also makes Asio open its own file descriptors now. Later, the process may have none left.
  loop_interrupter interrupter_{context_};
  unique_function<void()> on_batch_;
  std::atomic<time_point> batch_start_{time_point::max()};
  std::mutex mutex_;
  std::deque<batch_loop*> queue_;  // guarded by mutex_
  std::thread::id waiting_;        // guarded by mutex_; set while the thread waits for events
  std::thread thread_;
};

}  // namespace jackdaw::net
