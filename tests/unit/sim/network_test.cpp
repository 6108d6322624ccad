// The simulated network and DNS, and the conditions that a seed selects.
#include "sim/network.hpp"

#include <gtest/gtest.h>

#include <set>
#include <vector>

#include "sim/scenario.hpp"

namespace jackdaw::sim {
namespace {

using std::chrono::milliseconds;

struct recording_host final : link_server, link_user {
  bool listens(port) const override { return true; }
  bool is_silent() const override { return false; }
  bool is_controller() const override { return true; }
  void accept(link&) override {}
  void take(const link_ptr&, frame_ptr frame) override { sizes.push_back(frame->size()); }
  void hang_up(link&) override {}
  void on_answer(link&, const frame_ptr&) override {}
  void on_closed(link&, bool) override {}

  std::vector<std::size_t> sizes;
};

TEST(network, frames_in_flight_do_not_overtake_those_held_by_a_cut) {
  timeline time;
  trace events;
  recording_host host;
  network net(time, events, random_source(1));
  net.conditions.machines = {{1, {0}}, {2, {1}}};
  net.conditions.round_trip = milliseconds(300);
  net.add_server(2, host);
  const auto connection = net.connect(1, 2, port::quorum, host);
  net.block(1, 2, true);
  net.send(*connection, std::make_shared<buffer>(1));
  time.at(milliseconds(190), [&] { net.send(*connection, std::make_shared<buffer>(2)); });
  time.at(milliseconds(200), [&] { net.unblock_all(); });
  while (time.step(milliseconds(900))) {
  }
  EXPECT_EQ(host.sizes, (std::vector<std::size_t>{1, 2}));
}

class backoff_network : public ::testing::Test {
 protected:
  backoff_network() {
    net.odds.backoff_permille = 1000;
    net.add_server(2, host);
  }
  void run_until(int ms) {
    time.at(milliseconds(ms), [] {});
    while (time.step(milliseconds(ms))) {
    }
  }
  void send(const link_ptr& connection, std::size_t size) { net.send(*connection, std::make_shared<buffer>(size)); }

  timeline time;
  trace events;
  recording_host host;
  network net{time, events, random_source(1)};
};

TEST_F(backoff_network, delivers_a_request_of_a_closed_connection_some_time_after_the_cut) {
  const auto connection = net.connect(1, 2, port::quorum, host);
  send(connection, 1);
  run_until(100);
  net.block(1, 2, true);
  send(connection, 2);
  run_until(1'000);
  net.close(*connection);
  run_until(2'000);
  net.unblock_all();
  send(net.connect(1, 2, port::quorum, host), 3);
  run_until(5'000);
  EXPECT_EQ(host.sizes, (std::vector<std::size_t>{1, 3, 2}));
  EXPECT_FALSE(connection->is_open);
}

TEST_F(backoff_network, a_firewall_resets_nodes_but_not_clients) {
  const auto of_node = net.connect(1, 2, port::quorum, host);
  net.set_rejecting(2, true);
  send(of_node, 1);
  send(net.connect(first_client, 2, port::clients, host), 2);
  run_until(100);
  EXPECT_FALSE(of_node->is_open);
  EXPECT_EQ(host.sizes, (std::vector<std::size_t>{2}));
}

TEST(name_service, a_cache_returns_the_old_address_until_it_expires) {
  name_service names;
  names.assign(2, 2);
  names.cache_until(1, milliseconds(10));
  names.assign(2, 7);
  EXPECT_EQ(names.resolve(1, 2, milliseconds(9)), 2);
  EXPECT_EQ(names.resolve(3, 2, milliseconds(9)), 7);
  EXPECT_EQ(names.resolve(1, 2, milliseconds(10)), 7);
  EXPECT_FALSE(names.node_at(2));
}

TEST(infrastructure, seeds_reach_the_limits_of_each_range) {
  const auto options = *parse_scenario("s", "s.txt", "infrastructure")->infrastructure;
  std::set<std::pair<duration, duration>> seen;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const auto conditions = draw_infrastructure(options, 3, random_source(seed));
    seen.emplace(conditions.latency(1, 2) + conditions.latency(2, 1), conditions.fsync_time(1));
  }
  EXPECT_TRUE(seen.contains({milliseconds(0), milliseconds(0)}));
  EXPECT_TRUE(seen.contains({milliseconds(300), milliseconds(1000)}));
}

}  // namespace
}  // namespace jackdaw::sim
