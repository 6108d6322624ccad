// Waits for sockets, and the plain stream.
#include "poller.hpp"

#include <cerrno>

#include "loop_support.hpp"

namespace jackdaw::net::loop_support {
namespace {

// Whether there was an event.
bool look_once(poller& sockets) {
  poller::events found;
  sockets.look(found, false);
  sockets.tell_watchers(found);
  return found.has_sockets();
}

TEST(plain_stream, tells_bytes_nothing_the_end_and_a_break_apart) {
  poller sockets;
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
  poller sockets;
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

TEST(poller, counts_the_sockets_that_are_open) {
  poller sockets;
  connected first(sockets);
  connected second(sockets);
  EXPECT_EQ(sockets.socket_count(), 2U);
  first.stream.reset();
  EXPECT_EQ(sockets.socket_count(), 1U);
}

TEST(poller, two_waits_of_one_kind_are_one) {
  poller sockets;
  connected c(sockets);
  recording_watcher heard;
  c.stream->wait(readiness::readable, heard);
  c.stream->wait(readiness::readable, heard);
  c.say("x");
  look_once(sockets);
  look_once(sockets);
  EXPECT_EQ(heard.heard, "r");
}

TEST(poller, bytes_that_came_before_the_wait_end_it) {
  poller sockets;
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

TEST(poller, an_end_that_came_with_the_last_bytes_ends_the_next_wait) {
  poller sockets;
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
TEST(poller, what_nobody_waits_for_is_soon_reported_no_more) {
  for (const bool is_broken : {false, true}) {
    poller sockets;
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

TEST(poller, a_wait_for_a_break_is_not_ended_by_bytes) {
  poller sockets;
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

TEST(poller, the_event_of_a_closed_socket_does_not_reach_its_successor) {
  poller sockets;
  recording_watcher heard;
  connected first(sockets);
  first.stream->wait(readiness::broken, heard);
  first.peer.reset();
  poller::events found;
  sockets.look(found, false);
  ASSERT_TRUE(found.has_sockets());
  first.stream.reset();
  connected second(sockets);
  second.stream->wait(readiness::broken, heard);
  sockets.tell_watchers(found);
  EXPECT_EQ(heard.heard, "");
}

TEST(poller, a_watcher_that_closes_the_socket_hears_no_more) {
  poller sockets;
  recording_watcher heard;
  connected c(sockets);
  heard.then = [&] { c.stream.reset(); };
  c.stream->wait(readiness::readable, heard);
  c.stream->wait(readiness::writable, heard);
  c.say("x");
  look_once(sockets);
  EXPECT_EQ(heard.heard, "r");
  EXPECT_FALSE(look_once(sockets));
}

}  // namespace
}  // namespace jackdaw::net::loop_support
