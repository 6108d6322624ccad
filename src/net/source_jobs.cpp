#include "source_jobs.hpp"

#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

#include "jackdaw/disk/threads.hpp"

namespace jackdaw::net {

void limited_jobs::run(unique_function<void()> work, unique_function<void()> done) {
  if (is_closed_) return;
  queue_.push_back({std::move(work), std::move(done)});
  start_next();
}

void limited_jobs::start_next() {
  if (free_ == 0 || queue_.empty()) return;
  --free_;
  auto next = std::move(queue_.front());
  queue_.pop_front();
  run_(std::move(next.work), [this, done = std::move(next.done)]() mutable {
    ++free_;
    start_next();
    done();
  });
}

void limited_jobs::close() noexcept {
  is_closed_ = true;
  queue_.clear();
}

struct detached_jobs::mailbox {
  std::mutex mutex;
  post_function post;  // null once closed
};

detached_jobs::detached_jobs(post_function post, peer_names::run_function fallback)
    : mailbox_(std::make_shared<mailbox>()), fallback_(std::move(fallback)) {
  mailbox_->post = std::move(post);
}

void detached_jobs::run(unique_function<void()> work, unique_function<void()> done) {
  // Shared, so that it survives a failure to start the thread.
  const auto job =
      std::make_shared<std::pair<unique_function<void()>, unique_function<void()>>>(std::move(work), std::move(done));
  try {
    std::thread([job, to = mailbox_] {
      disk::configure_thread("link-lookup", 0);
      job->first();
      const std::lock_guard lock(to->mutex);
      if (to->post) to->post(std::move(job->second));
    }).detach();
  } catch (const std::system_error&) {
    fallback_(std::move(job->first), std::move(job->second));
  }
}

void detached_jobs::close() noexcept {
  const std::lock_guard lock(mailbox_->mutex);
  mailbox_->post = nullptr;
}

}  // namespace jackdaw::net
