// Who is dead, as far as connections can tell: what shard 0 hears of nodes that it talks to on the quorum's lane.
#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <string>
#include <vector>

#include "connect_failures.hpp"
#include "peer_support.hpp"

namespace jackdaw::net {
namespace {

using namespace testing;

std::atomic<std::int64_t> jumped_ms{0};
now_t jumping_now() {
  now_t now = system_now();
  now.steady += std::chrono::milliseconds(jumped_ms.load());
  return now;
}

// Nobody answers there: its queue of connections is full, so the kernel drops more.
class full_queue {
 public:
  explicit full_queue(std::uint16_t port) {
    sockaddr_in to{};
    to.sin_family = AF_INET;
    to.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    to.sin_port = htons(port);
    for (auto& fd : sockets_) {
      fd = unique_fd(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
      ::connect(fd.get(), reinterpret_cast<const sockaddr*>(&to), sizeof to);
    }
  }

 private:
  std::array<unique_fd, 4> sockets_;
};

TEST(peer_presence, a_node_that_is_killed_is_down_at_once_and_up_when_it_is_back) {
  other_node node;
  linked_shard shard;
  shard.send(shard.at(node.port()), "hello");
  auto peer = node.accept();
  EXPECT_EQ(receive_request(peer)->body, "hello");
  EXPECT_TRUE(shard.wait_for_peers({"up 2"}));
  node.stop_listening();
  peer.reset();
  EXPECT_TRUE(shard.wait_for_peers({"up 2", "down 2"}));
  // The link tries again by itself, and more than once; nobody hears more of it.
  node.listen_again();
  auto again = node.accept();
  EXPECT_TRUE(shard.wait_for_peers({"up 2", "down 2", "up 2"}));
  shard.send(shard.at(node.port()), "hello again");
  EXPECT_EQ(receive_request(again)->body, "hello again");
  node.stop_listening();
  again.close();
  EXPECT_TRUE(shard.wait_for_peers({"up 2", "down 2", "up 2", "down 2"}));
}

TEST(peer_presence, a_node_that_only_closed_the_connection_is_not_down) {
  other_node node;
  linked_shard shard;
  shard.send(shard.at(node.port()), "hello");
  auto peer = node.accept();
  EXPECT_TRUE(receive_request(peer));
  peer.close();
  auto next = node.accept();
  EXPECT_TRUE(shard.wait_for_peers({"up 2", "up 2"}));
  shard.send(shard.at(node.port()), "still there");
  EXPECT_EQ(receive_request(next)->body, "still there");
}

// It may be of another cluster, and say so each time in this way.
TEST(peer_presence, a_node_that_closes_every_connection_is_not_asked_without_a_pause) {
  other_node node;
  linked_shard shard;
  shard.send(shard.at(node.port()), "hello");
  const auto began = std::chrono::steady_clock::now();
  for (int i = 0; i < 5; ++i) node.accept().close();
  EXPECT_GE(std::chrono::steady_clock::now() - began, std::chrono::milliseconds(20 + 40 + 80));
  for (const auto& p : shard.peers()) EXPECT_EQ(p, "up 2");
}

TEST(peer_presence, a_node_that_never_was_there_is_down_once) {
  other_node node;
  node.stop_listening();
  linked_shard shard;
  shard.send(shard.at(node.port()), "hello");
  EXPECT_TRUE(shard.wait_for_peers({"down 2"}));
  node.listen_again();
  auto peer = node.accept();
  EXPECT_TRUE(shard.wait_for_peers({"down 2", "up 2"}));
}

TEST(peer_presence, a_node_that_does_not_answer_a_new_connection_is_silent_after_a_moment) {
  other_node node(0, 0);
  linked_shard shard;
  shard.send(shard.at(node.port()), "hello");
  auto peer = node.accept();
  EXPECT_TRUE(shard.wait_for_peers({"up 2"}));
  full_queue full(node.port());
  const auto began = std::chrono::steady_clock::now();
  peer.close();
  EXPECT_TRUE(shard.wait_for_peers({"up 2", "silent 2"}));
  EXPECT_GE(std::chrono::steady_clock::now() - began, std::chrono::milliseconds(200));
}

TEST(peer_presence, a_pause_of_this_process_does_not_make_others_dead) {
  other_node node(0, 0);
  linked_shard shard({}, jumping_now);
  shard.send(shard.at(node.port()), "hello");
  auto peer = node.accept();
  EXPECT_TRUE(shard.wait_for_peers({"up 2"}));
  full_queue full(node.port());
  peer.close();
  shard.settle();
  jumped_ms += 10'000;
  shard.settle();
  EXPECT_EQ(shard.peers(), std::vector<std::string>{"up 2"});
  // From then on it has as much time as before.
  EXPECT_TRUE(shard.wait_for_peers({"up 2", "silent 2"}));
}

TEST(connect_failures, ignores_an_unusable_address_unless_it_has_worked) {
  connect_failures failures;
  EXPECT_FALSE(failures.add(EADDRNOTAVAIL, "no IPv6", false));
  EXPECT_FALSE(failures.has_evidence());
  EXPECT_TRUE(failures.add(ECONNREFUSED, "refused", false));
  EXPECT_FALSE(failures.add(EAFNOSUPPORT, "no IPv6", false));
  EXPECT_TRUE(failures.is_refused());
  EXPECT_TRUE(failures.add(EADDRNOTAVAIL, "no free port", true));
  EXPECT_FALSE(failures.is_refused());
}

TEST(connect_failures, a_refusal_at_another_address_does_not_override_a_timeout) {
  connect_failures failures;
  failures.add(ETIMEDOUT, "timed out", true);
  failures.add(ECONNREFUSED, "refused", false);
  EXPECT_FALSE(failures.is_refused());
  EXPECT_EQ(failures.why(), "timed out");
}

// What a knock there finds out.
broker::host_state probe(linked_shard& shard, std::uint16_t port) {
  std::promise<broker::host_state> answer;
  shard.server().run(0, [&] {
    shard.env().probe_host(shard.at(port), std::chrono::milliseconds(200),
                           [&](broker::host_state state) { answer.set_value(state); });
  });
  return answer.get_future().get();
}

TEST(peer_presence, whoever_accepts_or_refuses_a_connection_is_there) {
  other_node node;
  linked_shard shard;
  EXPECT_EQ(probe(shard, node.port()), broker::host_state::accepts) << "its process does nothing";
  node.stop_listening();
  EXPECT_EQ(probe(shard, node.port()), broker::host_state::refuses);
}

TEST(peer_presence, a_host_that_answers_nothing_is_not_there) {
  other_node node(0, 0);
  full_queue full(node.port());
  linked_shard shard;
  EXPECT_EQ(probe(shard, node.port()), broker::host_state::unreachable);
}

TEST(peer_presence, a_silent_connection_is_not_a_dead_node) {
  other_node node;
  linked_shard shard({}, jumping_now);
  shard.send(shard.at(node.port()), "hello");
  auto peer = node.accept();
  EXPECT_TRUE(shard.wait_for_peers({"up 2"}));
  jumped_ms += 3'600'000;
  shard.settle();
  EXPECT_EQ(shard.peers(), std::vector<std::string>{"up 2"});
}

TEST(peer_presence, a_connection_that_this_node_ended_says_nothing) {
  other_node before;
  other_node after;
  linked_shard shard;
  shard.send(shard.at(before.port()), "one");
  auto old_peer = before.accept();
  EXPECT_EQ(receive_request(old_peer)->body, "one");
  EXPECT_TRUE(shard.wait_for_peers({"up 2"}));
  before.stop_listening();
  shard.send(shard.at(after.port()), "two");
  auto peer = after.accept();
  EXPECT_EQ(receive_request(peer)->body, "two");
  EXPECT_TRUE(old_peer.at_end());
  EXPECT_TRUE(shard.wait_for_peers({"up 2", "up 2"}));
}

}  // namespace
}  // namespace jackdaw::net
