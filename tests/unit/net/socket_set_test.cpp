// Waits for sockets, and the plain stream.
#include "socket_set.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>

#include <cerrno>
#include <thread>

#include "loop_support.hpp"

namespace jackdaw::net::loop_support {
namespace {

TEST(plain_stream, tells_bytes_nothing_the_end_and_a_break_apart) {
  polled_sockets sockets;
  connected c(sockets);
  std::byte room[16];
  EXPECT_EQ(c.stream->read(room).what, io_result::state::full);
  c.say("hello");
  const auto got = c.stream->read(room);
  EXPECT_EQ(got.what, io_result::state::some);
  EXPECT_EQ(got.bytes, 5u);
  c.peer.reset();
  EXPECT_EQ(c.stream->read(room).what, io_result::state::end);
  const iovec part{room, sizeof room};
  const auto broken = c.stream->write({&part, 1}, false);
  EXPECT_EQ(broken.what, io_result::state::failed);
  EXPECT_EQ(broken.error, EPIPE);
}

TEST(plain_stream, a_full_one_is_writable_once_the_peer_has_read) {
  polled_sockets sockets;
  connected c(sockets);
  recording_watcher heard;
  std::string block(64 * 1024, 'x');
  const iovec part{block.data(), block.size()};
  std::size_t sent = 0;
  for (io_result m; (m = c.stream->write({&part, 1}, false)).what == io_result::state::some;) sent += m.bytes;
  c.stream->wait(readiness::writable, heard);
  look_once(sockets);
  EXPECT_EQ(heard.heard, "");
  while (sent > 0) {
    const auto n = ::recv(c.peer.get(), block.data(), block.size(), 0);
    ASSERT_GT(n, 0);
    sent -= static_cast<std::size_t>(n);
  }
  look_once(sockets);
  EXPECT_EQ(heard.heard, "w");
}

TEST(socket_set, a_socket_moves_with_all_its_waits_at_its_next_wait) {
  polled_context next;
  polled_sockets sockets;
  connected c(sockets);
  recording_watcher heard;
  c.stream->wait(readiness::broken, heard);
  c.stream->wait(readiness::readable, heard);
  sockets.use(next.context);
  c.say("x");
  look_once(sockets);
  EXPECT_EQ(heard.heard, "r");
  c.stream->wait(readiness::readable, heard);
  c.peer.reset();
  look_once(sockets);
  EXPECT_EQ(heard.heard, "r");
  next.context.poll();
  sockets.notify_watchers();
  EXPECT_TRUE(heard.heard == "rrb" || heard.heard == "rbr") << heard.heard;
}

TEST(socket_set, a_completed_write_wait_causes_no_further_events) {
  polled_sockets sockets;
  connected c(sockets);
  recording_watcher heard;
  c.stream->wait(readiness::writable, heard);
  look_once(sockets);
  c.stream->wait(readiness::readable, heard);
  EXPECT_FALSE(look_once(sockets));
  EXPECT_EQ(heard.heard, "w");
}

TEST(socket_set, two_waits_of_one_kind_are_one) {
  polled_sockets sockets;
  connected c(sockets);
  recording_watcher heard;
  c.stream->wait(readiness::readable, heard);
  c.stream->wait(readiness::readable, heard);
  c.say("x");
  look_once(sockets);
  look_once(sockets);
  EXPECT_EQ(heard.heard, "r");
}

TEST(socket_set, bytes_that_came_before_the_wait_end_it) {
  polled_sockets sockets;
  connected c(sockets);
  recording_watcher heard;
  c.say("early");
  c.stream->wait(readiness::readable, heard);
  look_once(sockets);
  EXPECT_EQ(heard.heard, "r");
  look_once(sockets);
  EXPECT_EQ(heard.heard, "r") << "a wait ends once";
  c.stream->wait(readiness::readable, heard);
  look_once(sockets);
  EXPECT_EQ(heard.heard, "rr") << "nobody has read them";
}

TEST(socket_set, an_end_that_came_with_the_last_bytes_ends_the_next_wait) {
  polled_sockets sockets;
  connected c(sockets);
  recording_watcher heard;
  c.stream->wait(readiness::readable, heard);
  c.say("last");
  ::shutdown(c.peer.get(), SHUT_WR);
  look_once(sockets);
  std::byte room[16];
  EXPECT_EQ(c.stream->read(room).bytes, 4u);
  c.stream->wait(readiness::readable, heard);
  look_once(sockets);
  EXPECT_EQ(heard.heard, "rr");
}

// Or the shard would spin for each connection that it has stopped reading.
TEST(socket_set, what_nobody_waits_for_is_soon_reported_no_more) {
  for (const bool is_broken : {false, true}) {
    polled_sockets sockets;
    connected c(sockets);
    recording_watcher heard;
    c.stream->wait(readiness::writable, heard);
    c.say("unread");
    if (is_broken) c.peer.reset();
    for (int i = 0; i < 3; ++i) look_once(sockets);
    EXPECT_FALSE(look_once(sockets)) << is_broken;
    c.stream->wait(readiness::readable, heard);
    look_once(sockets);
    EXPECT_EQ(heard.heard, "wr") << is_broken;
  }
}

TEST(socket_set, a_wait_for_a_break_is_not_ended_by_bytes) {
  polled_sockets sockets;
  connected c(sockets);
  recording_watcher heard;
  c.stream->wait(readiness::broken, heard);
  c.say("unread");
  look_once(sockets);
  EXPECT_FALSE(look_once(sockets));
  EXPECT_EQ(heard.heard, "");
  c.peer.reset();
  look_once(sockets);
  EXPECT_EQ(heard.heard, "b");
}

TEST(socket_set, the_event_of_a_closed_socket_does_not_reach_its_successor) {
  polled_sockets sockets;
  recording_watcher heard;
  connected first(sockets);
  first.stream->wait(readiness::broken, heard);
  first.peer.reset();
  ASSERT_NE(sockets.context.poll(), 0U);
  first.stream.reset();
  connected second(sockets);
  second.stream->wait(readiness::broken, heard);
  sockets.notify_watchers();
  EXPECT_EQ(heard.heard, "");
}

TEST(socket_set, a_watcher_that_closes_the_socket_hears_no_more) {
  polled_sockets sockets;
  recording_watcher heard;
  connected c(sockets);
  heard.then = [&] { c.stream.reset(); };
  c.stream->wait(readiness::readable, heard);
  c.stream->wait(readiness::writable, heard);
  c.say("x");
  look_once(sockets);
  EXPECT_EQ(heard.heard.size(), 1U);
  EXPECT_FALSE(look_once(sockets));
}

// Only TCP reports that a short read drained the socket. The first wait is open, and the stream has been read once.
class tcp_socket_set : public ::testing::Test {
 protected:
  void SetUp() override {
    const unique_fd listener(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    auto* name = reinterpret_cast<sockaddr*>(&address);
    socklen_t size = sizeof address;
    ASSERT_EQ(::bind(listener.get(), name, size), 0);
    ASSERT_EQ(::listen(listener.get(), 1), 0);
    ASSERT_EQ(::getsockname(listener.get(), name, &size), 0);
    c.peer.reset(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const int on = 1;
    ASSERT_EQ(::setsockopt(c.peer.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on), 0);
    ASSERT_EQ(::connect(c.peer.get(), name, size), 0);
    fd = ::accept4(listener.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
    int error = 0;
    c.stream = make_plain_stream(sockets, unique_fd(fd), error);
    ASSERT_EQ(error, 0);
    ASSERT_EQ(c.drain(), 0);
    ASSERT_FALSE(wait_completes());
  }
  // Waits until the kernel has the event, and then lets Asio report it.
  void receive(short event) {
    pollfd check{fd, event, 0};
    ASSERT_EQ(::poll(&check, 1, 20'000), 1);
    look_once(sockets);
  }
  void send_and_receive(std::string_view bytes) {
    c.say(bytes);
    receive(POLLIN);
  }
  std::size_t read_once(std::size_t limit = 16) {
    std::byte bytes[16];
    return c.stream->read({bytes, limit}).bytes;
  }
  bool wait_completes() {
    watcher.heard.clear();
    c.stream->wait(readiness::readable, watcher);
    look_once(sockets);
    return watcher.heard == "r";
  }

  polled_context next;
  polled_sockets sockets;
  recording_watcher watcher;
  connected c{sockets};
  int fd = -1;
};

TEST_F(tcp_socket_set, a_wait_after_a_short_read_completes_only_for_new_bytes) {
  for (int i = 0; i < 3; ++i) {
    send_and_receive("abc");
    EXPECT_EQ(watcher.heard, "r");
    EXPECT_EQ(read_once(), 3U);
    EXPECT_FALSE(wait_completes());
  }
}

TEST_F(tcp_socket_set, unread_bytes_complete_the_next_wait) {
  send_and_receive("abc");
  EXPECT_EQ(read_once(2), 2U);
  EXPECT_TRUE(wait_completes());
  EXPECT_TRUE(wait_completes());
}

TEST_F(tcp_socket_set, bytes_between_the_read_and_the_wait_complete_it) {
  send_and_receive("abc");
  EXPECT_EQ(read_once(), 3U);
  send_and_receive("d");
  EXPECT_EQ(watcher.heard, "r") << "no wait is open";
  EXPECT_FALSE(look_once(sockets));
  EXPECT_TRUE(wait_completes());
}

TEST_F(tcp_socket_set, a_fin_in_the_same_event_as_the_last_bytes_completes_the_next_wait) {
  c.say("last");
  ::shutdown(c.peer.get(), SHUT_WR);
  receive(POLLRDHUP);
  EXPECT_EQ(read_once(), 4U);
  EXPECT_TRUE(wait_completes());
}

TEST_F(tcp_socket_set, a_reset_in_the_same_event_as_the_last_bytes_completes_the_next_wait) {
  c.say("last");
  const linger reset{1, 0};
  ASSERT_EQ(::setsockopt(c.peer.get(), SOL_SOCKET, SO_LINGER, &reset, sizeof reset), 0);
  c.peer.reset();
  receive(POLLHUP);
  read_once();
  EXPECT_TRUE(wait_completes());
}

TEST_F(tcp_socket_set, bytes_that_arrive_before_a_move_complete_the_wait_in_the_new_context) {
  send_and_receive("abc");
  EXPECT_EQ(read_once(), 3U);
  send_and_receive("d");
  sockets.use(next.context);
  EXPECT_FALSE(wait_completes());
  next.context.poll();
  sockets.notify_watchers();
  EXPECT_EQ(watcher.heard, "r");
}

TEST(socket_set, a_socket_can_close_while_another_thread_reports_its_events) {
  polled_sockets sockets;
  recording_watcher watcher;
  std::thread reporter([&] { sockets.context.run(); });
  for (int i = 0; i < 500; ++i) {
    connected c(sockets);
    c.stream->wait(readiness::readable, watcher);
    c.say("x");
  }
  sockets.context.stop();
  reporter.join();
  sockets.notify_watchers();
  EXPECT_EQ(watcher.heard, "");
}

}  // namespace
}  // namespace jackdaw::net::loop_support
