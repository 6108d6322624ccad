#include "jackdaw/admin/decommission_plan.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

// Five live brokers, of which 1 to 3 are voters.
class decommission_plan : public testing::Test {
 public:
  using kind = decommission_step::kind;
  using id_list = std::initializer_list<std::int32_t>;

  decommission_plan() {
    for (std::int32_t id = 1; id <= 5; ++id)
      node(id) = {.is_registered = true, .is_live = true, .is_voter = id <= 3, .follows_quorum = true};
  }

  static broker_ids list(id_list numbers) { return broker_ids(numbers.begin(), numbers.end()); }
  observed_node& node(std::int32_t id) { return cluster.nodes[broker_id{id}]; }
  void stop(std::int32_t id) { node(id).is_live = node(id).follows_quorum = node(id).is_cordoned = false; }
  void add(id_list replicas, id_list adding = {}, id_list removing = {}) {
    const partition_id id{static_cast<std::int32_t>(cluster.partitions.size())};
    cluster.partitions.push_back(
        {"orders", id, list(replicas).front(), list(replicas), list(replicas), list(adding), list(removing)});
  }
  decommission_step next(id_list nodes) const { return next_decommission_step(cluster, {list(nodes), drain_only}); }
  void expect_rejection(id_list nodes, std::string_view text) const {
    const auto step = next(nodes);
    EXPECT_EQ(step.is, kind::reject) << text;
    EXPECT_NE(step.reason.find(text), std::string::npos) << step.reason;
  }

  observed_cluster cluster;
  bool drain_only = false;
};

TEST_F(decommission_plan, steps_of_a_voter_follow_from_the_state) {
  add({3, 1, 2});
  EXPECT_EQ(next({3}).is, kind::cordon);
  node(3).is_cordoned = true;
  EXPECT_EQ(next({3}).is, kind::reassign);
  cluster.partitions.clear();
  add({4, 1, 2, 3}, {4}, {3});
  EXPECT_EQ(next({3}).is, kind::await_replicas);
  cluster.partitions.clear();
  EXPECT_EQ(next({3}).is, kind::await_shutdown);
  node(3).is_live = false;
  EXPECT_EQ(next({3}).is, kind::await_shutdown) << "a fenced broker that still runs would register again";
  stop(3);
  EXPECT_EQ(next({3}).is, kind::remove_voter);
  node(3).is_voter = false;
  EXPECT_EQ(next({3}).is, kind::unregister);
  node(3).is_registered = false;
  EXPECT_EQ(next({3}).is, kind::done);
}

TEST_F(decommission_plan, broker_must_confirm_that_it_is_empty) {
  drain_only = node(5).is_cordoned = true;
  node(5).stored_replicas = 1;
  EXPECT_EQ(next({5}).is, kind::await_replicas);
  node(5).stored_replicas = 0;
  EXPECT_EQ(next({5}).is, kind::done);
}

TEST_F(decommission_plan, redirects_only_reassignments_that_end_on_a_leaving_broker) {
  node(4).is_cordoned = true;
  add({1, 2, 5, 3}, {5}, {3});
  add({1, 2, 3, 5}, {3}, {5});
  add({1, 2}, {2}, {1});
  const auto moves = next({5}).moves;
  ASSERT_EQ(moves.size(), 1U);
  EXPECT_EQ(moves[0].id, partition_id{0});
  EXPECT_EQ(moves[0].to, list({1, 2, 3}));
}

TEST_F(decommission_plan, replaces_a_dead_broker_within_its_rack) {
  node(1).rack = node(2).rack = node(3).rack = "a";
  node(4).rack = node(5).rack = "b";
  add({1, 5});
  add({4});
  stop(5);
  ASSERT_EQ(next({5}).is, kind::reassign);
  EXPECT_EQ(next({5}).moves[0].to, list({1, 4}));
}

TEST_F(decommission_plan, reports_a_destination_that_is_down) {
  add({1, 4, 5}, {4}, {5});
  node(5).is_cordoned = true;
  stop(4);
  EXPECT_NE(next({5}).reason.find("start broker 4"), std::string::npos);
}

TEST_F(decommission_plan, limits_concurrent_reassignments) {
  node(5).is_cordoned = true;
  for (std::size_t i = 0; i <= concurrent_decommission_moves; ++i) add({5});
  EXPECT_EQ(next({5}).start_count, concurrent_decommission_moves);
  for (std::size_t i = 0; i < concurrent_decommission_moves / 2; ++i) add({1, 5}, {1}, {5});
  EXPECT_EQ(next({5}).start_count, concurrent_decommission_moves / 2);
  add({1, 5}, {1}, {5});
  EXPECT_EQ(next({5}).is, kind::await_replicas);
}

TEST_F(decommission_plan, rejects_too_few_brokers) {
  add({1, 2, 3, 5});
  expect_rejection({4, 5}, "requires 4 replicas");
  node(4).is_cordoned = true;
  expect_rejection({5}, "down or cordoned: broker 4");
  node(2).min_insync_replicas = 4;
  expect_rejection({5}, "min.insync.replicas is 4");
  node(2).default_replication_factor = 4;
  expect_rejection({5}, "default.replication.factor is 4");
}

TEST_F(decommission_plan, rejects_losing_the_only_replica) {
  add({5});
  stop(5);
  cluster.partitions[0].leader = broker_id{-1};
  expect_rejection({5}, "orders:0");
  EXPECT_EQ(next({4}).is, kind::cordon);
}

TEST_F(decommission_plan, rejects_losing_the_majority) {
  expect_rejection({1, 2, 3}, "no voter would remain");
  expect_rejection({2, 3}, "controller.quorum.auto.join.enable");
  stop(1);
  expect_rejection({3}, "first start or decommission voter 1");
  EXPECT_EQ(next({1}).is, kind::remove_voter);
}

TEST_F(decommission_plan, removes_running_voters_if_their_shutdown_would_lose_the_majority) {
  node(2).is_cordoned = node(3).is_cordoned = true;
  node(2).may_auto_join = node(3).may_auto_join = false;
  drain_only = true;
  expect_rejection({2, 3}, "--drain-only");
  drain_only = false;
  for (const auto id : {2, 3}) {
    EXPECT_EQ(next({2, 3}).is, kind::remove_voter);
    EXPECT_EQ(next({2, 3}).nodes, list({id}));
    node(id).is_voter = false;
  }
  EXPECT_EQ(next({2, 3}).is, kind::await_shutdown);
}

}  // namespace
}  // namespace jackdaw::admin
