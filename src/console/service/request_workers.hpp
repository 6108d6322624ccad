// The threads that run route handlers. They start on demand, have a low priority and exit when idle.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <list>
#include <mutex>
#include <string>
#include <thread>

#include "jackdaw/base/time.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "shared_limit.hpp"

namespace jackdaw::console {

struct worker_limits {
  // One owner can use half of each. Handlers mostly wait for brokers, so the number of cores is irrelevant.
  std::size_t threads = 32;
  std::size_t queued = 128;
  duration idle_timeout = std::chrono::seconds(15);
};

class request_workers {
 public:
  explicit request_workers(worker_limits limits = {})
      : idle_timeout_(limits.idle_timeout), running_(limits.threads, 1), queued_(limits.queued, 1) {}
  ~request_workers() { stop(); }

  // Any thread. `work` must not throw. False: it was dropped, because of a limit or after stop().
  bool try_run(std::string owner, unique_function<void()> work);
  // Rejects new work. Returns whether the remaining work completed within the timeout.
  bool drain(duration timeout);
  // Runs the remaining work and joins the threads.
  void stop();
  std::size_t thread_count() const;

 private:
  struct job {
    std::string owner;
    unique_function<void()> work;
  };

  bool ensure_thread();
  void promote_waiting();
  void run_thread(std::list<std::thread>::iterator self);

  const duration idle_timeout_;
  mutable std::mutex mutex_;
  std::condition_variable has_work_;
  std::condition_variable has_exited_;
  shared_limit running_;
  shared_limit queued_;
  std::list<job> ready_;    // counted in running_
  std::list<job> waiting_;  // counted in queued_
  std::list<std::thread> threads_;
  std::thread last_exited_;  // joined by the next thread that exits, or by stop()
  std::size_t busy_ = 0;
  bool is_stopping_ = false;
};

}  // namespace jackdaw::console
