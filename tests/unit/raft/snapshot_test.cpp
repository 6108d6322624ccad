// Snapshots; the numbers are chapters of Ongaro's dissertation.
#include <gtest/gtest.h>

#include "unit/raft/cluster.hpp"

namespace jackdaw::raft {
namespace {

using std::chrono::milliseconds;
using testing::cluster;
using testing::node_name;

// Three nodes, one of them down while the others' logs moved on behind a snapshot.
struct late_follower : ::testing::Test {
  late_follower() : c(3) {
    c.config.entries_behind_snapshot = 0;
    for (int i = 1; i <= 3; ++i) c.restart(i);
    leader = c.elect();
    c.settles_between_ticks = false;
    late = leader % 3 + 1;
    other = late % 3 + 1;
    c.settle();
    c.crash(late);
    for (int i = 0; i < 20; ++i) EXPECT_TRUE(c.propose(leader, std::to_string(i)));
    c.settle();
    c.take_snapshot(leader);
    EXPECT_TRUE(c.propose(leader, "after"));
    c.settle();
  }
  cluster c;
  int leader = 0;
  int late = 0;
  int other = 0;
};

TEST_F(late_follower, gets_the_snapshot_in_pieces_and_then_the_log_5) {
  EXPECT_EQ(c.raft(leader).log().first_index(), raft_index{22});
  int installed = 0;
  c.on_install = [&](const snapshot_info& s, auto&) {
    ++installed;
    EXPECT_EQ(s.position.index, raft_index{21});
    EXPECT_EQ(s.voters, c.raft(leader).voters());
  };
  c.start(late);
  c.advance(milliseconds(500));
  EXPECT_EQ(installed, 1);
  EXPECT_EQ(c.node(late).applied, c.node(leader).applied);
  EXPECT_EQ(c.raft(late).log().first_index(), raft_index{22});
  EXPECT_EQ(c.raft(late).snapshot(), c.raft(leader).snapshot());
  ASSERT_TRUE(c.propose(leader, "more"));
  c.settle();
  EXPECT_EQ(c.node(late).applied, c.node(leader).applied);
}

TEST_F(late_follower, survives_lost_pieces_5) {
  c.start(late);
  int lost = 0;
  // Three of four exchanges fail, and retries back off.
  for (int i = 0; i < 30000 && c.node(late).applied != c.node(leader).applied; ++i) {
    c.now += milliseconds(10);
    c.tick_all();
    for (auto& [id, n] : c.nodes) c.sync(id, n.disk->pending());
    for (const message& m : std::exchange(c.wire, {})) {
      const bool piece =
          std::holds_alternative<snapshot_request>(m.body) || std::holds_alternative<snapshot_response>(m.body);
      if (piece && c.random.one_in(2)) {
        ++lost;
      } else {
        c.deliver(m);
      }
    }
  }
  EXPECT_GT(lost, 5);
  EXPECT_EQ(c.node(late).applied, c.node(leader).applied);
}

// On a slow way, where each piece takes longer than the leader takes to write the next snapshot.
TEST_F(late_follower, gets_the_snapshot_whole_that_was_begun_whatever_newer_ones_there_are) {
  std::vector<raft_index> installed;
  c.on_install = [&](const snapshot_info& s, auto&) { installed.push_back(s.position.index); };
  c.start(late);
  int pieces = 0;
  std::deque<std::pair<time_point, message>> on_the_way;
  for (int i = 0; i < 5000 && c.node(late).applied.size() < 22; ++i) {
    c.now += milliseconds(10);
    c.tick_all();
    for (auto& [id, n] : c.nodes) c.sync(id, n.disk->pending());
    for (const message& m : std::exchange(c.wire, {})) {
      if (std::holds_alternative<snapshot_request>(m.body)) {
        on_the_way.emplace_back(c.now + 3 * c.config.election_timeout / 2, m);
      } else {
        c.deliver(m);
      }
    }
    for (; !on_the_way.empty() && on_the_way.front().first <= c.now; on_the_way.pop_front()) {
      c.deliver(on_the_way.front().second);
      ++pieces;
      EXPECT_TRUE(c.propose(leader, "meanwhile"));
      c.take_snapshot(leader);
    }
  }
  EXPECT_GT(pieces, 5);
  EXPECT_GT(c.raft(leader).snapshot().position.index, raft_index{25});
  c.advance(milliseconds(500));
  EXPECT_EQ(c.node(late).applied, c.node(leader).applied);
  EXPECT_EQ(installed, std::vector{raft_index{21}}) << "and the entries behind it were there still";
}

TEST_F(late_follower, that_is_gone_while_it_is_sent_a_snapshot_keeps_nothing_back) {
  c.start(late);
  const auto is_sent = [&] {
    const auto p = c.raft(leader).followers().find(node_name(late));
    return p != c.raft(leader).followers().end() && p->second.state == progress::mode::snapshot;
  };
  for (int i = 0; i < 100 && !is_sent(); ++i) {
    c.now += milliseconds(10);
    c.tick_all();
    for (const message& m : std::exchange(c.wire, {})) c.deliver(m);
  }
  ASSERT_TRUE(is_sent());
  c.crash(late);
  for (const int silence : {1, 20}) {
    c.advance(std::chrono::seconds(silence));
    ASSERT_TRUE(c.propose(leader, "meanwhile"));
    c.settle();
    c.take_snapshot(leader);
    const bool is_kept = silence == 1;
    EXPECT_EQ(c.node(leader).disk->saved_at(raft_index{21}) != nullptr, is_kept) << silence;
    EXPECT_EQ(c.raft(leader).log().first_index() == raft_index{22}, is_kept) << silence;
  }
  c.start(late);
  c.advance(std::chrono::seconds(2));
  EXPECT_EQ(c.node(late).applied, c.node(leader).applied);
}

TEST_F(late_follower, that_crashed_after_saving_the_snapshot_goes_on_from_it) {
  c.start(late);
  for (int i = 0; i < 1000 && c.node(late).disk->snapshot().position.index == raft_index{0}; ++i) {
    c.now += milliseconds(10);
    c.tick_all();
    for (auto& [id, n] : c.nodes) {
      if (id != node_name(late)) c.sync(id, n.disk->pending());
    }
    for (const message& m : std::exchange(c.wire, {})) c.deliver(m);
  }
  c.crash(late);  // the log's reset wasn't synced
  c.start(late);
  EXPECT_EQ(c.raft(late).commit_index(), raft_index{21});
  c.advance(milliseconds(500));
  EXPECT_EQ(c.node(late).applied, c.node(leader).applied);
}

TEST_F(late_follower, can_be_brought_up_by_the_next_leader) {
  c.take_snapshot(other);
  c.start(late);
  c.crash(leader);
  const int next = c.elect();
  EXPECT_EQ(next, other) << "the late one's log is too old to lead";
  c.advance(std::chrono::seconds(2));
  EXPECT_EQ(c.node(late).applied, c.node(other).applied);
}

TEST(snapshot, a_node_restarts_from_its_snapshot_and_the_rest_of_the_log_5) {
  cluster c(1);
  c.config.entries_behind_snapshot = 3;
  c.restart(1);
  c.settle();
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(c.propose(1, std::to_string(i)));
  c.settle();
  c.take_snapshot(1);
  EXPECT_EQ(c.raft(1).log().first_index(), c.raft(1).commit_index() - 3 + 1);
  EXPECT_EQ(c.node(1).disk->log().front().index, c.raft(1).log().first_index());
  ASSERT_TRUE(c.propose(1, "last"));
  c.settle();
  const auto before = c.node(1).applied;
  c.restart(1);
  c.settle();
  EXPECT_EQ(c.node(1).applied.size(), before.size() + 1);
  EXPECT_EQ(c.node(1).applied[before.size() - 1], before.back());
}

TEST(snapshot, entries_behind_it_serve_a_follower_that_is_a_little_late) {
  cluster c(3);
  c.config.entries_behind_snapshot = 10;
  for (int i = 1; i <= 3; ++i) c.restart(i);
  const int leader = c.elect();
  const int late = leader % 3 + 1;
  c.settle();
  c.crash(late);
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(c.propose(leader, std::to_string(i)));
  c.settle();
  c.take_snapshot(leader);
  c.on_install = [](const auto&, auto&) { FAIL(); };
  c.start(late);
  c.advance(milliseconds(500));
  EXPECT_EQ(c.node(late).applied, c.node(leader).applied);
}

TEST(snapshot, an_older_one_than_ours_changes_nothing) {
  cluster c(3);
  const int leader = c.elect();
  ASSERT_TRUE(c.propose(leader, "a"));
  c.settle();
  const int other = leader % 3 + 1;
  c.deliver({node_name(leader), node_name(other), c.raft(leader).term(),
             snapshot_request{{{raft_index{1}, raft_term{1}}, c.first_voters}, 0, {}, true}});
  ASSERT_EQ(c.wire.size(), 1u);
  EXPECT_TRUE(std::get<snapshot_response>(c.wire[0].body).installed);
  EXPECT_EQ(c.node(other).applied.size(), 2u);
}

}  // namespace
}  // namespace jackdaw::raft
