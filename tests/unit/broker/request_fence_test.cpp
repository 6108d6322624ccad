// The rules by which the active controller rejects outdated requests.
#include "controller/request_fence.hpp"

#include <gtest/gtest.h>

namespace jackdaw::broker {
namespace {

class request_fence_rules : public ::testing::Test {
 protected:
  static time_point at(int ms) { return time_point(std::chrono::milliseconds(10'000 + ms)); }
  static fenced_request sent(fence_rule rule, std::uint64_t connection, int arrived_ms, std::uint64_t sequence = 1) {
    return {request_stamp{connection, sequence, at(arrived_ms), at(arrived_ms)}, raft_term{3}, rule, {7}};
  }
  static fenced_request after_silence(fenced_request r, int from_ms) {
    r.stamp->sent_after = at(from_ms);
    return r;
  }
  static fenced_request rechecked(fenced_request r) {
    r.stamp->is_rechecked = true;
    return r;
  }
  bool admits(const fenced_request& r, int now_ms) { return fence.admit(r, at(now_ms)) == fence_verdict::admitted; }

  request_fence fence{raft_term{3}, at(0)};
};

TEST_F(request_fence_rules, rejects_a_request_that_its_retry_overtook) {
  for (const auto rule : {fence_rule::shared, fence_rule::exclusive, fence_rule::transaction}) {
    ASSERT_TRUE(admits(sent(rule, 2, 2000), 2001));
    EXPECT_FALSE(admits(sent(rule, 1, 100), 4000));
    EXPECT_FALSE(admits(rechecked(sent(rule, 1, 100)), 4100));
  }
}

TEST_F(request_fence_rules, admits_a_slow_request_that_nothing_overtook) {
  ASSERT_TRUE(admits(sent(fence_rule::transaction, 2, 50), 51));
  EXPECT_TRUE(admits(sent(fence_rule::transaction, 1, 100), 60'000));
}

TEST_F(request_fence_rules, orders_the_requests_of_one_connection) {
  ASSERT_TRUE(admits(sent(fence_rule::exclusive, 1, 101, 2), 102));
  EXPECT_TRUE(admits(sent(fence_rule::exclusive, 1, 101, 2), 103));
  EXPECT_FALSE(admits(sent(fence_rule::exclusive, 1, 100, 1), 104));
}

TEST_F(request_fence_rules, rejects_the_requests_behind_a_rejected_one_until_its_second_attempt) {
  ASSERT_TRUE(admits(sent(fence_rule::shared, 2, 2000), 2001));
  const auto first = after_silence(sent(fence_rule::shared, 1, 4000, 1), 100);
  auto read = sent(fence_rule::none, 1, 4001, 2);
  read.keys.clear();
  ASSERT_FALSE(admits(first, 4001));
  EXPECT_FALSE(admits(read, 4002));
  EXPECT_TRUE(admits(rechecked(first), 4101));
  EXPECT_TRUE(admits(read, 4102));
}

TEST_F(request_fence_rules, rechecks_a_request_whose_silence_began_under_an_earlier_controller) {
  fence_key key = 0;
  for (const auto rule : {fence_rule::shared, fence_rule::exclusive, fence_rule::transaction}) {
    auto r = after_silence(sent(rule, ++key, 1000), -2000);
    r.keys = {key};
    EXPECT_FALSE(admits(r, 1001));
    EXPECT_TRUE(admits(rechecked(r), 1101));
  }
  EXPECT_TRUE(admits(after_silence(sent(fence_rule::exclusive, 9, 130'000), -2000), 130'001));
}

TEST_F(request_fence_rules, admits_concurrent_users_of_a_shared_key_and_remembers_the_latest) {
  ASSERT_TRUE(admits(sent(fence_rule::shared, 2, 1000), 1001));
  EXPECT_TRUE(admits(sent(fence_rule::shared, 1, 990), 1002));
  EXPECT_TRUE(admits(rechecked(sent(fence_rule::shared, 3, 600)), 5000));
  EXPECT_FALSE(admits(rechecked(sent(fence_rule::shared, 4, 400)), 5001));
}

TEST_F(request_fence_rules, an_open_connection_excuses_a_silence_except_in_transactions) {
  ASSERT_TRUE(admits(sent(fence_rule::exclusive, 2, 2000), 2001));
  EXPECT_FALSE(admits(rechecked(after_silence(sent(fence_rule::transaction, 1, 4000), 100)), 4001));
  const auto commit = after_silence(sent(fence_rule::exclusive, 1, 4000), 100);
  EXPECT_FALSE(admits(commit, 4001));
  EXPECT_TRUE(admits(rechecked(commit), 4101));
}

TEST_F(request_fence_rules, rejects_offsets_of_a_transaction_that_has_completed_since) {
  ASSERT_TRUE(admits(sent(fence_rule::transaction, 2, 2000), 2001));
  auto offsets = sent(fence_rule::transaction, 1, 100);
  offsets.keys = {8};
  offsets.superseded_by = 7;
  EXPECT_FALSE(admits(offsets, 4000));
}

TEST_F(request_fence_rules, a_request_that_is_never_retried_may_precede_the_history) {
  auto r = rechecked(sent(fence_rule::transaction, 1, -2000));
  EXPECT_FALSE(admits(r, 10));
  r.stamp->is_never_retried = true;
  EXPECT_TRUE(admits(r, 11));
}

TEST_F(request_fence_rules, rejects_what_it_cannot_check) {
  EXPECT_FALSE(admits(sent(fence_rule::exclusive, 1, -2000), 10));
  auto other = sent(fence_rule::exclusive, 1, 10);
  other.term = raft_term{2};
  EXPECT_EQ(fence.admit(other, at(11)), fence_verdict::other_epoch);

  ASSERT_TRUE(admits(sent(fence_rule::exclusive, 2, 2000), 2001));
  auto many = sent(fence_rule::exclusive, 3, 3000);
  many.keys.clear();
  for (fence_key key = 100; key < 300'000; ++key) many.keys.push_back(key);
  ASSERT_TRUE(admits(many, 3001));
  EXPECT_FALSE(admits(sent(fence_rule::exclusive, 1, 100), 4000));
  EXPECT_TRUE(admits(sent(fence_rule::exclusive, 1, 4000), 4001));
}

TEST_F(request_fence_rules, a_burst_after_a_silence_may_be_as_old_as_the_silence) {
  send_time_bound bound(at(0));
  EXPECT_EQ(bound.on_request(at(10)), at(10));
  EXPECT_EQ(bound.on_request(at(3000)), at(10));
  EXPECT_EQ(bound.on_request(at(3150)), at(10));
  EXPECT_EQ(bound.on_request(at(3300)), at(3300));
}

TEST_F(request_fence_rules, the_fastest_recent_message_sets_the_clock_offset) {
  leader_clock clock;
  const auto translated = [&clock](int ms) { return clock.translate({.arrived = at(ms)}).arrived; };
  clock.on_message(raft_term{3}, at(5000), at(10));
  clock.on_message(raft_term{3}, at(5100), at(400));
  EXPECT_EQ(translated(500), at(5490));
  clock.on_message(raft_term{4}, at(0), at(600));
  EXPECT_EQ(translated(700), at(100));
}

}  // namespace
}  // namespace jackdaw::broker
