// What tests of a shard's loop put into it: a user, a watcher, a connected stream.
#pragma once

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <atomic>
#include <functional>
#include <string>

#include "batch_loop.hpp"
#include "byte_stream.hpp"
#include "jackdaw/net/outlets.hpp"
#include "loop_pool.hpp"

namespace jackdaw::net::loop_support {

class counting_user final : public batch_loop::user {
 public:
  void begin_batch() override { ++begun; }
  time_point end_batch() override {
    ++ended;
    return then();
  }
  time_point read_clock() const override { return system_now().steady; }

  std::function<time_point()> then;
  std::atomic<int> begun{0};
  std::atomic<int> ended{0};
};

struct polled_context {
  boost::asio::io_context context;
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work{context.get_executor()};
};

struct polled_sockets : polled_context, socket_set {
  polled_sockets() : socket_set([] {}) { use(context); }
};

// Whether there was an event.
inline bool look_once(polled_sockets& sockets) {
  const bool has_event = sockets.context.poll() != 0;
  sockets.notify_watchers();
  return has_event;
}

// What a stream tells, in order.
class recording_watcher final : public stream_watcher {
 public:
  void on_ready(readiness what) override {
    heard += what == readiness::readable ? 'r' : what == readiness::writable ? 'w' : 'b';
    if (then) then();
  }
  std::string heard;
  std::function<void()> then;
};

class connected {
 public:
  explicit connected(socket_set& sockets) {
    int fds[2];
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, fds), 0);
    int error = 0;
    stream = make_plain_stream(sockets, unique_fd(fds[0]), error);
    EXPECT_EQ(error, 0);
    peer.reset(fds[1]);
  }
  void say(std::string_view what) {
    EXPECT_EQ(::send(peer.get(), what.data(), what.size(), MSG_NOSIGNAL), static_cast<ssize_t>(what.size()));
  }
  // Reads all that has come; how many bytes.
  int drain() {
    int bytes = 0;
    std::byte room[16];
    for (io_result got; (got = stream->read(room)).what == io_result::state::some;)
      bytes += static_cast<int>(got.bytes);
    return bytes;
  }
  std::unique_ptr<byte_stream> stream;
  unique_fd peer;
};

}  // namespace jackdaw::net::loop_support
