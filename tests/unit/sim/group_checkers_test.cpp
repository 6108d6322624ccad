// The checkers of groups, with histories that they must accept and others that they must not.
#include <gtest/gtest.h>

#include "checkers_fixture.hpp"

namespace jackdaw::sim {
namespace {

TEST_F(checkers, find_a_failed_commit_that_takes_effect_after_a_later_one) {
  facts.add(commit_sent{1, 0, offset{1}});
  facts.add(commit_failed{1, 0, offset{1}});
  facts.add(commit_fetched{1, 0, offset{1}});
  EXPECT_TRUE(rules.empty());
  facts.add(commit_sent{1, 0, offset{2}});
  facts.add(commit_acknowledged{1, 0, offset{2}});
  facts.add(commit_fetched{1, 0, offset{1}});
  EXPECT_EQ(broken(), only{"committed offsets are kept"});
}

TEST_F(checkers, find_a_committed_offset_that_is_lost_or_invented) {
  for (std::int64_t v = 1; v < 4; ++v) facts.add(commit_sent{1, 0, offset{v}});
  facts.add(commit_acknowledged{1, 0, offset{2}});
  facts.add(commit_fetched{1, 0, offset{3}});
  facts.add(commit_fetched{1, 0, offset{2}});
  EXPECT_TRUE(rules.empty());
  facts.add(commit_fetched{1, 0, offset{1}});
  facts.add(commit_fetched{1, 0, offset{4}});
  EXPECT_EQ(broken(), (only{"committed offsets are kept", "committed offsets are kept"}));
}

TEST_F(checkers, find_a_partition_with_two_owners_in_one_generation) {
  facts.add(share_assigned{1, 3, "a", {0, 1}});
  facts.add(share_assigned{1, 4, "b", {0, 1}});
  facts.add(share_assigned{2, 4, "c", {0, 1}});
  EXPECT_TRUE(rules.empty());
  facts.add(share_assigned{1, 4, "a", {1}});
  EXPECT_EQ(broken(), only{"partitions have one owner"});
}

TEST_F(checkers, find_what_an_old_generation_still_does) {
  const std::chrono::seconds began(5);
  facts.add(member_committed{1, 0, 3, offset{7}, began, true});
  facts.add(generation_begun{1, 4, began, began});
  facts.add(share_assigned{1, 4, "a", {0}, began});
  facts.add(member_committed{1, 0, 3, offset{8}, began, true});
  facts.add(member_offset_fetched{1, 0, 4, offset{8}});
  EXPECT_TRUE(rules.empty()) << "it was on its way";
  facts.add(member_committed{1, 0, 3, offset{9}, began * 2, true});
  EXPECT_EQ(broken(), only{"members of an old generation commit nothing"});
}

TEST_F(checkers, know_that_a_generation_may_be_lost_with_its_coordinator) {
  const std::chrono::seconds began(5);
  facts.add(generation_begun{1, 4, began, began});
  facts.add(member_committed{1, 0, 3, offset{9}, began * 2, true});
  facts.add(share_assigned{1, 4, "a", {0}, began * 4, began * 3});
  EXPECT_TRUE(rules.empty()) << "the next coordinator began generation 4 again";
  facts.add(share_assigned{1, 4, "b", {1}, began * 4, began});
  EXPECT_EQ(broken(), only{"members of an old generation commit nothing"}) << "the first one wasn't lost";
}

TEST_F(checkers, find_an_owner_who_is_taken_back) {
  facts.add(member_committed{1, 0, 3, offset{7}, {}, true});
  facts.add(member_committed{1, 0, 3, offset{8}, {}, false});
  facts.add(member_offset_fetched{1, 0, 4, offset{8}});
  facts.add(member_offset_fetched{1, 0, 4, offset{7}});
  EXPECT_TRUE(rules.empty()) << "nobody knows what became of 8";
  facts.add(member_committed{1, 0, 3, offset{8}, {}, true});
  facts.add(member_offset_fetched{1, 0, 4, offset{7}});
  EXPECT_EQ(broken(), only{"a partition's next owner goes on where the last one was"});
}

TEST_F(checkers, find_a_generation_that_falls) {
  const std::chrono::seconds later(5);
  facts.add(share_assigned{1, 5, "a", {0}, later});
  facts.add(generation_begun{1, 4, later, later});
  facts.add(generation_begun{1, 5, later * 2, later * 2});
  EXPECT_TRUE(rules.empty());
  facts.add(generation_begun{1, 1, later * 2, later * 2});
  EXPECT_EQ(broken(), only{"a group's generation never falls"});
}

}  // namespace
}  // namespace jackdaw::sim
