// Threads for what may wait for a disk, so that no shard ever does.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <deque>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/unique_function.hpp"

namespace jackdaw::disk {

class worker_pool {
 public:
  // One thread starts at once, so that work is done whatever the system refuses later; more start as work comes, up to
  // `threads_max`. `niceness` as setpriority(2) has it: 0 to 19, the more the less of a busy processor they get.
  struct options {
    std::size_t threads_max = 1;
    int niceness = 0;
    void (*on_thread_refused)() = nullptr;  // must not hand in work
    bool starts_empty = false;              // not even one thread starts before there is work; use only try_run()
  };
  explicit worker_pool(options o);
  // Runs what was handed in, then stops.
  ~worker_pool();
  worker_pool(const worker_pool&) = delete;
  worker_pool& operator=(const worker_pool&) = delete;

  // From any thread. Work must not throw; it runs even when stop() follows at once.
  void run(unique_function<void()> work);
  // As run(), but leaves `work` with the caller if it would need a new thread and the system refuses that.
  bool try_run(unique_function<void()>& work);
  // Waits until everything handed in (by work, too) has run. Nothing may be handed in from elsewhere after this.
  void stop();

 private:
  void add_thread();
  void loop();

  std::mutex mutex_;
  std::condition_variable wake_;
  std::deque<unique_function<void()>> queue_;
  std::vector<std::thread> threads_;
  options options_;
  std::chrono::steady_clock::time_point next_attempt_;  // at a thread, after a refusal
  std::size_t idle_ = 0;
  bool stopping_ = false;
  bool joined_ = false;
};

// One pool for each class of work, so that no class waits for another's.
class worker_pools {
 public:
  explicit worker_pools(const std::vector<worker_pool::options>& of_classes) {
    for (const auto& o : of_classes) pools_.push_back(std::make_unique<worker_pool>(o));
  }
  worker_pool& of(std::size_t its_class) noexcept {
    JD_ASSERT(its_class < pools_.size(), its_class, pools_.size());
    return *pools_[its_class];
  }
  // Once nobody hands in work any more.
  // The other pools can give work to the pool `last` until they have stopped.
  void stop(std::size_t last = 0) {
    for (const auto& p : pools_) {
      if (p != pools_[last]) p->stop();
    }
    pools_[last]->stop();
  }

 private:
  std::vector<std::unique_ptr<worker_pool>> pools_;
};

}  // namespace jackdaw::disk
