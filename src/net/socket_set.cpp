#include "socket_set.hpp"

#include <poll.h>

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/basic_stream_descriptor.hpp>
#include <optional>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::net {

// A socket's membership in an io_context. Completion handlers keep it alive, but only the shard accesses it.
class socket_registration : public std::enable_shared_from_this<socket_registration> {
 public:
  socket_registration(socket_set& set, int fd) noexcept : set_(set), fd_(fd) {}

  // Registers with the set's current context. Returns 0, or an errno.
  int attach() {
    release();
    boost::system::error_code failure;
    descriptor_.emplace(*set_.context_).assign(fd_, failure);
    context_ = failure ? nullptr : set_.context_;
    return failure.value();
  }

  void close() {
    release();
    waits_ = {};
  }

  void wait(readiness needed, readiness what, stream_watcher& watcher) {
    waits_[index(what)] = {&watcher, needed};
    // Asio never withdraws its interest in writability, so each later wait would wake the thread for nothing.
    const bool has_stale_interest = has_write_interest_ && !is_needed(readiness::writable);
    // If this fails, the waits complete immediately and the next one retries.
    if (context_ != set_.context_ || has_stale_interest) attach();
    for (const auto& open : waits_) {
      if (open.watcher != nullptr) start(open.needed);
    }
  }

  // Each watcher may close the socket, or begin other waits.
  void notify(readiness state) {
    is_started_[index(state)] = false;
    if (state == readiness::broken && is_needed(state) && !is_broken()) return start(state);
    for (const auto what : {readiness::readable, readiness::writable, readiness::broken}) {
      auto& open = waits_[index(what)];
      if (open.needs(state)) std::exchange(open.watcher, nullptr)->on_ready(what);
    }
  }

 private:
  using descriptor = boost::asio::posix::basic_stream_descriptor<boost::asio::io_context::executor_type>;
  struct open_wait {
    stream_watcher* watcher = nullptr;
    readiness needed = readiness::readable;
    bool needs(readiness state) const noexcept { return watcher != nullptr && needed == state; }
  };

  static std::size_t index(readiness state) noexcept { return static_cast<std::size_t>(state); }
  bool is_needed(readiness state) const noexcept {
    return std::ranges::any_of(waits_, [state](const open_wait& open) { return open.needs(state); });
  }

  // Asio can deliver the last event of a closed socket to the next one that registers.
  bool is_broken() const noexcept {
    pollfd check{fd_, POLLPRI, 0};
    return ::poll(&check, 1, 0) > 0;
  }

  void start(readiness state) {
    static constexpr std::array types{descriptor::wait_read, descriptor::wait_write, descriptor::wait_error};
    if (!descriptor_ || std::exchange(is_started_[index(state)], true)) return;
    if (state == readiness::writable) has_write_interest_ = true;
    descriptor_->async_wait(types[index(state)], [&set = set_, self = shared_from_this(), state](auto failure) mutable {
      if (failure != boost::asio::error::operation_aborted) set.add({std::move(self), state});
    });
  }

  // Cancels Asio's waits and leaves the file descriptor open.
  void release() {
    if (descriptor_) descriptor_->release();
    descriptor_.reset();
    is_started_ = {};
    has_write_interest_ = false;
  }

  socket_set& set_;
  int fd_;
  boost::asio::io_context* context_ = nullptr;
  std::optional<descriptor> descriptor_;
  std::array<open_wait, 3> waits_{};  // by the readiness to report
  std::array<bool, 3> is_started_{};  // by the readiness that Asio waits for
  bool has_write_interest_ = false;
};

void socket_set::add(event completed) {
  {
    const std::lock_guard lock(mutex_);
    completed_.push_back(std::move(completed));
  }
  wake_();
}

void socket_set::notify_watchers() {
  {
    const std::lock_guard lock(mutex_);
    notifying_.swap(completed_);
  }
  for (const auto& [socket, state] : notifying_) socket->notify(state);
  notifying_.clear();
}

int waited_socket::adopt(unique_fd socket) {
  JD_ASSERT(!is_open());
  registration_ = std::make_shared<socket_registration>(set_, socket.get());
  fd_ = std::move(socket);
  const int error = registration_->attach();
  if (error != 0) close();
  return error;
}

void waited_socket::close() {
  if (!is_open()) return;
  std::exchange(registration_, nullptr)->close();
  fd_.reset();
}

void waited_socket::wait_until(readiness needed, readiness what, stream_watcher& watcher) {
  if (is_open()) registration_->wait(needed, what, watcher);
}

}  // namespace jackdaw::net
