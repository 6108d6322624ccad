// Observers with a partial copy of the log. The test cluster asserts that a node with a full copy applies only whole
// entries, and that no leader has a partial copy.
#include <gtest/gtest.h>

#include "unit/raft/cluster.hpp"

namespace jackdaw::raft {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::cluster;
using testing::node_name;

// Voters 1 to 3, and brokers 4 to 7.
struct partial_copies : ::testing::Test {
  using node_list = std::vector<int>;

  partial_copies() {
    for (int i = 1; i <= 7; ++i) restart_as(i, i > 3);
    leader = c.elect();
    c.advance(seconds(2));
  }
  void restart_as(int i, bool is_broker) {
    c.node(i).is_broker = is_broker;
    c.restart(i);
  }
  // Of the running nodes.
  node_list partial() const {
    node_list out;
    for (const auto& [id, n] : c.nodes) {
      if (n.raft && n.raft->is_partial()) out.push_back(id.value());
    }
    return out;
  }
  void replicate(const std::string& text) {
    ASSERT_TRUE(c.propose(leader, text));
    c.advance(milliseconds(200));
  }
  std::string last_applied(int i) {
    const std::string& line = c.node(i).applied.back();
    return line.substr(line.find(':') + 1);
  }
  void expect_full(int i) {
    EXPECT_FALSE(c.raft(i).is_partial()) << "node " << i;
    EXPECT_EQ(c.node(i).applied, c.node(leader).applied) << "node " << i;
  }
  result<log_position> add_voter(int i) {
    return c.raft(leader).add_voter({node_name(i), c.node(i).directory, "host", 1}, c.now);
  }
  // The request to that node among the messages that are in flight.
  append_request& request_to(int i) {
    const auto found = std::ranges::find(c.wire, node_name(i), &message::to);
    JD_ASSERT(found != c.wire.end(), i);
    return std::get<append_request>(found->body);
  }
  // Node 6 is chosen to replace node 4, and fails. It must follow the log again, and node 7 must be chosen next.
  void expect_failed_upgrade_ends_within(duration limit) {
    replicate("+offsets");
    c.crash(4);
    const auto state = [this] { return c.raft(leader).followers().at(node_name(6)).state; };
    for (int i = 0; i < 400 && state() != progress::mode::snapshot; ++i) c.advance(milliseconds(100));
    ASSERT_EQ(state(), progress::mode::snapshot);
    replicate("topic+offsets");
    EXPECT_NE(last_applied(6), "topic");
    c.advance(limit);
    EXPECT_EQ(last_applied(6), "topic");
    EXPECT_EQ(partial(), (node_list{6, 7}));
    c.advance(seconds(35));
    EXPECT_EQ(partial(), node_list{6});
    expect_full(7);
  }

