// One epoll set, and the sockets that wait in it.
#pragma once

#include <sys/epoll.h>

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "jackdaw/net/unique_fd.hpp"

namespace jackdaw::net {

enum class readiness : std::uint8_t {
  readable,  // bytes, the end, or an error
  writable,  // there is room again, or an error
  broken,    // an error, or both directions are closed: for who doesn't read now
};

// A connection or listener that waits for its socket, and outlives it. Called in the turn of the socket's loop.
class stream_watcher {
 public:
  // The call may come late: after the socket's bytes were read for another reason.
  virtual void on_ready(readiness what) = 0;

 protected:
  ~stream_watcher() = default;
};

class waited_socket;

// Any thread may look for events and watch descriptors. Sockets, and the events that name them, belong to one thread at
// a time.
class poller {
 public:
  // The owner's name for a descriptor that is no waited_socket.
  using source = std::uint32_t;

  // What one look found.
  class events {
   public:
    bool has_sockets() const noexcept;
    // Calls `visit(source)` for each event that isn't a socket's.
    template <class Visit>
    void for_each_source(Visit visit) const {
      for (const auto& event : all()) {
        if (!is_of_socket(event)) visit(static_cast<source>(event.data.u64));
      }
    }

   private:
    friend class poller;
    std::span<const epoll_event> all() const noexcept { return {found_.data(), count_}; }
    std::array<epoll_event, 128> found_;
    std::size_t count_ = 0;
  };

  // Stops the process if it has no descriptor left: a node makes its pollers before it serves.
  poller();

  int fd() const noexcept { return epoll_.get(); }
  // Reports `name` as epoll(7) has it for the bits of `interest`. False: the system has no room for another watch.
  [[nodiscard]] bool watch(int fd, std::uint32_t interest, source name) noexcept;
  void unwatch(int fd) noexcept;
  // Any thread.
  std::size_t socket_count() const noexcept { return socket_count_.load(std::memory_order_relaxed); }

  // With `may_sleep` it returns once there is an event or a signal.
  void look(events& into, bool may_sleep) noexcept;
  // Ends the waits that these events are about. Sockets that were closed since the look are passed over.
  void tell_watchers(const events& found);

 private:
  friend class waited_socket;
  // A socket's events carry its slot's number, and above that the slot's generation, which is never 0.
  struct slot {
    waited_socket* socket = nullptr;
    std::uint32_t generation = 1;
  };
  static bool is_of_socket(const epoll_event& event) noexcept { return event.data.u64 >> 32 != 0; }
  std::uint64_t add(waited_socket& socket);
  void remove(std::uint64_t key);
  waited_socket* find(std::uint64_t key) const noexcept;
  void tell_watcher(const epoll_event& event);

  unique_fd epoll_;
  std::vector<slot> slots_;
  std::vector<std::uint32_t> free_slots_;
  std::atomic<std::size_t> socket_count_{0};
};

// A socket that doesn't block, and the waits for it. A wait ends once, and at the next look if the socket is ready
// already; closing the socket drops its waits.
//
// The set is level-triggered, and a socket's interest stays when its wait ends. So the usual course, a read and the
// next wait in the same batch, needs no epoll_ctl. Only an event without a watcher takes the interest away.
class waited_socket {
 public:
  explicit waited_socket(poller& set) noexcept : poller_(set) {}
  waited_socket(const waited_socket&) = delete;
  waited_socket& operator=(const waited_socket&) = delete;
  ~waited_socket() { close(); }

  // Returns 0, or the errno for which the socket can't be watched and is closed.
  [[nodiscard]] int adopt(unique_fd socket);
  void close();
  bool is_open() const noexcept { return static_cast<bool>(fd_); }
  int fd() const noexcept { return fd_.get(); }

  // A wait replaces an open one for the same `what`. Has no effect on a closed socket.
  void wait(readiness what, stream_watcher& watcher) { wait_until(what, what, watcher); }
  // Tells the watcher `what` once the socket is `needed`: a TLS stream may have to write before it can read.
  void wait_until(readiness needed, readiness what, stream_watcher& watcher);

 private:
  friend class poller;
  struct open_wait {
    stream_watcher* watcher = nullptr;
    std::uint32_t interest = 0;  // epoll's bit; 0: there is no wait
  };
  std::uint32_t waited_for() const noexcept;
  void set_interest(std::uint32_t interest);

  poller& poller_;
  unique_fd fd_;
  std::uint64_t key_ = 0;
  std::uint32_t interest_ = 0;        // as the kernel has it
  std::array<open_wait, 3> waits_{};  // by readiness
};

}  // namespace jackdaw::net
