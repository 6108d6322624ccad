// Elections when fsyncs and round trips take longer than the election timeouts.
#include <gtest/gtest.h>

#include "unit/raft/cluster.hpp"

namespace jackdaw::raft {
namespace {

class slow_cluster : public testing::cluster {
 public:
  // Each node's sync time and the latency are drawn from the seed.
  slow_cluster(int voters, std::uint64_t seed)
      : cluster(voters, seed), latency_(duration_of_ms(seed % 2 == 0 ? 150 : 0)) {
    settles_between_ticks = false;
    for (const auto& [id, n] : nodes)
      disks_[id].takes = duration_of_ms(std::array{0, 300, 1000, 3000}[random.below(4)]);
  }

  void step() {
    now += duration_of_ms(10);
    tick_all();
    for (auto& [id, disk] : disks_) run_disk(id, disk);
    for (auto& m : std::exchange(wire, {})) in_flight_.emplace_back(now + latency_, std::move(m));
    for (; !in_flight_.empty() && in_flight_.front().first <= now; in_flight_.pop_front())
      deliver(in_flight_.front().second);
  }
  void set_latency(duration latency) { latency_ = latency; }
  void set_sync_time(duration time) {
    for (auto& [id, disk] : disks_) disk.takes = time;
  }

  // The leader once it has committed an entry of its term; 0 if there is none in time.
  int run_until_elected(duration limit = std::chrono::seconds(30)) {
    for (const auto end = now + limit; now < end;) {
      step();
      if (leader() != 0 && raft(leader()).has_committed_in_term()) return leader();
    }
    return 0;
  }

 private:
  struct slow_disk {
    duration takes{};
    time_point done_at{};
    std::size_t writes = 0;  // covered by the running sync
  };

  void run_disk(broker_id id, slow_disk& disk) {
    if (!nodes.at(id).raft || now < disk.done_at) return;
    if (disk.writes != 0) sync(id, disk.writes);
    disk.writes = nodes.at(id).disk->pending();
    if (disk.writes != 0) disk.done_at = now + disk.takes;
  }

  duration latency_;
  std::map<broker_id, slow_disk> disks_;
  std::deque<std::pair<time_point, message>> in_flight_;
};

TEST(slow_election, new_cluster_elects_a_leader) {
  for (std::uint64_t seed = 0; seed < 60; ++seed)
    EXPECT_NE(slow_cluster(seed % 3 == 0 ? 5 : 3, seed).run_until_elected(), 0) << seed;
}

TEST(slow_election, survivors_elect_a_leader) {
  for (std::uint64_t seed = 0; seed < 60; ++seed) {
    slow_cluster c(seed % 3 == 0 ? 5 : 3, seed);
    const int killed = c.elect();
    c.advance(duration_of_ms(500));
    c.crash(killed);
    for (auto& [id, n] : c.nodes) {
      if (n.raft) n.raft->peer_changed(broker_id{killed}, false, c.now);
    }
    EXPECT_NE(c.run_until_elected(), 0) << seed;
  }
}

TEST(slow_election, voters_that_all_reject_each_other_back_off) {
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    slow_cluster c(3, seed);
    ASSERT_NE(c.elect(), 0);
    c.advance(duration_of_ms(500));
    for (const int id : {1, 2, 3}) c.restart(id);
    c.set_latency(duration_of_ms(350));
    c.set_sync_time(duration_of_ms(2000));
    EXPECT_NE(c.run_until_elected(std::chrono::seconds(45)), 0) << seed;
  }
}

TEST(slow_election, first_leader_keeps_its_term_under_load) {
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    slow_cluster c(3, seed);
    const int leader = c.run_until_elected();
    for (int i = 0; i < 1000; ++i, c.step()) ASSERT_TRUE(c.propose(leader, "x")) << seed;
  }
}

TEST(slow_election, leadership_transfer_waits_for_the_successors_disk) {
  slow_cluster c(3, 2);
  c.set_sync_time(duration_of_ms(1000));
  const int leader = c.run_until_elected();
  const int successor = leader % 3 + 1;
  for (int i = 0; i < 500; ++i, c.step()) ASSERT_TRUE(c.propose(leader, "x"));
  ASSERT_TRUE(c.raft(leader).transfer_leadership(broker_id{successor}, c.now));
  for (int i = 0; i < 1000; ++i) c.step();
  EXPECT_EQ(c.leader(), successor);
}

TEST(slow_election, pending_vote_does_not_cancel_fast_failover) {
  testing::cluster c(5);
  ASSERT_EQ(c.elect(), 1);
  c.advance(duration_of_ms(500));
  c.full_disks.insert(broker_id{3});
  ASSERT_TRUE(c.raft(1).transfer_leadership(broker_id{2}, c.now));
  c.advance(duration_of_ms(200));
  ASSERT_EQ(c.raft(3).leader(), broker_id{2});
  c.crash(2);
  c.raft(3).peer_changed(broker_id{2}, false, c.now);
  c.advance(duration_of_ms(100));
  c.full_disks.clear();
  c.settle();
  EXPECT_LT(c.raft(3).wake_at(), c.now + duration_of_ms(100));
}

TEST(slow_election, snapshot_retries_back_off) {
  testing::cluster c(3);
  c.config.entries_behind_snapshot = 0;
  c.restart(1);
  ASSERT_EQ(c.elect(), 1);
  c.crash(3);
  ASSERT_TRUE(c.propose(1, "x"));
  c.advance(duration_of_ms(200));
  c.take_snapshot(1);
  c.raft(1).step({broker_id{9}, broker_id{1}, {}, observe_request{}}, c.now);
  c.advance(duration_of_ms(3500));
  EXPECT_GT(c.raft(1).followers().at(broker_id{9}).snapshot_retry, c.now + duration_of_ms(3000));
}

TEST(slow_election, duplicate_vote_does_not_reelect_a_leader_that_stepped_down) {
  testing::cluster c(3);
  const int leader = c.elect();
  const int voter = leader % 3 + 1;
  const auto term = c.raft(leader).term();
  c.isolate(leader);
  c.advance(duration_of_ms(5000));
  ASSERT_EQ(c.raft(leader).role(), node_role::pre_candidate);
  c.raft(leader).step({broker_id{voter}, broker_id{leader}, term, vote_response{false, true}, c.node(voter).directory},
                      c.now);
  EXPECT_FALSE(c.raft(leader).is_leader());
}

}  // namespace
}  // namespace jackdaw::raft
