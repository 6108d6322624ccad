// Waits for sockets, and the plain stream.
#include "socket_set.hpp"

#include <cerrno>

#include "loop_support.hpp"

namespace jackdaw::net::loop_support {
namespace {

struct polled_context {
  boost::asio::io_context context;
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work{context.get_executor()};
};

struct polled_sockets : polled_context, socket_set {
  polled_sockets() : socket_set([] {}) { use(context); }
};

// Whether there was an event.
bool look_once(polled_sockets& sockets) {
  const bool has_event = sockets.context.poll() != 0;
  sockets.notify_watchers();
  return has_event;
}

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

}  // namespace
}  // namespace jackdaw::net::loop_support
