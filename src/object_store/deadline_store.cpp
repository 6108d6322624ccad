#include "deadline_store.hpp"

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>
#include "pacing.hpp"
#include "text.hpp"

namespace jackdaw::store {

class deadline_store::call {
 public:
  result<void> while_awaited(const std::function<result<void>()>& callback) {
    std::unique_lock lock(mutex_);
    if (outcome_) return *outcome_;
    is_in_callback_ = true;
    lock.unlock();
    auto done = callback();
    lock.lock();
    is_in_callback_ = false;
    progress_at_ = clock::now();
    if (outcome_) changed_.notify_one();
    return done;
  }

  // The first outcome wins.
  void finish(result<void> outcome) {
    const std::lock_guard lock(mutex_);
    if (!outcome_) outcome_ = std::move(outcome);
    changed_.notify_one();
  }

  result<void> await(duration timeout, const error& timed_out) {
    std::unique_lock lock(mutex_);
    while (!outcome_ || is_in_callback_) {
      changed_.wait_until(lock, (is_in_callback_ ? clock::now() : progress_at_) + timeout);
      if (!outcome_ && !is_in_callback_ && clock::now() >= progress_at_ + timeout) outcome_ = timed_out;
    }
    return *outcome_;
  }

  std::atomic<bool> has_returned = false;

 private:
  using clock = std::chrono::steady_clock;

  std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<result<void>> outcome_;
  clock::time_point progress_at_ = clock::now();
  bool is_in_callback_ = false;
};

result<void> deadline_store::run(const std::function<result<void>(tier::object_store&, call&)>& work) {
  constexpr std::size_t abandoned_max = 64;
  auto timed_out = fail(errc::timed_out, "Remote storage directory is not responding: " + url());
  const auto current = std::make_shared<call>();
  {
    const auto calls = calls_.lock();
    if (cancellation_.is_cancelled()) return shut_down_error();
    std::erase_if(calls->abandoned, [](const auto& other) { return other.expired(); });
    if (calls->abandoned.size() >= abandoned_max) return timed_out;
    calls->running.insert(current);
  }
  const auto body = [inner = inner_, current, work] {
    auto done = work(*inner, *current);
    current->has_returned = true;
    current->finish(std::move(done));
  };
  std::thread thread;
  try {
    thread = std::thread(body);
  } catch (const std::system_error&) {
    body();  // at the thread limit, a call without a deadline is better than none
  }
  auto outcome = current->await(timeout_, timed_out);
  calls_.lock()->running.erase(current);
  if (!current->has_returned) {
    calls_.lock()->abandoned.push_back(current);
    thread.detach();
  }
  if (thread.joinable()) thread.join();
  return outcome;
}

void deadline_store::shut_down() {
  const auto calls = calls_.lock();
  cancellation_.cancel();
  for (const auto& running : calls->running) running->finish(shut_down_error());
}

result<void> deadline_store::put_paced(const std::string& key, std::uint64_t size_bytes,
                                       const tier::object_source& source, const tier::upload_pacer& pace) {
  const auto throttled = paced(source, pace, cancellation_);
  return run([key, size_bytes, &throttled](tier::object_store& inner, call& current) {
    return inner.put(key, size_bytes, [&](mutable_bytes into, std::uint64_t position) {
      return current.while_awaited([&] { return throttled(into, position); });
    });
  });
}

result<void> deadline_store::get(const std::string& key, std::uint64_t position, std::uint64_t size_bytes,
                                 const tier::object_sink& sink) {
  return run([key, position, size_bytes, &sink](tier::object_store& inner, call& current) {
    return inner.get(key, position, size_bytes,
                     [&](bytes_view part) { return current.while_awaited([&] { return sink(part); }); });
  });
}

result<tier::object_page> deadline_store::list(const std::string& prefix, const std::string& after) {
  const auto page = std::make_shared<result<tier::object_page>>();
  const auto done = run([prefix, after, page](tier::object_store& inner, call&) {
    *page = inner.list(prefix, after);
    return result<void>();
  });
  return done ? std::move(*page) : done.error();
}

result<void> deadline_store::remove(std::span<const std::string> keys) {
  constexpr std::size_t keys_per_timeout = 32;  // deleting a large file is slow
  while (!keys.empty()) {
    const auto batch = keys.first(std::min(keys_per_timeout, keys.size()));
    auto done = run([copy = std::vector(batch.begin(), batch.end())](tier::object_store& inner, call&) {
      return inner.remove(copy);
    });
    if (!done) return done;
    keys = keys.subspan(batch.size());
  }
  return {};
}

}  // namespace jackdaw::store
