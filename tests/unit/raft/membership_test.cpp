// Observers and changes of the voters; the numbers are chapters of Ongaro's dissertation.
#include <gtest/gtest.h>

#include "unit/raft/cluster.hpp"

namespace jackdaw::raft {
namespace {

using std::chrono::milliseconds;
using testing::cluster;
using testing::node_name;

voter as_voter(int i) { return {node_name(i), {}, "host", 1}; }

std::vector<int> ids(const voter_set& set) {
  std::vector<int> out;
  for (const voter& v : set.voters) out.push_back(v.id.value());
  return out;
}

TEST(membership, observers_follow_the_log_and_dont_vote) {
  cluster c(1, 1, 2);
  c.advance(milliseconds(500));
  EXPECT_EQ(c.raft(2).role(), node_role::observer);
  ASSERT_TRUE(c.propose(1, "a"));
  c.settle();
  EXPECT_EQ(c.node(2).applied, c.node(1).applied);
  EXPECT_EQ(c.node(3).applied, c.node(1).applied);
  EXPECT_EQ(c.raft(2).leader(), node_name(1));
  c.crash(1);
  c.advance(std::chrono::seconds(20));
  EXPECT_EQ(c.leader(), 0);
  c.start(1);
  c.settle();
  ASSERT_TRUE(c.propose(1, "b"));
  c.advance(std::chrono::seconds(3));
  EXPECT_EQ(c.node(2).applied, c.node(1).applied);
}

TEST(membership, an_observer_finds_the_leader_by_asking_any_voter) {
  cluster c(3, 1, 1);
  const int leader = c.elect();
  c.advance(milliseconds(500));
  EXPECT_EQ(c.raft(4).leader(), node_name(leader));
  EXPECT_EQ(c.node(4).applied, c.node(leader).applied);
  c.crash(leader);
  const int next = c.elect();
  c.advance(std::chrono::seconds(3));
  EXPECT_EQ(c.raft(4).leader(), node_name(next));
}

TEST(membership, an_observer_may_come_back_with_an_empty_disk) {
  cluster c(1, 1, 1);
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(c.propose(1, "x"));
  c.advance(milliseconds(500));
  ASSERT_EQ(c.node(2).applied.size(), 11u);
  c.crash(2);
  c.nodes.erase(node_name(2));
  c.add(2);
  c.settle();
  c.wire.clear();
  c.advance(std::chrono::seconds(3));
  EXPECT_EQ(c.node(2).applied, c.node(1).applied);
}

TEST(membership, a_voter_may_come_back_with_an_empty_disk_under_the_same_leader) {
  cluster c(3);
  const int leader = c.elect();
  const int other = leader % 3 + 1;
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(c.propose(leader, "x"));
  c.advance(milliseconds(500));
  c.crash(other);
  c.nodes.erase(node_name(other));
  c.add(other);
  c.advance(std::chrono::seconds(3));
  EXPECT_EQ(c.leader(), leader);
  EXPECT_EQ(c.node(other).applied, c.node(leader).applied);
}

TEST(membership, a_node_that_lost_its_disk_and_began_alone_ends_instead_of_mixing_two_logs) {
  testing::test_disk disk(snapshot_info{{}, {{{node_name(1), {1, 2}, "host", 1}}}});
  raft_config config;
  config.self = node_name(1);
  config.directory = {1, 2};
  raft_node alone(config, disk.restore(), disk, random_source(1), {});
  ASSERT_TRUE(alone.is_leader());
  while (alone.has_ready()) alone.persisted(alone.take().persist_id, {});
  ASSERT_EQ(alone.commit_index(), raft_index{1});
  // The others know it by the disk that it had. Indexes and terms of both logs may be the same.
  const message theirs{node_name(2), node_name(1), alone.term() + 1, append_request{{}, raft_index{1}, {}, {8, 9}}};
  alone.step(theirs, {});
  ASSERT_TRUE(alone.has_ready());
  const auto failure = alone.take().failure;
  ASSERT_TRUE(failure);
  EXPECT_EQ(failure->code, errc::corrupt);
}

// Their settings name each other and one node of a cluster that has a log: more than half of these four are new.
TEST(membership, new_voters_follow_the_log_of_a_cluster_instead_of_beginning_one) {
  cluster c(3);
  const int leader = c.elect();
  ASSERT_TRUE(c.propose(leader, "x"));
  c.settle();
  voter_set theirs;
  for (const int i : {leader % 3 + 1, 5, 6, 7}) theirs.voters.push_back(as_voter(i));
  for (const int i : {5, 6, 7}) {
    c.nodes[node_name(i)].disk = std::make_unique<testing::test_disk>(snapshot_info{{}, theirs});
    c.start(i);
  }
  c.advance(std::chrono::seconds(5));
  EXPECT_EQ(c.leader(), leader);
  for (const int i : {5, 6, 7}) {
    EXPECT_EQ(c.raft(i).role(), node_role::observer);
    EXPECT_EQ(c.node(i).applied, c.node(leader).applied);
  }
}

TEST(membership, an_observer_learns_the_first_voters_from_the_log_853) {
  cluster c(3);
  c.nodes[node_name(4)].disk = std::make_unique<testing::test_disk>(snapshot_info{});
  c.start(4);
  const int leader = c.leader() != 0 ? c.leader() : c.elect();
  ASSERT_NE(leader, 0);
  EXPECT_EQ(c.raft(4).role(), node_role::observer);
  EXPECT_TRUE(c.raft(4).voters().voters.empty());
  // It knows nobody: the shell has found out where the leader is.
  c.raft(leader).step({node_name(4), node_name(leader), raft_term{0}, observe_request{}}, c.now);
  c.advance(milliseconds(300));
  EXPECT_EQ(ids(c.raft(4).voters()), (std::vector{1, 2, 3}));
  EXPECT_EQ(c.node(4).applied, c.node(leader).applied);
}

TEST(membership, a_voter_may_move_to_another_address_853) {
  cluster c(3);
  const int leader = c.elect();
  ASSERT_NE(leader, 0);
  c.advance(milliseconds(300));
  voter moved = as_voter(2);
  moved.host = "elsewhere";
  ASSERT_TRUE(c.raft(leader).update_voter(moved, c.now));
  EXPECT_FALSE(c.raft(leader).update_voter(moved, c.now)) << "one change at a time";
  c.advance(milliseconds(300));
  for (int i = 1; i <= 3; ++i) EXPECT_EQ(c.raft(i).voters().find(node_name(2))->host, "elsewhere") << i;
  EXPECT_EQ(c.raft(leader).update_voter(as_voter(9), c.now).error().code, errc::not_found);
}

TEST(membership, an_observer_that_is_gone_is_forgotten) {
  cluster c(1, 1, 1);
  c.advance(milliseconds(500));
  EXPECT_EQ(c.raft(1).followers().size(), 1u);
  c.crash(2);
  c.advance(std::chrono::seconds(12));
  EXPECT_TRUE(c.raft(1).followers().empty());
  EXPECT_EQ(c.raft(1).wake_at(), time_point::max());
}

TEST(membership, one_voter_becomes_three_and_one_again_4_1) {
  cluster c(1, 1, 2);
  c.advance(milliseconds(500));
  for (int i = 2; i <= 3; ++i) {
    ASSERT_TRUE(c.raft(1).add_voter(as_voter(i), c.now));
    c.advance(milliseconds(300));
    EXPECT_EQ(c.raft(i).role(), node_role::follower);
  }
  EXPECT_EQ(ids(c.raft(2).voters()), (std::vector{1, 2, 3}));
  c.crash(1);
  const int next = c.elect();
  ASSERT_NE(next, 0);
  c.start(1);
  c.advance(milliseconds(500));
  EXPECT_EQ(ids(c.raft(1).voters()), (std::vector{1, 2, 3})) << "the set is in its log";
  for (const int gone : {1, next == 2 ? 3 : 2}) {
    ASSERT_TRUE(c.raft(next).remove_voter(node_name(gone), c.now));
    c.advance(milliseconds(300));
    EXPECT_EQ(c.raft(gone).role(), node_role::observer);
  }
  EXPECT_EQ(ids(c.raft(next).voters()), std::vector{next});
  c.crash(1);
  ASSERT_TRUE(c.propose(next, "alone"));
  c.settle();
  EXPECT_EQ(c.raft(next).commit_index(), c.raft(next).last_index());
}

TEST(membership, only_one_change_at_a_time_4_1) {
  cluster c(3, 1, 2);
  const int leader = c.elect();
  c.advance(milliseconds(500));
  ASSERT_TRUE(c.raft(leader).add_voter(as_voter(4), c.now));
  EXPECT_EQ(c.raft(leader).add_voter(as_voter(5), c.now).error().code, errc::busy);
  EXPECT_EQ(c.raft(leader).remove_voter(node_name(1), c.now).error().code, errc::busy);
  c.pump(node_name(leader));
  c.settle();
  EXPECT_TRUE(c.raft(leader).add_voter(as_voter(5), c.now));
}

TEST(membership, refusals_say_why) {
  cluster c(3);
  const int leader = c.elect();
  c.settle();
  EXPECT_EQ(c.raft(leader).add_voter(as_voter(2), c.now).error().code, errc::already_exists);
  EXPECT_EQ(c.raft(leader).add_voter(as_voter(9), c.now).error().code, errc::busy) << "doesn't follow the log";
  EXPECT_EQ(c.raft(leader).remove_voter(node_name(9), c.now).error().code, errc::not_found);
  EXPECT_EQ(c.raft(leader % 3 + 1).remove_voter(node_name(1), c.now).error().code, errc::not_leader);
  cluster one(1);
  one.settle();
  EXPECT_EQ(one.raft(1).remove_voter(node_name(1), one.now).error().code, errc::invalid_argument);
}

TEST(membership, no_change_before_the_leader_has_committed_in_its_term) {
  cluster c(1);
  EXPECT_EQ(c.raft(1).remove_voter(node_name(1), c.now).error().code, errc::busy);
}

TEST(membership, a_leader_that_removes_itself_leaves_once_that_is_committed_4_2_2) {
  cluster c(3);
  const int old = c.elect();
  c.settle();
  const time_point then = c.now;
  ASSERT_TRUE(c.raft(old).remove_voter(node_name(old), c.now));
  EXPECT_TRUE(c.raft(old).is_leader()) << "it manages a majority that it doesn't count to";
  c.pump(node_name(old));
  c.settle();
  EXPECT_EQ(c.raft(old).role(), node_role::observer);
  EXPECT_NE(c.leader(), 0);
  EXPECT_NE(c.leader(), old);
  EXPECT_EQ(c.now, then) << "its successor doesn't wait for a timeout";
  ASSERT_TRUE(c.propose(c.leader(), "x"));
  c.advance(std::chrono::seconds(3));
  EXPECT_EQ(c.node(old).applied, c.node(c.leader()).applied) << "it goes on as an observer";
}

// The others know the set of four only, and are no majority of it.
TEST(membership, a_removed_leader_stands_until_the_others_have_the_entry_4_2_2) {
  cluster c(4);
  const int old = c.elect();
  c.advance(milliseconds(300));
  ASSERT_TRUE(c.raft(old).remove_voter(node_name(old), c.now));
  c.pump(node_name(old));
  c.sync(node_name(old), 10);
  c.wire.clear();
  c.crash(old);
  c.crash(old % 4 + 1);
  c.advance(std::chrono::seconds(10));
  ASSERT_EQ(c.leader(), 0);
  c.start(old);
  const int next = c.elect();
  ASSERT_NE(next, 0);
  c.advance(std::chrono::seconds(5));
  ASSERT_NE(c.leader(), 0);
  ASSERT_NE(c.leader(), old);
  EXPECT_EQ(c.raft(c.leader()).voters().size(), 3u);
  EXPECT_FALSE(c.raft(c.leader()).voters().contains(node_name(old)));
  EXPECT_EQ(c.raft(old).role(), node_role::observer);
  ASSERT_TRUE(c.propose(c.leader(), "x"));
  c.advance(std::chrono::seconds(1));
  EXPECT_EQ(c.node(old).applied, c.node(c.leader()).applied);
}

TEST(membership, a_leader_that_is_removed_first_hands_out_what_it_has_proposed_4_2_2) {
  cluster c(3);
  const int old = c.elect();
  c.settle();
  raft_node& n = c.raft(old);
  ASSERT_TRUE(n.remove_voter(node_name(old), c.now));
  ASSERT_TRUE(c.propose(old, "behind it"));
  std::vector<message> answers;
  for (int i = 0; i < 4; ++i) {
    for (const message& m : std::exchange(c.wire, {})) m.to == node_name(old) ? answers.push_back(m) : c.deliver(m);
    for (const auto& v : n.voters().voters) c.sync(v.id, 10);
  }
  for (const message& m : answers) n.step(m, c.now);
  bool leads = true;
  raft_index last;
  while (n.has_ready()) {
    const ready r = n.take();
    if (r.leadership) leads = r.leadership->role == node_role::leader;
    if (r.committed.empty()) continue;
    EXPECT_TRUE(leads) << "who waits for an entry hears of it from the leader that has proposed it";
    last = r.committed.back().index;
  }
  EXPECT_EQ(last, n.last_index());
  EXPECT_FALSE(leads);
}

TEST(membership, observers_hear_at_once_that_their_leader_was_removed) {
  cluster c(3, 1, 1);
  const int old = c.elect();
  c.advance(milliseconds(500));
  ASSERT_TRUE(c.raft(old).remove_voter(node_name(old), c.now));
  c.advance(milliseconds(150));
  ASSERT_NE(c.leader(), old);
  EXPECT_EQ(c.raft(4).leader(), node_name(c.leader()));
  EXPECT_EQ(c.raft(old).leader(), node_name(c.leader()));
}

TEST(membership, a_removed_voter_doesnt_disturb_4_2_3) {
  cluster c(3);
  const int leader = c.elect();
  c.settle();
  const int gone = leader % 3 + 1;
  const raft_term term = c.raft(leader).term();
  c.isolate(gone);  // it never learns that it was removed
  ASSERT_TRUE(c.raft(leader).remove_voter(node_name(gone), c.now));
  c.pump(node_name(leader));
  c.advance(std::chrono::seconds(20));
  for (const auto& [id, n] : c.nodes) c.cut.erase({node_name(gone), id});
  c.advance(std::chrono::seconds(20));
  EXPECT_EQ(c.leader(), leader);
  EXPECT_EQ(c.raft(leader).term(), term);
  c.heal();
  c.advance(std::chrono::seconds(5));
  EXPECT_EQ(c.raft(gone).role(), node_role::observer) << "it learns of its removal from the log";
}

TEST(membership, a_set_that_is_truncated_away_no_longer_counts_4_1) {
  cluster c(3, 1, 1);
  const int old = c.elect();
  c.advance(milliseconds(500));
  c.isolate(old);
  ASSERT_TRUE(c.raft(old).add_voter(as_voter(4), c.now));
  c.pump(node_name(old));
  EXPECT_EQ(c.raft(old).voters().size(), 4u);
  c.advance(std::chrono::seconds(4));
  const int next = c.leader();
  ASSERT_NE(next, old);
  ASSERT_TRUE(c.propose(next, "x"));
  c.heal();
  c.advance(std::chrono::seconds(2));
  EXPECT_EQ(ids(c.raft(old).voters()), (std::vector{1, 2, 3}));
  EXPECT_EQ(c.raft(4).role(), node_role::observer);
}

TEST(membership, snapshots_carry_the_voters_of_their_place) {
  cluster c(1, 1, 1);
  c.config.entries_behind_snapshot = 0;
  c.restart(1);
  c.advance(milliseconds(500));
  ASSERT_TRUE(c.raft(1).add_voter(as_voter(2), c.now));
  c.pump(node_name(1));
  c.settle();
  c.take_snapshot(1);
  EXPECT_EQ(ids(c.raft(1).snapshot().voters), (std::vector{1, 2}));
  c.restart(1);
  EXPECT_EQ(ids(c.raft(1).voters()), (std::vector{1, 2}));
}

}  // namespace
}  // namespace jackdaw::raft
