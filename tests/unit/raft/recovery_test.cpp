// Recovery from the permanent loss of most voters.
#include "jackdaw/raft/recovery.hpp"

#include <gtest/gtest.h>

#include "unit/raft/cluster.hpp"

namespace jackdaw::raft {
namespace {

// Voters 1 to 3, observers 4 and 5. Nodes 3 and 5 miss the last entry, and then voters 1 and 2 fail.
class lost_quorum : public ::testing::Test {
 protected:
  void SetUp() override {
    c.config.entries_behind_snapshot = 0;
    for (const int id : {3, 4}) c.restart(id);
    ASSERT_EQ(c.elect(), 1);
    ASSERT_TRUE(c.propose(1, "early"));
    run();
    for (const int id : {3, 5}) c.isolate(id);
    ASSERT_TRUE(c.propose(1, "late"));
    run();
    for (const int id : {1, 2}) c.crash(id);
    c.heal();
    run();
  }
  void run() { c.advance(std::chrono::seconds(5)); }
  result<void> recover(int source, std::initializer_list<int> voters) {
    voter_set next;
    next.log = {1, c.random.next()};
    for (const int id : voters) next.voters.push_back({broker_id{id}, c.node(id).directory, "host", 1});
    return c.raft(source).recover(next, raft_term{0}, c.now);
  }
  void recover_without_the_last_entry() {
    c.committed.erase(raft_index{3});
    ASSERT_TRUE(recover(3, {3}));
    run();
    for (int i = 0; i < 5; ++i) ASSERT_TRUE(c.propose(3, "new"));
    run();
  }

  testing::cluster c{3, 1, 2};
};

TEST_F(lost_quorum, observer_hands_its_log_to_the_new_voters) {
  c.take_snapshot(4);
  c.node(2).directory = {};
  c.add(2);
  ASSERT_TRUE(recover(4, {2, 3}));
  run();
  ASSERT_TRUE(c.leader() == 2 || c.leader() == 3);
  ASSERT_TRUE(c.propose(c.leader(), "new"));
  c.start(1);
  run();
  EXPECT_EQ(c.node(3).applied.at(2), "3:late");
  for (const int id : {1, 2, 4, 5}) EXPECT_EQ(c.node(id).applied, c.node(3).applied) << id;
  EXPECT_TRUE(c.raft(3).voters().is_vacant(broker_id{1}));
  EXPECT_FALSE(recover(5, {3})) << "the quorum is alive";
}

TEST_F(lost_quorum, interrupted_recovery_can_be_repeated) {
  c.isolate(4);
  ASSERT_TRUE(recover(4, {3}));
  run();
  c.restart(4);
  c.heal();
  run();
  ASSERT_EQ(c.leader(), 0);
  ASSERT_TRUE(recover(4, {3}));
  run();
  EXPECT_EQ(c.leader(), 3);
  EXPECT_EQ(c.node(5).applied.at(2), "3:late");
}

TEST_F(lost_quorum, restarted_node_with_later_entries_rejects_the_recovered_log) {
  c.crash(4);
  recover_without_the_last_entry();
  c.take_snapshot(3);
  c.start(4);
  run();
  EXPECT_EQ(c.raft(4).leader(), broker_id{});
  EXPECT_EQ(as_text(c.node(4).disk->log().back().bytes()), "late");
  EXPECT_FALSE(c.raft(3).followers().contains(broker_id{4})) << "its broker session must expire";
  EXPECT_EQ(c.node(5).applied, c.node(3).applied);
}

TEST_F(lost_quorum, returning_majority_does_not_disturb_the_new_quorum) {
  recover_without_the_last_entry();
  const auto term = c.raft(3).term();
  c.committed.clear();
  c.isolate(3);
  for (const int id : {1, 2}) c.start(id);
  run();
  c.heal();
  run();
  EXPECT_EQ(c.raft(3).term(), term);
  EXPECT_LT(c.raft(1).term(), term);
  EXPECT_TRUE(c.propose(3, "more"));
}

TEST_F(lost_quorum, returning_voters_that_reach_the_new_leader_elect_no_other) {
  recover_without_the_last_entry();
  for (const int id : {1, 2}) c.start(id);
  run();
  for (const int id : {1, 2}) EXPECT_FALSE(c.raft(id).is_leader());
}

// Voters 1 to 3 and observer 4, which the leader will ask to keep a partial copy.
class partial_source : public ::testing::Test {
 protected:
  void SetUp() override {
    c.config.full_observers = 0;
    for (const int id : {1, 2, 3, 4}) c.restart(id);
    ASSERT_NE(c.elect(), 0);
    ASSERT_TRUE(c.propose(c.leader(), "offsets"));
    run();
    next.log = {1, 1};
    next.voters = {{broker_id{3}, c.node(3).directory, "host", 1}};
  }
  void run() { c.advance(std::chrono::seconds(5)); }
  void omit_records_and_lose_quorum() {
    c.node(4).is_broker = true;
    c.restart(4);
    run();
    for (const int id : {1, 2}) c.crash(id);
    run();
  }

  testing::cluster c{3, 1, 1};
  voter_set next;
};

TEST_F(partial_source, replaces_the_state_of_a_node_with_the_same_last_entry) {
  omit_records_and_lose_quorum();
  ASSERT_EQ(c.raft(3).log().last(), c.raft(4).log().last());
  EXPECT_FALSE(c.raft(4).recover(next, raft_term{0}, c.now));
  EXPECT_FALSE(recovery_snapshot(c.raft(4), c.config, {}, raft_term{0}, {2, 2}));
  const auto snapshot = recovery_snapshot(c.raft(4), c.config, next, raft_term{0}, {2, 2}).value();
  c.node(4).applied.emplace_back("merged");
  c.node(4).disk->save(snapshot, c.node(4).applied);
  c.raft(4).snapshot_installed(snapshot, c.now);
  ASSERT_TRUE(c.raft(4).recover(next, snapshot.position.term, c.now));
  run();
  EXPECT_EQ(c.leader(), 3);
  EXPECT_EQ(c.node(3).applied.at(static_cast<std::size_t>(snapshot.position.index.value()) - 1), "merged");
}

TEST_F(partial_source, stays_full_if_the_flag_is_not_yet_durable) {
  c.full_disks.insert(broker_id{4});
  omit_records_and_lose_quorum();
  c.config.full_observers = 1;  // so that the next leader does not ask again
  c.restart(3);
  ASSERT_TRUE(c.raft(4).recover(next, raft_term{0}, c.now));
  c.full_disks.clear();
  run();
  EXPECT_EQ(c.leader(), 3);
  EXPECT_FALSE(c.raft(4).is_partial());
}

TEST_F(lost_quorum, rejects_invalid_requests) {
  EXPECT_FALSE(recover(4, {}));
  EXPECT_FALSE(recover(4, {3, 3}));
  EXPECT_FALSE(recover(4, {3, 2}));
  auto next = c.raft(4).voters();
  next.log = {1, 1};
  EXPECT_FALSE(c.raft(4).recover(next, raft_term{std::numeric_limits<std::int64_t>::max()}, c.now));
  EXPECT_EQ(c.leader(), 0);
}

}  // namespace
}  // namespace jackdaw::raft