  cluster c{3, 1, 4};
  int leader = 0;
};

TEST_F(partial_copies, all_observers_but_two_get_reduced_entries) {
  EXPECT_EQ(partial(), (node_list{6, 7}));
  replicate("topic+offsets");
  for (int i = 1; i <= 7; ++i) {
    EXPECT_EQ(last_applied(i), i < 6 ? "topic+offsets" : "topic") << "node " << i;
    EXPECT_EQ(as_text(c.node(i).disk->log().back().bytes()), last_applied(i)) << "node " << i;
    EXPECT_EQ(c.raft(i).log().last(), c.raft(leader).log().last()) << "node " << i;
  }
}

TEST_F(partial_copies, entries_without_content_wait_for_the_next_heartbeat) {
  const raft_index before = c.raft(6).last_index();
  for (int i = 0; i < 50; ++i) {
    ASSERT_TRUE(c.propose(leader, "+offsets"));
    c.settle();
  }
  EXPECT_EQ(c.raft(4).commit_index(), before + 50);
  EXPECT_EQ(c.raft(6).last_index(), before);
  c.advance(c.config.heartbeat_interval);
  EXPECT_EQ(c.raft(6).commit_index(), before + 50);
  EXPECT_EQ(last_applied(6), "");
}

TEST_F(partial_copies, an_entry_with_content_does_not_wait) {
  for (const char* text : {"+offsets", "topic", "+offsets"}) {
    ASSERT_TRUE(c.propose(leader, text));
    c.settle();
  }
  EXPECT_EQ(last_applied(6), "topic");
}

TEST_F(partial_copies, lost_entries_without_content_are_sent_again) {
  c.cut.insert({node_name(leader), node_name(6)});
  replicate("+offsets");
  c.heal();
  c.advance(milliseconds(500));
  EXPECT_EQ(c.raft(6).commit_index(), c.raft(leader).commit_index());
}

TEST_F(partial_copies, a_node_becomes_a_voter_only_with_a_full_copy) {
  replicate("+offsets");
  const auto rejected = add_voter(6);
  ASSERT_FALSE(rejected);
  EXPECT_EQ(rejected.error().code, errc::busy);
  EXPECT_NE(rejected.error().detail.find("partial copy"), std::string::npos) << rejected.error().detail;

  c.takes_wanted_snapshots = false;
  restart_as(6, false);
  c.advance(seconds(1));
  EXPECT_FALSE(add_voter(6));
  c.takes_wanted_snapshots = true;
  c.advance(seconds(1));
  expect_full(6);
  ASSERT_TRUE(add_voter(6));
  c.advance(seconds(1));
  ASSERT_TRUE(c.raft(leader).transfer_leadership(node_name(6), c.now));
  c.advance(seconds(1));
  EXPECT_EQ(c.leader(), 6);
}

TEST_F(partial_copies, a_partial_voter_starts_no_election_and_gets_a_full_copy) {
  const int follower = leader % 3 + 1;
  for (int i = 1; i <= 3; ++i) c.crash(i);
  auto& disk = *c.node(follower).disk;
  auto state = disk.restore().hard_state;
  state.is_partial = true;
  disk.queue({1, state, {}, {}, {}, {}});
  disk.sync();
  c.start(follower);
  c.deliver({node_name(leader), node_name(follower), state.term, timeout_now{}});
  for (int i = 0; i < 50; ++i) {
    ASSERT_EQ(c.raft(follower).role(), node_role::follower);
    c.advance(milliseconds(100));
  }
  for (int i = 1; i <= 3; ++i) {
    if (i != follower) c.start(i);
  }
  leader = c.elect();
  ASSERT_NE(leader, 0);
  c.advance(seconds(3));
  expect_full(follower);
}

TEST_F(partial_copies, a_voter_ignores_a_request_to_become_partial) {
  const int follower = leader % 3 + 1;
  restart_as(follower, true);
  c.advance(seconds(1));
  ASSERT_TRUE(c.propose(leader, "+offsets"));
  request_to(follower).copy = copy_request::become_partial;
  c.advance(milliseconds(200));
  expect_full(follower);
}

TEST_F(partial_copies, a_full_copy_ignores_reduced_entries) {
  const raft_index before = c.raft(4).last_index();
  ASSERT_TRUE(c.propose(leader, "topic+offsets"));
  request_to(4).copy = copy_request::partial;
  request_to(4).entries.at(0).payload = make_payload(as_bytes("topic"));
  c.settle();
  c.advance(milliseconds(500));
  EXPECT_EQ(c.raft(4).last_index(), before + 1);
  EXPECT_EQ(last_applied(4), "topic+offsets");
}

TEST_F(partial_copies, a_lost_full_observer_is_replaced_through_a_snapshot) {
  replicate("+offsets");
  c.crash(4);
  c.advance(seconds(29));
  EXPECT_EQ(partial(), (node_list{6, 7}));
  c.advance(seconds(5));
  EXPECT_EQ(partial(), node_list{7});
  replicate("+more");
  c.restart(6);
  c.advance(seconds(1));
  expect_full(6);

  c.start(4);
  c.advance(seconds(2));
  EXPECT_EQ(partial(), (node_list{6, 7}));
  expect_full(4);
}

TEST_F(partial_copies, both_full_observers_are_replaced) {
  replicate("+offsets");
  c.crash(4);
  c.crash(5);
  c.advance(seconds(65));
  expect_full(6);
  expect_full(7);
}

TEST_F(partial_copies, a_restart_of_a_full_observer_costs_no_snapshot) {
  c.crash(4);
  c.advance(seconds(20));
  c.start(4);
  c.advance(seconds(40));
  EXPECT_EQ(partial(), (node_list{6, 7}));
  EXPECT_EQ(c.raft(leader).snapshot().position.index, raft_index{0});
}

TEST_F(partial_copies, replication_resumes_if_the_leader_writes_no_snapshot) {
  c.takes_wanted_snapshots = false;
  c.crash(4);
  c.advance(seconds(32));
  ASSERT_NE(snapshot_wanted(c.raft(leader).followers()), raft_index{0});
  replicate("topic+offsets");
  c.advance(seconds(5));
  EXPECT_EQ(last_applied(6), "topic");
  EXPECT_EQ(partial(), (node_list{6, 7}));
}

TEST_F(partial_copies, replication_resumes_if_the_node_cannot_load_the_snapshot) {
  c.node(6).fails_to_store = [](const snapshot_request& piece) { return piece.last; };
  expect_failed_upgrade_ends_within(seconds(2));
}

TEST_F(partial_copies, replication_resumes_if_the_node_stores_no_piece_of_the_snapshot) {
  c.node(6).fails_to_store = [](const snapshot_request&) { return true; };
  expect_failed_upgrade_ends_within(seconds(9));
}

TEST_F(partial_copies, a_failed_transfer_continues_if_the_log_lacks_the_next_entries) {
  std::map<broker_id, progress> followers;
  progress& p = followers[node_name(6)];
  p.voter = false;
  p.copy = copy_state::partial;
  p.state = progress::mode::snapshot;
  p.received = raft_index{9};
  p.upgrade_attempts = p.snapshot_failures = 1;
  copy_planner planner;
  planner.plan(followers, {c.first_voters, true, raft_index{11}, raft_index{20}, c.now, c.now}, c.config);
  EXPECT_EQ(p.state, progress::mode::snapshot);
  planner.plan(followers, {c.first_voters, true, raft_index{9}, raft_index{20}, c.now, c.now}, c.config);
  EXPECT_EQ(p.state, progress::mode::probe);
  EXPECT_EQ(p.next, raft_index{10});
}

TEST_F(partial_copies, a_copy_stays_partial_after_a_restart) {
  replicate("topic+offsets");
  c.take_snapshot(7);
  for (const int i : {6, 7}) c.restart(i);
  EXPECT_EQ(partial(), (node_list{6, 7}));
  c.advance(seconds(1));
  replicate("other+offsets");
  for (const int i : {6, 7}) EXPECT_EQ(last_applied(i), "other");
}

TEST_F(partial_copies, entries_stay_whole_until_the_flag_is_durable) {
  c.add(8);
  c.advance(seconds(1));
  c.full_disks.insert(node_name(8));
  restart_as(8, true);
  c.advance(seconds(1));
  ASSERT_TRUE(c.raft(leader).followers().at(node_name(8)).is_surplus);
  replicate("+offsets");
  expect_full(8);

  c.restart(8);
  c.advance(seconds(1));
  expect_full(8);
  c.full_disks.clear();
  c.advance(seconds(1));
  EXPECT_EQ(partial(), (node_list{6, 7, 8}));
}

TEST_F(partial_copies, a_crash_before_the_flag_is_cleared_leaves_a_partial_copy) {
  replicate("+offsets");
  c.crash(4);
  c.full_disks.insert(node_name(6));
  c.advance(seconds(34));
  expect_full(6);
  c.restart(6);
  c.full_disks.clear();
  EXPECT_EQ(partial(), (node_list{6, 7}));
  c.advance(seconds(40));
  EXPECT_EQ(partial().size(), 1U);
}

TEST_F(partial_copies, a_new_leader_keeps_the_same_full_observers) {
  replicate("+offsets");
  c.crash(leader);
  leader = c.elect();
  ASSERT_NE(leader, 0);
  c.advance(seconds(40));
  replicate("topic+offsets");
  EXPECT_EQ(partial(), (node_list{6, 7}));
  EXPECT_EQ(last_applied(6), "topic");
  for (const int i : {4, 5}) expect_full(i);
  EXPECT_EQ(c.raft(leader).snapshot().position.index, raft_index{0});
}

}  // namespace
}  // namespace jackdaw::raft
