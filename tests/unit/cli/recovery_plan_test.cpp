#include "cluster/recovery_plan.hpp"

#include <gtest/gtest.h>

namespace jackdaw::cli {
namespace {

// Nodes 1 to 3 are the voters.
class plan_recovery_test : public ::testing::Test {
 protected:
  node_log& add(int id, std::int64_t term, std::int64_t end) {
    node_log& node = nodes[broker_id{id}];
    node.node_id = broker_id{id};
    node.leader_id = broker_id{};
    node.is_controller = node.is_voter = id <= 3;
    node.has_metadata = true;
    node.log_id = node.original_log_id = {1, 1};
    node.last_term = term;
    node.last_index = end;
    for (const int voter : {1, 2, 3}) node.voters.emplace_back().node_id = broker_id{voter};
    return node;
  }

  node_logs nodes;
};

TEST_F(plan_recovery_test, prefers_a_later_term_to_a_longer_log) {
  add(1, 2, 90);
  add(4, 3, 50);
  const auto plan = plan_recovery(nodes);
  EXPECT_EQ(plan.obstacle, "");
  EXPECT_EQ(plan.source, broker_id{4});
  EXPECT_EQ(plan.unreachable, (std::vector{broker_id{2}, broker_id{3}}));
  EXPECT_TRUE(plan.may_lose_metadata);
}

TEST_F(plan_recovery_test, rejects_an_intact_majority_without_a_leader) {
  add(1, 2, 90);
  add(2, 2, 80);
  EXPECT_TRUE(plan_recovery(nodes).obstacle.starts_with("a majority"));
}

TEST_F(plan_recovery_test, never_chooses_between_two_clusters) {
  add(4, 2, 90);
  auto& other = add(1, 5, 200);
  other.log_id = other.original_log_id = {2, 2};
  EXPECT_NE(plan_recovery(nodes).obstacle, "");
  other.has_metadata = false;
  EXPECT_EQ(plan_recovery(nodes).obstacle, "");
  EXPECT_EQ(plan_recovery(nodes).unused_logs, std::vector{broker_id{1}});
}

TEST_F(plan_recovery_test, prefers_a_full_copy_only_among_equal_logs) {
  add(1, 2, 10);
  add(4, 2, 90).is_partial = true;
  add(5, 2, 90);
  EXPECT_EQ(plan_recovery(nodes).source, broker_id{5});
  add(4, 2, 91);
  const auto plan = plan_recovery(nodes);
  EXPECT_EQ(plan.source, broker_id{4});
  EXPECT_EQ(plan.offsets_source, broker_id{5});
  EXPECT_EQ(plan.offsets_index, 90);
}

TEST_F(plan_recovery_test, takes_no_offsets_from_entries_that_the_source_lacks) {
  add(1, 2, 90).commit_index = 70;
  auto& source = add(4, 3, 95);
  source.is_partial = true;
  EXPECT_EQ(plan_recovery(nodes).offsets_index, 70);
  source.terms = {{2, 1, {}}, {3, 81, {}}};
  EXPECT_EQ(plan_recovery(nodes).offsets_index, 80);
}

TEST_F(plan_recovery_test, a_partial_controller_is_a_voter_only_as_the_source) {
  add(1, 2, 90).is_partial = true;
  add(2, 2, 80).is_partial = true;
  auto plan = plan_recovery(nodes);
  EXPECT_EQ(plan.obstacle, "") << "they are not an intact majority";
  EXPECT_EQ(plan.voters, std::vector{broker_id{1}});
  EXPECT_EQ(plan.partial_controllers, std::vector{broker_id{2}});
  EXPECT_EQ(plan.offsets_source, broker_id{});
  add(4, 2, 90);
  EXPECT_TRUE(plan_recovery(nodes).obstacle.starts_with("every reachable controller"));
}

}  // namespace
}  // namespace jackdaw::cli
