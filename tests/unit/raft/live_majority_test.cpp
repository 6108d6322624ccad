// A change of the voters needs a majority of the new set that is alive.
#include <gtest/gtest.h>

#include "cluster.hpp"

namespace jackdaw::raft {
namespace {

using std::chrono::milliseconds;

TEST(membership, no_removal_leaves_voters_that_are_no_majority) {
  cluster c(3);
  const int leader = c.elect();
  c.advance(milliseconds(300));
  const int dead = leader % 3 + 1;
  const int alive = dead % 3 + 1;
  c.crash(dead);
  c.advance(std::chrono::seconds(2));
  for (const int i : {alive, leader}) {
    const auto refused = c.raft(leader).remove_voter(node_name(i), c.now);
    ASSERT_FALSE(refused) << i;
    EXPECT_EQ(refused.error().code, errc::busy);
    EXPECT_NE(refused.error().detail.find("unreachable voters first: " + std::to_string(dead)), std::string::npos);
  }
  ASSERT_TRUE(c.raft(leader).remove_voter(node_name(dead), c.now));
  c.advance(milliseconds(300));
  EXPECT_EQ(c.raft(alive).voters().size(), 2u);
}

TEST(membership, a_voter_that_has_just_been_killed_counts_for_no_majority) {
  cluster c(3);
  const int leader = c.elect();
  c.advance(milliseconds(300));
  const int dead = leader % 3 + 1;
  c.crash(dead);
  c.raft(leader).peer_changed(node_name(dead), false, c.now);
  const auto refused = c.raft(leader).remove_voter(node_name(leader), c.now);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, errc::busy);
  c.start(dead);
  c.advance(milliseconds(300));
  EXPECT_TRUE(c.raft(leader).remove_voter(node_name(leader), c.now)) << "it answers again";
}

}  // namespace
}  // namespace jackdaw::raft
