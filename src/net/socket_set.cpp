#include "socket_set.hpp"

#include <poll.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <optional>

#include "edge_monitor.hpp"
#include "jackdaw/base/assert.hpp"

namespace jackdaw::net {

// A socket's membership in an io_context. Queued events keep it alive. Only on_edge() runs outside the shard.
class socket_registration final : public std::enable_shared_from_this<socket_registration>, edge_monitor::listener {
 public:
  socket_registration(socket_set& set, int fd) noexcept : set_(set), fd_(fd) {}

  // Registers with the set's current context. Returns 0, or an errno.
  int attach() {
    release();
    const int error = monitor_.emplace(*set_.context_, fd_, static_cast<edge_monitor::listener&>(*this)).error();
    if (error != 0) monitor_.reset();
    context_ = error != 0 ? nullptr : set_.context_;
    return error;
  }

  void set_drained(bool is_drained) noexcept { is_drained_ = is_drained; }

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
    // This discards the edges so far, so only a later read can prove that the socket is drained.
    edges_[index(state)] = edge::none;
    if (state == readiness::readable) is_drained_ = false;
    // Asio can deliver the last event of a closed socket to the next one that registers.
    if (state == readiness::broken && is_needed(state) && poll_for(state) <= 0) return start(state);
    for (const auto what : {readiness::readable, readiness::writable, readiness::broken}) {
      auto& open = waits_[index(what)];
      if (open.needs(state)) std::exchange(open.watcher, nullptr)->on_ready(what);
    }
  }

 private:
  enum class edge : std::uint8_t { none, awaited, seen };
  struct open_wait {
    stream_watcher* watcher = nullptr;
    readiness needed = readiness::readable;
    bool needs(readiness state) const noexcept { return watcher != nullptr && needed == state; }
  };

  static std::size_t index(readiness state) noexcept { return static_cast<std::size_t>(state); }
  bool is_needed(readiness state) const noexcept {
    return std::ranges::any_of(waits_, [state](const open_wait& open) { return open.needs(state); });
  }

  int poll_for(readiness state) const noexcept {
    static constexpr std::array<short, 3> events{POLLIN, POLLOUT, POLLPRI};
    pollfd check{fd_, events[index(state)], 0};
    return ::poll(&check, 1, 0);
  }

  // An edge that no wait needs is only recorded, so a paused connection causes no batches.
  void on_edge(readiness state) override {
    if (state == readiness::broken) may_have_error_ = true;
    complete(state);
  }

  void complete(readiness state) {
    if (edges_[index(state)].exchange(edge::seen) == edge::awaited) set_.add({shared_from_this(), state});
  }

  void start(readiness state) {
    if (std::exchange(is_started_[index(state)], true)) return;
    if (state == readiness::writable) has_write_interest_ = true;
    // From here on, every edge completes the wait. The rest of this function handles earlier readiness.
    const bool has_seen_edge = edges_[index(state)].exchange(edge::awaited) == edge::seen;
    // A read that returns the last bytes before a reset does not report the reset.
    const bool was_drained = state == readiness::readable && std::exchange(is_drained_, false) && !may_have_error_;
    if (monitor_ && monitor_->enable(state)) return;
    if (!monitor_ || (was_drained ? has_seen_edge : poll_for(state) != 0))
      boost::asio::post(*set_.context_, [self = shared_from_this(), state] { self->complete(state); });
  }

  // Leaves the file descriptor open.
  void release() {
    monitor_.reset();
    for (auto& one : edges_) one = edge::none;
    is_started_ = {};
    has_write_interest_ = false;
  }

  socket_set& set_;
  int fd_;
  boost::asio::io_context* context_ = nullptr;
  std::array<std::atomic<edge>, 3> edges_{};  // by readiness, since its last notification
  std::atomic<bool> may_have_error_{false};
  std::optional<edge_monitor> monitor_;
  std::array<open_wait, 3> waits_{};  // by the readiness to report
  std::array<bool, 3> is_started_{};  // by the readiness that Asio waits for
  bool has_write_interest_ = false;
  bool is_drained_ = false;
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

void waited_socket::set_drained(bool is_drained) noexcept {
  if (is_open()) registration_->set_drained(is_drained);
}

void waited_socket::wait_until(readiness needed, readiness what, stream_watcher& watcher) {
  if (is_open()) registration_->wait(needed, what, watcher);
}

}  // namespace jackdaw::net
