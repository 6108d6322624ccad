// A leader confirms its leadership with a round of heartbeats.
#include <gtest/gtest.h>

#include "cluster.hpp"

namespace jackdaw::raft {
namespace {

TEST(leadership_check, needs_one_round_trip_and_no_write) {
  testing::cluster c(3);
  const int leader = c.elect();
  c.advance(std::chrono::milliseconds(300));
  const auto last = c.raft(leader).last_index();
  const auto mark = c.raft(leader).mark_time(c.now);
  EXPECT_FALSE(has_led_since(c.raft(leader), mark));
  c.raft(leader).request_echoes();
  c.settle();
  EXPECT_TRUE(has_led_since(c.raft(leader), mark));
  EXPECT_EQ(c.raft(leader).last_index(), last);
}

TEST(leadership_check, ignores_responses_to_earlier_heartbeats) {
  testing::cluster c(3);
  const int leader = c.elect();
  c.advance(std::chrono::milliseconds(300));
  c.raft(leader).request_echoes();
  c.pump(testing::node_name(leader));
  const auto mark = c.raft(leader).mark_time(c.now);
  c.settle();
  EXPECT_FALSE(has_led_since(c.raft(leader), mark));
}

TEST(leadership_check, fails_without_a_majority) {
  testing::cluster c(3, 1, 2);
  const int leader = c.elect();
  c.advance(std::chrono::milliseconds(300));
  for (const int voter : {1, 2, 3}) {
    if (voter != leader) c.isolate(voter);
  }
  const auto mark = c.raft(leader).mark_time(c.now);
  c.raft(leader).request_echoes();
  c.advance(std::chrono::milliseconds(300));
  ASSERT_TRUE(c.raft(leader).is_leader());
  EXPECT_FALSE(has_led_since(c.raft(leader), mark));
}

}  // namespace
}  // namespace jackdaw::raft
