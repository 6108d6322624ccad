#include "jackdaw/replica/partition_leader.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "jackdaw/base/random.hpp"
#include "jackdaw/base/replica_counts.hpp"

namespace jackdaw::replica {
namespace {

using std::chrono::seconds;
using ::testing::ElementsAre;

constexpr broker_id b1{1}, b2{2}, b3{3};
constexpr time_point t0{seconds(1000)};

partition_leader make(std::vector<broker_id> replicas, std::vector<broker_id> isr, offset end = offset{0},
                      offset hw = offset{0}, std::int32_t min_isr = 1) {
  return partition_leader({b1, leader_epoch{5}, 7, replicas, isr, end, hw}, {min_isr, seconds(30)}, t0);
}

TEST(partition_leader, alone_commits_what_it_holds) {
  auto l = make({b1}, {b1});
  EXPECT_TRUE(l.appended(offset{10}, t0));
  EXPECT_EQ(l.high_watermark(), offset{10});
  EXPECT_FALSE(l.appended(offset{10}, t0));
  EXPECT_EQ(l.check(offset{10}), acks_all::done);
  EXPECT_EQ(l.check(offset{11}), acks_all::wait);
  EXPECT_EQ(l.propose_isr(t0 + seconds(100)), std::nullopt);
  EXPECT_EQ(l.wake_at(), std::nullopt);
}

TEST(partition_leader, the_high_watermark_waits_for_the_sync_of_a_joining_follower) {
  auto l = make({b1, b2}, {b1}, offset{10}, offset{10});
  l.appended(offset{20}, t0);
  l.fetched(b2, offset{15}, t0);
  l.has_fetched_to(b2, offset{20}, t0, {});
  EXPECT_FALSE(l.appended(offset{30}, t0));
  EXPECT_EQ(l.propose_isr(t0), std::nullopt);
  l.fetched(b2, offset{20}, t0);
  EXPECT_THAT(l.propose_isr(t0).value().isr, ElementsAre(b1, b2));
}

TEST(partition_leader, a_joining_follower_whose_sync_hangs_delays_the_high_watermark_only_briefly) {
  auto l = make({b1, b2}, {b1}, offset{20}, offset{20});
  l.fetched(b2, offset{15}, t0);
  l.has_fetched_to(b2, offset{20}, t0, {});
  l.appended(offset{30}, t0);
  EXPECT_LT(l.wake_at().value(), t0 + seconds(1));
  EXPECT_TRUE(l.time_passed(l.wake_at().value()));
  l.has_fetched_to(b2, offset{30}, t0 + seconds(1), {});
  EXPECT_TRUE(l.appended(offset{40}, t0 + seconds(1)));
}

TEST(partition_leader, one_replica_satisfies_any_min_insync_replicas) {
  auto l = make({b1}, {b1}, offset{0}, offset{0}, 2);
  EXPECT_TRUE(l.has_enough_replicas());
  EXPECT_TRUE(l.appended(offset{3}, t0));
}

TEST(partition_leader, default_min_isr_is_2_from_three_replicas) {
  auto l = make({b1, b2}, {b1}, offset{0}, offset{0}, unset_min_isr);
  l.isr_decided(std::vector{b1, b2, b3}, std::vector{b1}, 8, t0, 1);
  EXPECT_TRUE(l.has_enough_replicas());
  l.isr_decided(std::vector{b1, b2, b3}, std::vector{b1}, 9, t0, 0);
  EXPECT_FALSE(l.has_enough_replicas());
}

TEST(partition_leader, an_adding_replica_does_not_raise_the_minimum_isr) {
  auto l = make({b1}, {b1}, offset{0}, offset{0}, 2);
  l.isr_decided(std::vector{b2, b1}, std::vector{b1}, 8, t0, 1);
  EXPECT_TRUE(l.appended(offset{3}, t0));
  EXPECT_EQ(l.check(offset{3}), acks_all::done);
  l.isr_decided(std::vector{b2, b1}, std::vector{b1}, 9, t0, 0);
  EXPECT_FALSE(l.has_enough_replicas());
}

TEST(partition_leader, committed_is_what_the_slowest_of_the_isr_has) {
  auto l = make({b1, b2, b3}, {b1, b2, b3});
  EXPECT_FALSE(l.appended(offset{10}, t0));
  EXPECT_FALSE(l.fetched(b2, offset{10}, t0));
  EXPECT_FALSE(l.follower_end(b3).has_value());
  EXPECT_TRUE(l.fetched(b3, offset{4}, t0));
  EXPECT_EQ(l.high_watermark(), offset{4});
  EXPECT_EQ(l.follower_end(b3), offset{4});
  EXPECT_TRUE(l.fetched(b3, offset{10}, t0));
  EXPECT_EQ(l.high_watermark(), offset{10});
  EXPECT_FALSE(l.fetched(b3, offset{2}, t0));
  EXPECT_EQ(l.high_watermark(), offset{10}) << "never backwards";
  EXPECT_FALSE(l.fetched(broker_id{9}, offset{2}, t0));
}

TEST(partition_leader, a_follower_is_active_only_while_it_makes_progress) {
  auto l = make({b1, b2, b3}, {b1}, offset{100}, offset{100});
  EXPECT_EQ(l.slowest_active_end(t0, seconds(10)), std::nullopt);
  l.fetched(b2, offset{5}, t0);
  l.fetched(b3, offset{20}, t0);
  l.fetched(b2, offset{5}, t0 + seconds(9));
  l.fetched(b3, offset{30}, t0 + seconds(9));
  EXPECT_EQ(l.slowest_active_end(t0 + seconds(10), seconds(10)), offset{5});
  EXPECT_EQ(l.slowest_active_end(t0 + seconds(11), seconds(10)), offset{30});
  EXPECT_EQ(l.slowest_active_end(t0 + seconds(20), seconds(10)), std::nullopt);
}

TEST(partition_leader, the_low_watermark_is_that_of_whoever_is_in_sync) {
  auto l = make({b1, b2, b3}, {b1, b2});
  EXPECT_EQ(l.low_watermark(offset{5}), no_offset) << "b2 hasn't said";
  l.log_starts_at(b2, offset{3});
  l.log_starts_at(b3, offset{0});
  EXPECT_EQ(l.low_watermark(offset{5}), offset{3});
  l.log_starts_at(b2, offset{5});
  EXPECT_EQ(l.low_watermark(offset{5}), offset{5});
  l.isr_decided(std::vector{b1, b2, b3}, std::vector{b1, b2, b3}, 8, t0);
  EXPECT_EQ(l.low_watermark(offset{5}), offset{0});
}

TEST(partition_leader, a_silent_follower_is_proposed_out_after_the_lag_time) {
  auto l = make({b1, b2, b3}, {b1, b2, b3});
  l.appended(offset{10}, t0);
  l.fetched(b2, offset{10}, t0 + seconds(20));
  EXPECT_EQ(l.propose_isr(t0 + seconds(30)), std::nullopt);
  EXPECT_EQ(l.wake_at(), t0 + seconds(30) + duration(1));
  const auto p = l.propose_isr(t0 + seconds(31));
  ASSERT_TRUE(p.has_value());
  EXPECT_THAT(p->isr, ElementsAre(b1, b2));
  EXPECT_EQ(p->partition_epoch, 7);
  EXPECT_EQ(l.propose_isr(t0 + seconds(40)), std::nullopt) << "one proposal at a time";
  EXPECT_EQ(l.high_watermark(), offset{0}) << "b3 counts until it is decided";
  const std::vector replicas{b1, b2, b3};
  EXPECT_TRUE(l.isr_decided(replicas, p->isr, 8, t0 + seconds(31)));
  EXPECT_EQ(l.high_watermark(), offset{10});
  EXPECT_THAT(l.isr(), ElementsAre(b1, b2));
  EXPECT_EQ(l.partition_epoch(), 8);
}

TEST(partition_leader, a_follower_that_fetches_steadily_behind_a_busy_leader_stays) {
  auto l = make({b1, b2}, {b1, b2});
  for (int s = 1; s <= 100; ++s) {
    l.appended(offset{s * 10}, t0);
    l.fetched(b2, offset{(s - 1) * 10}, t0 + seconds(s));  // always what the log held at the last fetch
    EXPECT_EQ(l.propose_isr(t0 + seconds(s)), std::nullopt) << s;
  }
}

TEST(partition_leader, a_follower_that_falls_ever_further_behind_leaves) {
  auto l = make({b1, b2}, {b1, b2});
  int left_at = 0;
  for (int s = 1; s <= 100 && left_at == 0; ++s) {
    l.appended(offset{s * 10}, t0);
    l.fetched(b2, offset{s * 5}, t0 + seconds(s));
    if (l.propose_isr(t0 + seconds(s))) left_at = s;
  }
  EXPECT_GT(left_at, 30);
  EXPECT_LT(left_at, 40);
}

TEST(partition_leader, a_follower_that_has_all_committed_records_is_proposed_in) {
  auto l = make({b1, b2}, {b1}, offset{5}, offset{5});
  l.appended(offset{10}, t0);
  EXPECT_EQ(l.high_watermark(), offset{10});
  l.fetched(b2, offset{9}, t0);
  EXPECT_EQ(l.propose_isr(t0), std::nullopt);
  l.fetched(b2, offset{10}, t0);
  const auto p = l.propose_isr(t0);
  ASSERT_TRUE(p.has_value());
  EXPECT_THAT(p->isr, ElementsAre(b1, b2));
  EXPECT_FALSE(l.appended(offset{12}, t0)) << "proposed members hold the high watermark, they may be members already";
  EXPECT_TRUE(l.isr_refused(p->number, t0));
  EXPECT_EQ(l.high_watermark(), offset{12});
}

TEST(partition_leader, a_member_that_has_lost_committed_records_leaves_until_it_has_them_again) {
  auto l = make({b1, b2, b3}, {b1, b2, b3});
  l.appended(offset{10}, t0);
  l.fetched(b2, offset{10}, t0);
  l.fetched(b3, offset{10}, t0);
  l.fetched(b2, offset{9}, t0);
  const auto without = l.propose_isr(t0);
  ASSERT_TRUE(without.has_value());
  EXPECT_THAT(without->isr, ElementsAre(b1, b3));
  l.isr_decided(std::vector{b1, b2, b3}, without->isr, 8, t0);
  EXPECT_EQ(l.propose_isr(t0), std::nullopt);
  l.fetched(b2, offset{10}, t0);
  const auto with = l.propose_isr(t0);
  ASSERT_TRUE(with.has_value());
  EXPECT_THAT(with->isr, ElementsAre(b1, b2, b3));
}

TEST(partition_leader, a_follower_short_of_the_epochs_start_may_not_join) {
  auto l = make({b1, b2, b3}, {b1, b3}, offset{10}, offset{4});
  l.fetched(b2, offset{6}, t0);
  EXPECT_EQ(l.propose_isr(t0), std::nullopt);
  l.fetched(b2, offset{10}, t0);
  EXPECT_TRUE(l.propose_isr(t0).has_value());
}

TEST(partition_leader, a_follower_that_left_because_it_is_silent_does_not_join_while_the_high_watermark_stands_still) {
  auto l = make({b1, b2, b3}, {b1, b2, b3}, offset{0}, offset{0}, 3);
  l.fetched(b2, offset{0}, t0);
  l.fetched(b3, offset{0}, t0);
  l.appended(offset{10}, t0);
  l.fetched(b2, offset{10}, t0 + seconds(31));
  const auto out = l.propose_isr(t0 + seconds(31));
  ASSERT_TRUE(out.has_value());
  EXPECT_THAT(out->isr, ElementsAre(b1, b2));
  const std::vector replicas{b1, b2, b3};
  l.isr_decided(replicas, out->isr, 8, t0 + seconds(31));
  l.fetched(b2, offset{10}, t0 + seconds(32));
  EXPECT_EQ(l.high_watermark(), offset{0});
  EXPECT_EQ(l.propose_isr(t0 + seconds(32)), std::nullopt) << "b3 has all that is committed, but is away";
  l.fetched(b3, offset{10}, t0 + seconds(33));
  const auto in = l.propose_isr(t0 + seconds(33));
  ASSERT_TRUE(in.has_value());
  EXPECT_THAT(in->isr, ElementsAre(b1, b2, b3));
}

TEST(partition_leader, a_proposal_says_by_which_registration_each_fetched) {
  auto l = make({b1, b2}, {b1});
  l.fetched(b2, offset{0}, t0, broker_epoch{12});
  EXPECT_EQ(l.follower_epoch(b2), broker_epoch{12});
  const auto p = l.propose_isr(t0);
  ASSERT_TRUE(p.has_value());
  EXPECT_THAT(p->epochs, ElementsAre(broker_epoch{}, broker_epoch{12}));
}

TEST(partition_leader, who_had_everything_and_was_not_asked_to_fetch_has_the_whole_time_when_records_come) {
  auto l = make({b1, b2}, {b1, b2});
  l.fetched(b2, offset{0}, t0);
  l.appended(offset{10}, t0 + seconds(3600));
  EXPECT_EQ(l.wake_at(), t0 + seconds(3630) + duration(1));
  EXPECT_EQ(l.propose_isr(t0 + seconds(3630)), std::nullopt);
  l.appended(offset{20}, t0 + seconds(3620));
  EXPECT_TRUE(l.propose_isr(t0 + seconds(3631)).has_value()) << "more records don't give it more time";
}

TEST(partition_leader, what_was_refused_is_proposed_again_by_time_alone) {
  auto l = make({b1, b2}, {b1});
  l.fetched(b2, offset{0}, t0);
  const auto p = l.propose_isr(t0);
  ASSERT_TRUE(p.has_value());
  EXPECT_EQ(l.wake_at(), std::nullopt);
  l.isr_refused(p->number, t0);
  const auto again = l.wake_at();
  ASSERT_TRUE(again.has_value());
  EXPECT_GT(*again, t0);
  l.eligible(b2, false);
  EXPECT_EQ(l.propose_isr(*again), std::nullopt);
  EXPECT_EQ(l.wake_at(), std::nullopt) << "somebody will say when it may";
}

TEST(partition_leader, a_late_refusal_does_not_count_for_the_next_proposal) {
  auto l = make({b1, b2, b3}, {b1});
  l.fetched(b2, offset{0}, t0);
  const auto first = l.propose_isr(t0);
  ASSERT_TRUE(first.has_value());
  const std::vector replicas{b1, b2, b3};
  const std::vector isr{b1};
  l.isr_decided(replicas, isr, 8, t0);
  const auto next = l.propose_isr(t0);
  ASSERT_TRUE(next.has_value());
  EXPECT_FALSE(l.isr_refused(first->number, t0));
  EXPECT_FALSE(l.appended(offset{5}, t0)) << "b2 may be in sync by now, and hasn't got these records";
  EXPECT_TRUE(l.isr_refused(next->number, t0));
}

TEST(partition_leader, fenced_followers_are_not_proposed) {
  auto l = make({b1, b2}, {b1});
  l.eligible(b2, false);
  l.fetched(b2, offset{0}, t0);
  EXPECT_EQ(l.propose_isr(t0), std::nullopt);
  l.eligible(b2, true);
  EXPECT_TRUE(l.propose_isr(t0).has_value());
}

TEST(partition_leader, under_min_insync_replicas_nothing_is_committed) {
  auto l = make({b1, b2, b3}, {b1}, offset{0}, offset{0}, 2);
  EXPECT_FALSE(l.has_enough_replicas());
  EXPECT_FALSE(l.appended(offset{5}, t0));
  EXPECT_EQ(l.check(offset{5}), acks_all::wait);
  EXPECT_TRUE(l.settings_changed({1, seconds(30)}));
  EXPECT_EQ(l.high_watermark(), offset{5});
}

TEST(partition_leader, committed_with_too_few_in_sync_is_said) {
  auto l = make({b1, b2}, {b1, b2}, offset{0}, offset{0}, 2);
  l.appended(offset{5}, t0);
  l.fetched(b2, offset{5}, t0);
  EXPECT_EQ(l.check(offset{5}), acks_all::done);
  const std::vector replicas{b1, b2};
  const std::vector isr{b1};
  l.isr_decided(replicas, isr, 8, t0);
  EXPECT_EQ(l.check(offset{5}), acks_all::not_enough_replicas);
}

TEST(partition_leader, random_events_keep_the_high_watermark_under_every_isr_member) {
  const std::uint64_t seed = 20;
  random_source random(seed);
  for (int round = 0; round < 200; ++round) {
    const std::vector replicas{b1, b2, b3};
    auto l = make(replicas, replicas, offset{0}, offset{0}, 1 + static_cast<std::int32_t>(random.below(3)));
    offset ends[4]{};
    std::optional<isr_proposal> out;
    time_point now = t0;
    offset high{0};
    std::int32_t epoch = 7;
    for (int step = 0; step < 200; ++step) {
      now += seconds(random.below(10));
      switch (random.below(5)) {
        case 0:
          ends[1] = ends[1] + static_cast<std::int64_t>(random.below(5));
          l.appended(ends[1], t0);
          break;
        case 1:
        case 2: {
          const auto who = 2 + random.below(2);
          ends[who] = std::min(ends[1], ends[who] + static_cast<std::int64_t>(random.below(8)));
          l.fetched(broker_id{static_cast<std::int32_t>(who)}, ends[who], now);
          break;
        }
        case 3:
          if (auto p = l.propose_isr(now)) out = p;
          break;
        case 4:
          if (out && random.one_in(2)) {
            l.isr_decided(replicas, out->isr, ++epoch, now);
          } else if (out) {
            l.isr_refused(out->number, now);
          }
          out.reset();
          break;
      }
      ASSERT_GE(l.high_watermark(), high) << "seed " << seed << " round " << round << " step " << step;
      if (l.high_watermark() > high) {
        for (const broker_id id : l.isr()) ASSERT_LE(l.high_watermark(), ends[id.value()]) << "seed " << seed;
        high = l.high_watermark();
      }
    }
  }
}

}  // namespace
}  // namespace jackdaw::replica
