#include "loop_thread.hpp"

#include <pthread.h>

#include <boost/asio/post.hpp>
#include <utility>

#include "batch_loop.hpp"
#include "jackdaw/disk/threads.hpp"

namespace jackdaw::net {

namespace {
// While batches follow each other without a pause, sockets and timers are polled at this interval.
constexpr duration busy_poll_interval = std::chrono::microseconds(200);
// A wait that returns sooner found its event ready, so there are probably more for the same batch. After a longer wait
// the event is probably alone, and polling would waste a system call.
constexpr duration shortest_sleep = std::chrono::microseconds(20);
}  // namespace

loop_thread::loop_thread(unique_function<void()> on_batch) : on_batch_(std::move(on_batch)) {}

void loop_thread::start(const std::string& name) {
  thread_ = disk::start_essential_thread("a shard", [this] { run(); });
  ::pthread_setname_np(thread_.native_handle(), name.c_str());
}

void loop_thread::join() {
  if (thread_.joinable()) thread_.join();
}

void loop_thread::enqueue(batch_loop& loop) {
  std::unique_lock lock(mutex_);
  queue_.push_back(&loop);
  const auto waiting = std::exchange(waiting_, {});
  lock.unlock();
  if (waiting == std::thread::id() || waiting == std::this_thread::get_id()) return;
  // Posting takes two fewer system calls, but is safe only from a thread of normal priority.
  if (!disk::has_low_priority() || !interrupter_.interrupt()) boost::asio::post(context_, [] {});
}

bool loop_thread::remove(batch_loop& loop) {
  const std::lock_guard lock(mutex_);
  return std::erase(queue_, &loop) != 0;
}

batch_loop* loop_thread::dequeue() {
  const std::lock_guard lock(mutex_);
  if (queue_.empty()) {
    waiting_ = std::this_thread::get_id();
    return nullptr;
  }
  batch_loop* next = queue_.front();
  queue_.pop_front();
  return next;
}

void loop_thread::run() {
  time_point now = loop_clock();
  time_point next_poll = now;
  for (;;) {
    batch_loop* loop = dequeue();
    if (loop == nullptr) {
      if (context_.run_one() == 0) return;
      const time_point before = std::exchange(now, loop_clock());
      next_poll = now - before < shortest_sleep ? now : now + busy_poll_interval;
      continue;
    }
    if (now >= next_poll) {
      context_.poll();
      next_poll = now + busy_poll_interval;
    }
    batch_start_ = now;
    if (on_batch_) on_batch_();
    now = loop->run_batch(context_, now);
    batch_start_.store(time_point::max(), std::memory_order_release);
  }
}

}  // namespace jackdaw::net
