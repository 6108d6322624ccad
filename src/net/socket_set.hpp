// The sockets of one shard. Asio reports their readiness; the shard itself reads and writes.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/net/unique_fd.hpp"

namespace boost::asio {
class io_context;
}

namespace jackdaw::net {

enum class readiness : std::uint8_t {
  readable,  // bytes, the end, or an error
  writable,  // there is room again, or an error
  broken,    // an error, urgent data, or both directions are closed: for a socket that is not being read
};

// A connection or listener that waits for its socket, and outlives it. Called in a batch of the socket's shard.
class stream_watcher {
 public:
  // `readable` and `writable` may be spurious.
  virtual void on_ready(readiness what) = 0;

 protected:
  ~stream_watcher() = default;
};

class socket_registration;

// Collects completed waits from any thread until the shard's next batch.
class socket_set {
 public:
  // `wake` requests that batch, and must be thread-safe.
  explicit socket_set(unique_function<void()> wake) noexcept : wake_(std::move(wake)) {}

  // Each socket moves to `context` at its next wait, so idle sockets cost nothing. Earlier contexts must keep running.
  void use(boost::asio::io_context& context) noexcept { context_ = &context; }
  // Skips sockets that were closed after their wait completed.
  void notify_watchers();

 private:
  friend class socket_registration;
  struct event {
    std::shared_ptr<socket_registration> socket;
    readiness state;
  };
  void add(event completed);

  unique_function<void()> wake_;
  boost::asio::io_context* context_ = nullptr;
  std::mutex mutex_;
  std::vector<event> completed_;  // guarded by mutex_
  std::vector<event> notifying_;
};

// A non-blocking socket and its waits. A wait completes once, even if the socket was ready before it began. Closing the
// socket drops its waits.
class waited_socket {
 public:
  explicit waited_socket(socket_set& set) noexcept : set_(set) {}
  waited_socket(const waited_socket&) = delete;
  waited_socket& operator=(const waited_socket&) = delete;
  ~waited_socket() { close(); }

  // Returns 0, or the errno for which the socket can't be watched and is closed.
  [[nodiscard]] int adopt(unique_fd socket);
  void close();
  bool is_open() const noexcept { return static_cast<bool>(fd_); }
  int fd() const noexcept { return fd_.get(); }

  // Call after a read. True: the kernel reported that neither bytes nor the end of the stream remain. The next wait
  // for `readable` then needs no system call.
  void set_drained(bool is_drained) noexcept;
  // A wait replaces an open one for the same `what`. Has no effect on a closed socket.
  void wait(readiness what, stream_watcher& watcher) { wait_until(what, what, watcher); }
  // Reports `what` once the socket is `needed`: a TLS stream may have to write before it can read.
  void wait_until(readiness needed, readiness what, stream_watcher& watcher);

 private:
  socket_set& set_;
  unique_fd fd_;
  std::shared_ptr<socket_registration> registration_;
};

}  // namespace jackdaw::net
