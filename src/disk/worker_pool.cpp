#include "jackdaw/disk/worker_pool.hpp"

#include <system_error>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/disk/threads.hpp"

namespace jackdaw::disk {

worker_pool::worker_pool(options o) : options_(o) {
  JD_ASSERT(o.threads_max > 0 && o.niceness >= 0, o.niceness);
  if (!o.starts_empty) threads_.push_back(start_essential_thread("disk I/O", [this] { loop(); }));
}

worker_pool::~worker_pool() { stop(); }

void worker_pool::run(unique_function<void()> work) {
  JD_ASSERT(work);
  {
    const std::lock_guard held(mutex_);
    JD_ASSERT(!joined_);
    queue_.push_back(std::move(work));
    if (idle_ < queue_.size() && threads_.size() < options_.threads_max) add_thread();
  }
  wake_.notify_one();
}

bool worker_pool::try_run(unique_function<void()>& work) {
  {
    const std::lock_guard held(mutex_);
    JD_ASSERT(work && !joined_);
    if (const auto before = threads_.size(); idle_ <= queue_.size() && before < options_.threads_max) {
      add_thread();
      if (threads_.size() == before) return false;
    }
    queue_.push_back(std::move(work));
  }
  wake_.notify_one();
  return true;
}

void worker_pool::add_thread() {
  const auto now = std::chrono::steady_clock::now();
  if (now < next_attempt_) return;
  try {
    threads_.emplace_back([this] { loop(); });
  } catch (const std::system_error&) {
    next_attempt_ = now + std::chrono::seconds(1);
    if (options_.on_thread_refused != nullptr) options_.on_thread_refused();
  }
}

void worker_pool::stop() {
  std::unique_lock held(mutex_);
  stopping_ = true;
  wake_.notify_all();
  // Work may hand in more work, and that may start a thread.
  while (!threads_.empty()) {
    std::thread last = std::move(threads_.back());
    threads_.pop_back();
    held.unlock();
    last.join();
    held.lock();
  }
  JD_ASSERT(queue_.empty(), queue_.size());
  joined_ = true;
}

void worker_pool::loop() {
  configure_thread("worker", options_.niceness);
  std::unique_lock held(mutex_);
  while (true) {
    if (queue_.empty()) {
      if (stopping_) return;
      ++idle_;
      wake_.wait(held);
      --idle_;
      continue;
    }
    unique_function<void()> work = std::move(queue_.front());
    queue_.pop_front();
    held.unlock();
    work();
    work = nullptr;
    held.lock();
  }
}

}  // namespace jackdaw::disk
