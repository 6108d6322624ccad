// Connections between nodes that stop responding: the rule, the link that applies it, and the peer's pongs.
#include "peer_watchdog.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <string>

#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"
#include "peer_ping.hpp"
#include "peer_support.hpp"

namespace jackdaw::net {
namespace {

using namespace testing;
using namespace std::chrono_literals;

class watchdog_rule : public ::testing::Test {
 protected:
  using action = peer_watchdog::action;

  watchdog_rule() { connect(); }
  void connect(duration round_trip = {}) { watchdog.on_connected(now, received = 0, round_trip); }
  action check() {
    now = std::max(now, watchdog.next_check());
    return watchdog.check(now, received, has_calls);
  }
  duration time_until(action wanted) {
    const auto start = now;
    while (check() != wanted) {
    }
    return now - start;
  }
  void call() {
    has_calls = true;
    watchdog.on_request(now, received);
  }

  peer_watchdog watchdog;
  time_point now{1h};
  std::uint64_t received = 0;
  bool has_calls = false;
};

TEST_F(watchdog_rule, replaces_a_connection_three_seconds_after_an_unanswered_request) {
  now += 4s;
  received += 10;  // earlier bytes prove nothing
  EXPECT_TRUE(watchdog.on_request(now, received));
  EXPECT_FALSE(watchdog.on_request(now + 100ms, received));
  EXPECT_EQ(time_until(action::ping), 1s);
  EXPECT_EQ(time_until(action::replace), 2s);
}

TEST_F(watchdog_rule, pings_an_idle_connection) {
  EXPECT_EQ(time_until(action::ping), 5s);
  ++received;
  EXPECT_EQ(time_until(action::ping), 5500ms);
  EXPECT_EQ(time_until(action::replace), 2s);
}

TEST_F(watchdog_rule, sends_no_ping_while_bytes_arrive) {
  call();
  for (int i = 0; i < 100; ++i) {
    received += i % 2;
    ASSERT_EQ(check(), action::none);
  }
}

TEST_F(watchdog_rule, lets_a_call_wait_while_pongs_arrive) {
  call();
  for (int i = 0; i < 100; ++i) {
    const auto next = check();
    ASSERT_NE(next, action::replace);
    if (next == action::ping) ++received;
  }
}

TEST_F(watchdog_rule, allows_for_the_round_trip_time) {
  connect(300ms);
  time_until(action::ping);
  EXPECT_EQ(time_until(action::replace), 2600ms);
}

TEST_F(watchdog_rule, does_not_count_a_pause_of_this_process) {
  time_until(action::ping);
  now += 1min;
  EXPECT_EQ(time_until(action::replace), 2s);
}

TEST_F(watchdog_rule, backs_off_until_pongs_are_prompt_again) {
  for (const auto expected : {2s, 4s, 8s, 16s, 32s, 64s, 64s}) {
    time_until(action::ping);
    EXPECT_EQ(time_until(action::replace), expected);
    connect();
  }
  const auto respond_after = [this](duration delay) {
    time_until(action::ping);
    for (const auto due = now + delay; now < due;) ASSERT_EQ(check(), action::none);
    ++received;
  };
  for (int i = 0; i < 20; ++i) respond_after(10s);
  EXPECT_EQ(watchdog.timeout(), 64s);
  for (int i = 0; i < 20; ++i) respond_after(0s);
  EXPECT_EQ(watchdog.timeout(), 2s);
}

TEST(peer_ping, is_an_api_versions_exchange) {
  protocol::request_header header;
  header.api_version = 0;
  header.correlation_id = correlation_id{ping_correlation_id};
  header.client_id = "node";
  EXPECT_EQ(protocol::encode_request_frame(std::move(header), protocol::api_versions_request()).value(), make_ping());
  EXPECT_EQ(answer_to(ping_correlation_id, std::string(6, '\0')), pong_frame);
}

class silent_peer : public ::testing::Test {
 protected:
  // Advances only when the test says so.
  static now_t test_clock() {
    auto now = system_now();
    now.steady = steady.load();
    return now;
  }
  void advance(duration time) {
    for (shard.settle(); time > 0s; time -= peer_watchdog::check_interval) {
      steady = steady.load() + peer_watchdog::check_interval;
      shard.settle();
    }
  }
  static bool receive_ping(client& from) { return from.receive(ping_frame.size()) == ping_frame; }

