// Logs of other clusters with the same id, and what only looks like one.
#include <gtest/gtest.h>

#include <optional>

#include "unit/raft/cluster.hpp"

namespace jackdaw::raft {
namespace {

using std::chrono::milliseconds;
using testing::cluster;
using testing::node_name;

TEST(another_log, a_leader_that_lacks_committed_entries_leads_another_log) {
  cluster c(3);
  const int leader = c.elect();
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(c.propose(leader, "x"));
  c.advance(milliseconds(300));
  const int other = leader % 3 + 1;
  raft_node& n = c.raft(other);
  const auto term = n.term();
  append_request theirs{{}, {}, {}, {}, raft_index{2}};
  theirs.entries.push_back({raft_index{1}, term + 1, entry_kind::no_op, make_payload(bytes_view{})});
  n.step({node_name(9), node_name(other), term + 1, theirs}, c.now);
  ASSERT_TRUE(n.has_ready());
  EXPECT_EQ(n.take().stranger, node_name(9));
  EXPECT_EQ(n.term(), term);
  EXPECT_EQ(n.leader(), node_name(leader));
  ASSERT_TRUE(c.propose(leader, "y"));
  c.advance(milliseconds(300));
  EXPECT_EQ(c.node(other).applied, c.node(leader).applied);
}

TEST(another_log, imported_node_campaigns_immediately_and_rejects_another_import) {
  restored_state state;
  state.snapshot.position = {raft_index{700}, raft_term{5}};
  state.snapshot.voters.log = {1, 1};
  for (int i = 1; i <= 3; ++i) state.snapshot.voters.voters.push_back({node_name(i), {2, 2}, "host", 1});
  state.log = restored_log(state.snapshot.position);
  raft_config config;
  config.self = node_name(1);
  testing::test_disk disk(state.snapshot);
  raft_node n(config, state, disk, random_source(1), time_point{});
  const auto now = time_point{} + config.heartbeat_interval;
  n.tick(now);
  EXPECT_EQ(n.role(), node_role::pre_candidate);
  const append_request theirs{state.snapshot.position, {}, {}, {}, raft_index{701}, {1, 2}};
  n.step({node_name(2), node_name(1), raft_term{6}, theirs}, now);
  EXPECT_EQ(n.take().stranger, node_name(2));
}

// It has grown since, so its length says nothing any more.
TEST(another_log, a_longer_log_with_other_committed_entries_is_not_followed) {
  cluster c(3);
  const int leader = c.elect();
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(c.propose(leader, "x"));
  c.advance(milliseconds(300));
  const int other = leader % 3 + 1;
  raft_node& n = c.raft(other);
  const auto commit = n.commit_index();
  const auto term = n.term() + 1;
  append_request theirs;
  theirs.previous = {commit, term};
  theirs.last = commit + 50;
  theirs.entries.push_back({commit + 1, term, entry_kind::no_op, make_payload(bytes_view{})});
  n.step({node_name(9), node_name(other), term, theirs}, c.now);
  ASSERT_TRUE(n.has_ready());
  EXPECT_EQ(n.take().stranger, node_name(9));
  EXPECT_EQ(n.commit_index(), commit);
  EXPECT_EQ(n.leader(), node_name(leader));
}

// All controllers have lost their disks and began anew. Indexes and terms of the new log are those of the old one.
TEST(another_log, a_broker_that_was_restarted_follows_no_log_that_was_begun_anew) {
  cluster old(3, 1, 1);
  const int leader = old.elect();
  ASSERT_TRUE(old.propose(leader, "x"));
  old.advance(milliseconds(500));
  const uuid id = old.raft(4).log_id();
  EXPECT_FALSE(id.is_zero());
  EXPECT_EQ(id, old.raft(leader).log_id());
  old.restart(4);
  EXPECT_EQ(old.raft(4).log_id(), id);
  ASSERT_EQ(old.raft(4).commit_index(), raft_index{0});

  cluster anew(3, 2);
  const int other = anew.elect();
  ASSERT_TRUE(anew.propose(other, "y"));
  anew.advance(milliseconds(500));
  EXPECT_NE(anew.raft(other).log_id(), id);
  // The same id at the same address as before.
  std::optional<broker_id> stranger;
  for (int i = 0; i < 40; ++i) {
    anew.raft(other).step({node_name(4), node_name(other), {}, observe_request{{raft_index{2}, raft_term{1}}}},
                          anew.now);
    anew.pump(node_name(other));
    for (const message& m : anew.wire) {
      if (m.to != node_name(4)) continue;
      old.raft(4).step(m, old.now);
      while (old.raft(4).has_ready()) stranger = old.raft(4).take().stranger;
    }
    anew.advance(milliseconds(100));
    old.now += milliseconds(100);
  }
  EXPECT_EQ(stranger, node_name(other));
  EXPECT_EQ(old.raft(4).commit_index(), raft_index{0});
}

TEST(another_log, a_late_message_of_a_deposed_leader_is_no_sign_of_another_log) {
  cluster c(3);
  const int leader = c.elect();
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(c.propose(leader, "x"));
  c.advance(milliseconds(300));
  const int other = leader % 3 + 1;
  raft_node& n = c.raft(other);
  append_request before{{}, {}, {}, {}, raft_index{2}};
  const auto late = [&] { n.step({node_name(9), node_name(other), raft_term{0}, before}, c.now); };
  late();
  EXPECT_FALSE(n.has_ready() && n.take().stranger);
  std::optional<broker_id> stranger;
  for (int i = 0; i < 40 && !stranger; ++i) {
    c.advance(milliseconds(100));
    late();
    if (n.has_ready()) stranger = n.take().stranger;
  }
  EXPECT_EQ(stranger, node_name(9)) << "who goes on leads another log";
}

// It was started without the others' addresses, and has now asked them for the log. Its term may be the higher one.
TEST(another_log, a_node_that_began_a_log_by_mistake_ends_without_disturbing_the_leader_of_the_other) {
  testing::test_disk disk(snapshot_info{{}, {{{node_name(4), {1, 2}, "host", 1}}}});
  raft_config config;
  config.self = node_name(4);
  config.directory = {1, 2};
  raft_node alone(config, disk.restore(), disk, random_source(1), {});
  while (alone.has_ready()) alone.persisted(alone.take().persist_id, {});
  const message theirs{node_name(2), node_name(4), raft_term{0}, append_request{{}, {}, {}, {}, raft_index{90}}};
  for (int ms = 10; ms < 1500; ms += 100) {
    alone.step(theirs, time_point{milliseconds(ms)});
    EXPECT_FALSE(alone.take().failure) << "it might be a late message of a leader that has removed itself";
  }
  for (int ms = 1500; ms < 3000; ms += 100) alone.step(theirs, time_point{milliseconds(ms)});
  ASSERT_TRUE(alone.has_ready());
  const auto last = alone.take();
  EXPECT_TRUE(last.failure);
  EXPECT_TRUE(last.messages.empty()) << "the leader would take over the term";
}

}  // namespace
}  // namespace jackdaw::raft
