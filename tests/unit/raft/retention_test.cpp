// How much of the log and how many snapshots a leader keeps for a follower that is slow or cannot store them.
#include <gtest/gtest.h>

#include "jackdaw/raft/log_retention.hpp"
#include "unit/raft/cluster.hpp"

namespace jackdaw::raft {
namespace {

using std::chrono::milliseconds;
using testing::cluster;
using testing::node_name;

entry entry_of_size(std::int64_t index, std::size_t size_bytes) {
  return {raft_index{index}, raft_term{1}, entry_kind::data, make_payload(std::vector<std::byte>(size_bytes - 32))};
}

TEST(log_retention, is_four_snapshot_intervals) {
  log_retention retention;
  retention.set_snapshot_interval(800);
  for (int i = 1; i <= 32; ++i) retention.add(entry_of_size(i, 100));
  EXPECT_EQ(retention.first_retainable(), raft_index{1});
  for (int i = 33; i <= 100; ++i) retention.add(entry_of_size(i, 100));
  EXPECT_EQ(retention.first_retainable(), raft_index{69});
  retention.set_snapshot_interval(400);
  EXPECT_EQ(retention.first_retainable(), raft_index{85});
  retention.add(entry_of_size(101, 2000));
  EXPECT_EQ(retention.first_retainable(), raft_index{102}) << "one entry exceeds the limit";
}

// The observer has missed the entries before the leader's snapshot.
struct snapshot_receiver : ::testing::Test {
  static constexpr int leader = 1;
  static constexpr int receiver = 2;

  snapshot_receiver() {
    c.config.entries_behind_snapshot = 0;
    c.restart(leader);
    c.crash(receiver);
    commit(20);
    c.take_snapshot(leader);
    c.on_install = [this](const snapshot_info& s, auto&) { installed.push_back(s.position.index); };
    c.settles_between_ticks = false;
    c.start(receiver);
  }
  void commit(int entries) {
    for (int i = 0; i < entries; ++i) EXPECT_TRUE(c.propose(leader, "entry"));
    c.sync(node_name(leader), c.node(leader).disk->pending());
  }
  // One message hop per 10 ms. `deliver` decides whether a message arrives.
  void run(duration time, const std::function<bool(const message&)>& deliver) {
    for (const auto end = c.now + time; c.now < end; c.now += milliseconds(10)) {
      c.tick_all();
      for (auto& [id, n] : c.nodes) c.sync(id, n.disk->pending());
      for (const message& m : std::exchange(c.wire, {})) {
        if (deliver(m)) c.deliver(m);
      }
    }
  }
  // The receiver's disk holds only the pieces before `capacity`.
  std::function<bool(const message&)> with_capacity(std::uint64_t capacity) {
    return [this, capacity](const message& m) {
      const auto* piece = std::get_if<snapshot_request>(&m.body);
      if (piece == nullptr) return true;
      if (piece->at_byte == 0) started.emplace_back(c.now, piece->snapshot.position.index);
      if (piece->at_byte < capacity || c.node(receiver).disk->incoming.empty() == (capacity > 0)) return true;
      c.node(receiver).disk->incoming.clear();
      c.raft(receiver).snapshot_refused(piece->snapshot.position, c.now);
      return false;
    };
  }
  raft_index newest() { return c.raft(leader).snapshot().position.index; }
  void expect_recovery() {
    c.advance(std::chrono::seconds(20));
    EXPECT_EQ(c.node(receiver).applied, c.node(leader).applied);
  }

  cluster c{1, 1, 1};
  std::vector<raft_index> installed;
  std::vector<std::pair<time_point, raft_index>> started;
};

TEST_F(snapshot_receiver, retains_no_entry_beyond_the_limit) {
  for (int i = 0; i < 20; ++i) {
    run(milliseconds(200), with_capacity(0));
    commit(10);
    const raft_index limit = c.raft(leader).commit_index() - 35;
    c.take_snapshot(leader, limit);
    EXPECT_GE(c.raft(leader).log().first_index(), limit);
    EXPECT_EQ(c.node(leader).disk->saved_at(limit - 5), nullptr);
  }
  expect_recovery();
}

TEST_F(snapshot_receiver, that_stores_nothing_retains_no_old_snapshot) {
  run(std::chrono::seconds(10), with_capacity(0));
  const raft_index first = newest();
  commit(10);
  c.take_snapshot(leader);
  EXPECT_EQ(c.node(leader).disk->saved_at(first), nullptr);
  EXPECT_EQ(c.raft(leader).log().first_index(), newest() + 1);
  expect_recovery();
  EXPECT_EQ(installed, std::vector{newest()});
}

TEST_F(snapshot_receiver, that_fails_midway_gets_the_newest_snapshot_with_backoff) {
  run(milliseconds(500), with_capacity(60));
  commit(10);
  c.take_snapshot(leader);
  run(std::chrono::seconds(60), with_capacity(60));
  ASSERT_GE(started.size(), 5U);
  EXPECT_LE(started.size(), 9U);
  EXPECT_EQ(started[1].second, newest());
  EXPECT_GT(started[4].first - started[3].first, 2 * (started[2].first - started[1].first));
  expect_recovery();
}

TEST_F(snapshot_receiver, that_installs_an_abandoned_snapshot_gets_the_next_one_immediately) {
  // With a slow disk, the response to the last piece is late, and the receiver ignores other pieces until then.
  std::optional<message> late;
  const auto while_installing = [&late](const message& m) {
    const auto* response = std::get_if<snapshot_response>(&m.body);
    if (response != nullptr && response->installed) late = m;
    return !late;
  };
  run(std::chrono::seconds(4), while_installing);
  ASSERT_TRUE(late);
  commit(10);
  c.take_snapshot(leader, c.raft(leader).commit_index());
  run(milliseconds(100), while_installing);
  c.deliver(*late);
  EXPECT_EQ(c.raft(leader).followers().at(node_name(receiver)).received, installed.at(0));
  run(c.config.election_timeout / 2, [](const message&) { return true; });
  EXPECT_EQ(c.node(receiver).applied, c.node(leader).applied);
}

TEST_F(snapshot_receiver, finds_the_entries_after_its_snapshot) {
  const auto without_entries = [](const message& m) {
    const auto* append = std::get_if<append_request>(&m.body);
    return append == nullptr || append->entries.empty();
  };
  commit(10);
  run(std::chrono::seconds(1), without_entries);
  ASSERT_EQ(installed.size(), 1U);
  c.take_snapshot(leader);
  expect_recovery();
  EXPECT_EQ(installed.size(), 1U);
  commit(10);
  c.settle();
  c.take_snapshot(leader);
  EXPECT_EQ(c.raft(leader).log().first_index(), newest() + 1);
}

TEST(log_retention, a_follower_needs_no_snapshot_for_entries_that_it_has_only_in_memory) {
  cluster c(3, 1, 1);
  c.config.entries_behind_snapshot = 0;
  for (int i = 1; i <= 4; ++i) c.restart(i);
  const int leader = c.elect();
  c.advance(milliseconds(500));
  c.full_disks.insert(node_name(4));
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(c.propose(leader, "entry"));
  c.advance(milliseconds(200));
  c.take_snapshot(leader);
  c.isolate(4);
  ASSERT_TRUE(c.propose(leader, "lost"));
  c.settle();
  c.heal();
  c.advance(milliseconds(500));
  EXPECT_EQ(c.raft(leader).followers().at(node_name(4)).state, progress::mode::replicate);
  EXPECT_EQ(c.node(4).applied, c.node(leader).applied);
}

}  // namespace
}  // namespace jackdaw::raft
