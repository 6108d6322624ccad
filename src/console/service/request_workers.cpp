#include "request_workers.hpp"

#include <system_error>
#include <utility>

#include "jackdaw/disk/threads.hpp"

namespace jackdaw::console {

bool request_workers::try_run(std::string owner, unique_function<void()> work) {
  const std::lock_guard lock(mutex_);
  if (is_stopping_) return false;
  if (!running_.try_acquire(owner, 1)) {
    if (!queued_.try_acquire(owner, 1)) return false;
    waiting_.push_back({std::move(owner), std::move(work)});
    return true;
  }
  if (!ensure_thread()) {
    running_.release(owner, 1);
    return false;
  }
  ready_.push_back({std::move(owner), std::move(work)});
  return true;
}

// Wakes or starts a thread for one more job. At the system's thread limit, the existing threads do the work.
bool request_workers::ensure_thread() {
  if (threads_.size() > busy_ + ready_.size()) {
    has_work_.notify_one();
    return true;
  }
  const auto slot = threads_.emplace(threads_.end());
  try {
    *slot = std::thread([this, slot] { run_thread(slot); });
  } catch (const std::system_error&) {
    threads_.erase(slot);
  }
  return !threads_.empty();
}

void request_workers::promote_waiting() {
  for (auto next = waiting_.begin(); next != waiting_.end();) {
    const auto candidate = next++;
    if (!running_.try_acquire(candidate->owner, 1)) continue;
    queued_.release(candidate->owner, 1);
    ensure_thread();
    ready_.splice(ready_.end(), waiting_, candidate);
  }
}

void request_workers::run_thread(std::list<std::thread>::iterator self) {
  constexpr int niceness = 10;  // not SCHED_IDLE, which would starve the console on an overloaded broker
  disk::configure_thread("console", niceness);
  std::unique_lock lock(mutex_);
  while (has_work_.wait_for(lock, idle_timeout_, [this] { return is_stopping_ || !ready_.empty(); }) &&
         !ready_.empty()) {
    auto current = std::move(ready_.front());
    ready_.pop_front();
    ++busy_;
    lock.unlock();
    std::exchange(current.work, nullptr)();
    lock.lock();
    --busy_;
    running_.release(current.owner, 1);
    promote_waiting();
  }
  auto previous = std::exchange(last_exited_, std::move(*self));
  threads_.erase(self);
  has_exited_.notify_all();
  lock.unlock();
  if (previous.joinable()) previous.join();
}

bool request_workers::drain(duration timeout) {
  std::unique_lock lock(mutex_);
  is_stopping_ = true;
  has_work_.notify_all();
  return has_exited_.wait_for(lock, timeout, [this] { return threads_.empty(); });
}

void request_workers::stop() {
  drain({});
  std::unique_lock lock(mutex_);
  has_exited_.wait(lock, [this] { return threads_.empty(); });
  if (last_exited_.joinable()) last_exited_.join();
}

std::size_t request_workers::thread_count() const {
  const std::lock_guard lock(mutex_);
  return threads_.size();
}

}  // namespace jackdaw::console