  static inline std::atomic<time_point> steady{time_point{1h}};
  other_node node;
  linked_shard shard{{}, test_clock};
};

TEST_F(silent_peer, fails_the_call_and_the_next_one_reconnects) {
  shard.call(shard.at(node.port()), "one");
  auto dead = node.accept();
  ASSERT_TRUE(receive_request(dead));
  advance(3s);
  EXPECT_TRUE(shard.wait_for_outcomes({"one: closed"}));
  shard.call(shard.at(node.port()), "two");
  auto peer = node.accept();
  EXPECT_TRUE(peer.send(answer_to(receive_request(peer).value().correlation_id, "2")));
  EXPECT_TRUE(shard.wait_for_outcomes({"one: closed", "two: 2"}));
}

TEST_F(silent_peer, is_reconnected_on_the_quorum_lane_without_being_reported_down) {
  shard.send(shard.at(node.port()), "heartbeat");
  auto dead = node.accept();
  ASSERT_TRUE(receive_request(dead));
  advance(3s);
  const auto peer = node.accept();
  EXPECT_TRUE(shard.wait_for_peers({"up 2", "up 2"}));
}

TEST_F(silent_peer, loses_an_idle_connection_before_a_request_needs_it) {
  shard.send(shard.at(node.port()), "one", peer_lane::relay);
  auto peer = node.accept();
  ASSERT_TRUE(receive_request(peer));
  advance(1s);
  ASSERT_TRUE(receive_ping(peer));
  ASSERT_TRUE(peer.send(pong_frame));
  advance(13s);
  EXPECT_TRUE(receive_ping(peer));
  EXPECT_TRUE(peer.at_end());
}

TEST_F(silent_peer, fails_the_call_if_the_handshake_gets_no_response) {
  shard.set_cluster_id("cluster");
  shard.call(shard.at(node.port()), "one");
  auto dead = node.accept();
  ASSERT_TRUE(receive_request(dead));
  advance(3s);
  EXPECT_TRUE(shard.wait_for_outcomes({"one: unreachable"}));
}

TEST_F(silent_peer, gets_a_ping_ahead_of_the_first_request) {
  shard.set_cluster_id("cluster");
  shard.call(shard.at(node.port()), "one");
  auto peer = node.accept();
  ASSERT_TRUE(receive_request(peer));
  ASSERT_TRUE(peer.send(answer_to(0, std::string(8, '\0'))));
  EXPECT_TRUE(receive_ping(peer));
  ASSERT_TRUE(peer.send(std::string(pong_frame) + answer_to(receive_request(peer).value().correlation_id, "1")));
  EXPECT_TRUE(shard.wait_for_outcomes({"one: 1"}));
}

class pongs : public silent_peer {
 protected:
  static server_options two_listeners() {
    server_options options;
    options.listeners = {{"CONTROLLER", "127.0.0.1", 0, listener_use::controllers}, {"PLAINTEXT", "127.0.0.1", 0}};
    return options;
  }
  bool has_requests(int count) {
    return handler.saw.wait([count](const auto& s) { return s.requests == count; });
  }
  void respond(const std::string& body) {
    server.run(0, [&] { handler.release(body, reply_of(body)); });
  }
  static bool receive_pong(client& from) { return from.receive(pong_frame.size()) == pong_frame; }

  fake_handler handler{[](const std::string&) { return std::nullopt; }};
  running_server server{{&handler}, two_listeners(), test_clock};
};

TEST_F(pongs, overtake_pending_responses_which_keep_their_order) {
  client peer(server.port());
  ASSERT_TRUE(peer.send(framed("a") + framed("b")));
  for (int i = 0; i < 3; ++i) {
    ASSERT_TRUE(peer.send(ping_frame));
    ASSERT_TRUE(receive_pong(peer));
  }
  respond("b");
  respond("a");
  EXPECT_EQ(peer.receive_frame(), "a");
  EXPECT_EQ(peer.receive_frame(), "b");
}

TEST_F(pongs, acknowledge_a_large_request_that_arrives_slowly) {
  client peer(server.port());
  ASSERT_TRUE(peer.send(ping_frame));
  ASSERT_TRUE(receive_pong(peer));
  const auto large = framed(std::string(1000, 'x'));
  ASSERT_TRUE(peer.send(framed("a") + large.substr(0, 100)));
  ASSERT_TRUE(has_requests(1));
  advance(500ms);
  ASSERT_TRUE(peer.send(large.substr(100, 100)));
  EXPECT_TRUE(receive_pong(peer));
}

// A node of an earlier release closes the connection at an unknown correlation ID.
TEST_F(pongs, are_not_sent_to_a_node_that_has_not_pinged) {
  client peer(server.port());
  ASSERT_TRUE(peer.send(framed("a")));
  ASSERT_TRUE(has_requests(1));
  advance(1s);
  ASSERT_TRUE(peer.send(framed("b")));
  ASSERT_TRUE(has_requests(2));
  respond("a");
  EXPECT_EQ(peer.receive_frame(), "a");
}

TEST_F(pongs, are_not_sent_to_clients) {
  client application(server.port(1));
  ASSERT_TRUE(application.send(ping_frame));
  EXPECT_TRUE(has_requests(1));
}

}  // namespace
}  // namespace jackdaw::net
