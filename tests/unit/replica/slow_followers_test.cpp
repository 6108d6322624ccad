#include "jackdaw/replica/slow_followers.hpp"

#include <gtest/gtest.h>

#include "jackdaw/replica/partition_leader.hpp"

namespace jackdaw::replica {
namespace {

using namespace std::chrono_literals;

constexpr broker_id leader{1}, healthy{2}, suspect{3};

ack_summary acks(broker_id replica, duration delay) { return {replica, delay, delay}; }

class slow_follower_rule : public ::testing::Test {
 protected:
  slow_follower_rule() { run(1s, {acks(healthy, 2ms), acks(suspect, 2ms)}); }

  // The same summaries every 100 ms.
  void run(duration time, const std::vector<ack_summary>& summaries) {
    for (const auto end = now + time; now < end;) step(summaries);
  }
  void run_silent(duration time, std::vector<ack_summary> others) {
    others.push_back({suspect});
    while ((others.back().silence += 100ms) <= time) step(others);
  }
  void step(const std::vector<ack_summary>& summaries) {
    now += 100ms;
    rule.add(summaries, now, 1s);
    rule.end_probations(now);
  }
  bool is_slow() const { return rule.slow().size() == 1 && rule.slow()[0].follower == suspect; }

  slow_followers rule{leader};
  time_point now{1h};
};

TEST_F(slow_follower_rule, finds_a_silent_follower_after_one_second) {
  run_silent(1s, {acks(healthy, 2ms)});
  ASSERT_TRUE(is_slow());
  EXPECT_EQ(rule.slow()[0].delay, 1s);
  EXPECT_LE(rule.slow()[0].other_delay, 2ms);
}

TEST_F(slow_follower_rule, finds_a_follower_whose_acknowledgements_are_all_late) {
  run(1100ms, {acks(healthy, 2ms), acks(suspect, 500ms)});
  EXPECT_TRUE(is_slow());
}

TEST_F(slow_follower_rule, adds_up_stalls_in_close_succession_only) {
  for (int i = 0; i < 10; ++i) {
    run_silent(800ms, {acks(healthy, 2ms)});
    run(2s, {acks(healthy, 2ms), acks(suspect, 2ms)});
  }
  EXPECT_TRUE(rule.slow().empty());
  for (int i = 0; i < 2; ++i) {
    run_silent(800ms, {acks(healthy, 2ms)});
    run(100ms, {acks(healthy, 2ms), acks(suspect, 2ms)});
  }
  EXPECT_TRUE(is_slow());
}

TEST_F(slow_follower_rule, ignores_delays_while_other_replicas_are_slow_too) {
  run(10s, {acks(healthy, 500ms), acks(suspect, 1500ms)});
  run(10s, {acks(leader, 500ms), acks(healthy, 2ms), acks(suspect, 1500ms)});
  EXPECT_TRUE(rule.slow().empty());
}

TEST_F(slow_follower_rule, needs_another_follower_for_comparison) {
  run(5s, {acks(suspect, 2ms)});
  run_silent(10s, {});
  EXPECT_TRUE(rule.slow().empty());
}

TEST_F(slow_follower_rule, allows_for_the_round_trip_of_a_distant_follower) {
  rule.forget(suspect, now);
  run_silent(2s, {acks(healthy, 2ms)});
  run(1min, {acks(healthy, 2ms), acks(suspect, 100ms)});
  run_silent(3s, {acks(healthy, 2ms)});  // a large batch
  EXPECT_TRUE(rule.slow().empty());
}

TEST_F(slow_follower_rule, treats_a_follower_without_any_acknowledgement_as_distant) {
  rule.forget(suspect, now);
  run_silent(8s, {acks(healthy, 2ms)});
  EXPECT_TRUE(rule.slow().empty());
  now += 1s;
  step({acks(healthy, 2ms), {.replica = suspect, .silence = 9100ms}});
  EXPECT_TRUE(is_slow());
}

TEST_F(slow_follower_rule, does_not_take_a_normal_fsync_for_distance) {
  rule.forget(suspect, now);
  run(1min, {acks(leader, 30ms), acks(healthy, 32ms), acks(suspect, 32ms)});
  run(2s, {acks(leader, 30ms), acks(healthy, 32ms), acks(suspect, 1s)});
  EXPECT_TRUE(is_slow());
}

TEST_F(slow_follower_rule, ignores_one_stuck_partition) {
  run(10s, {acks(healthy, 2ms), {suspect, 2ms, 5s, 5s}});
  EXPECT_TRUE(rule.slow().empty());
}

TEST_F(slow_follower_rule, ignores_the_backlog_of_a_busy_follower_until_it_stops) {
  run(1min, {acks(healthy, 2ms), {suspect, 2s, 2s, {}, true}});
  run_silent(4s, {acks(healthy, 2ms)});
  EXPECT_TRUE(rule.slow().empty());
  run_silent(3s, {acks(healthy, 2ms)});
  EXPECT_TRUE(is_slow());
}

TEST_F(slow_follower_rule, doubles_the_probation_after_a_relapse) {
  for (const auto probation : {10s, 20s, 40s}) {
    run_silent(2s, {acks(healthy, 2ms)});
    run(probation - 100ms, {acks(healthy, 2ms), acks(suspect, 2ms)});
    EXPECT_TRUE(is_slow());
    run(100ms, {});
    EXPECT_TRUE(rule.slow().empty());
  }
}

TEST_F(slow_follower_rule, rare_slow_writes_stop_causing_changes_after_a_few_relapses) {
  int removals = 0;
  for (int i = 0; i < 100; ++i) {
    removals += is_slow() ? 0 : 1;
    run_silent(2s, {acks(healthy, 2ms)});
    run(1min, {});
  }
  EXPECT_EQ(removals, 4);
  run(20s, {});
  EXPECT_TRUE(rule.slow().empty());
}

// ---- the ISR

std::optional<std::vector<broker_id>> proposal(const std::vector<broker_id>& isr, std::int32_t min_isr,
                                               offset suspect_end = offset{5}) {
  const std::vector replicas{leader, healthy, suspect};
  const time_point now{1h};
  partition_leader l({leader, leader_epoch{0}, 0, replicas, isr, offset{5}, offset{5}}, {min_isr, 30s}, now);
  l.appended(offset{6}, now);
  l.fetched(suspect, suspect_end, now);
  if (std::ranges::count(isr, healthy) != 0) l.fetched(healthy, offset{6}, now);
  const auto wanted = l.propose_isr(now, false, std::vector{suspect});
  return wanted ? std::optional(wanted->isr) : std::nullopt;
}

TEST(slow_follower_isr, loses_it_once_another_follower_is_ahead) {
  EXPECT_EQ(proposal({leader, healthy, suspect}, 2), (std::vector{leader, healthy}));
  EXPECT_EQ(proposal({leader, healthy, suspect}, 2, offset{6}), std::nullopt);
  EXPECT_EQ(proposal({leader, healthy}, 2, offset{6}), std::nullopt);
}

TEST(slow_follower_isr, keeps_the_minimum_and_two_replicas) {
  EXPECT_EQ(proposal({leader, healthy, suspect}, 3), std::nullopt);
  EXPECT_EQ(proposal({leader}, 1, offset{6}), (std::vector{leader, suspect}));
}

TEST(slow_follower_isr, does_not_count_a_replica_that_the_same_change_removes) {
  constexpr broker_id added{4};
  const time_point now{1h};
  const std::vector replicas{leader, added, suspect, healthy};
  const std::vector isr{leader, suspect, healthy};
  partition_leader l({leader, leader_epoch{0}, 0, replicas, isr, offset{5}, offset{5}, no_offset, 1}, {3, 30s}, now);
  l.reassigning(std::vector{added}, std::vector{healthy});
  l.appended(offset{6}, now);
  for (const auto id : {added, healthy}) l.fetched(id, offset{6}, now);
  EXPECT_EQ(l.propose_isr(now, false, std::vector{suspect}).value_or(isr_proposal{}).isr, replicas);
}

}  // namespace
}  // namespace jackdaw::replica
