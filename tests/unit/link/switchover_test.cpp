// When a mirror can be promoted, fenced or failed back, and when its link causes an event.
#include "jackdaw/link/switchover.hpp"

#include <gtest/gtest.h>

#include "jackdaw/link/health.hpp"
#include "jackdaw/link/sync_plan.hpp"

namespace jackdaw::link::switchover_test {
namespace {

using std::chrono::seconds;

class link_promotion : public ::testing::Test {
 protected:
  std::string obstacle() const { return promotion_verdict(local_, source_, seconds(2)).message; }

  std::vector<partition_progress> local_{{broker_id{1}, offset{9}, offset{9}, offset{9}, offset{9}, 0, 2000, {}}};
  std::vector<source_offsets> source_{{no_offset, offset{9}, offset{9}}};
};

TEST_F(link_promotion, is_ready_after_the_quiet_period) {
  EXPECT_EQ(promotion_verdict(local_, source_, seconds(2)).outcome, topic_outcome::ready);
  local_[0].idle_ms = 1999;
  EXPECT_EQ(obstacle(), "partition 0: the source received writes in the last 2000 ms");
}

TEST_F(link_promotion, waits_for_writes_above_a_stalled_high_watermark) {
  source_[0].end = offset{12};
  EXPECT_EQ(obstacle(), "partition 0: the source is still receiving or replicating writes");
}

TEST_F(link_promotion, waits_for_open_transactions) {
  source_[0].last_stable = offset{4};
  EXPECT_EQ(obstacle(), "partition 0: a transaction is open at the source since offset 4");
}

TEST_F(link_promotion, waits_for_the_mirrors_followers) {
  local_[0].high_watermark = offset{8};
  EXPECT_EQ(obstacle(), "partition 0: the mirror's followers are still copying records");
}

TEST_F(link_promotion, waits_for_new_partitions_and_unknown_offsets) {
  source_[0].end = no_offset;
  EXPECT_EQ(obstacle(), "partition 0: the source did not return its end offset");
  source_.resize(2);
  EXPECT_EQ(obstacle(), "the source has 2 partitions, but the mirror has 1");
}

TEST_F(link_promotion, the_lag_is_never_negative_and_saturates) {
  local_[0].source_end = offset{5};
  EXPECT_EQ(lag_of(local_).records, 0);
  local_[0].source_end = offset{INT64_MAX};
  local_.push_back(local_[0]);
  local_.emplace_back();
  EXPECT_EQ(lag_of(local_).records, INT64_MAX);
  EXPECT_EQ(lag_of(local_).unknown_partitions, 1);
}

TEST(link_fence, must_not_be_a_topics_first_acl) {
  auto prefixed = fence_of("ord");
  prefixed.pattern = metadata::pattern_type::prefixed;
  const topic_acls acls({prefixed, fence_of("payments")});
  EXPECT_EQ(fence_verdict(acls, "orders").outcome, topic_outcome::ready);
  EXPECT_EQ(fence_verdict(acls, "or").outcome, topic_outcome::rejected);
  EXPECT_EQ(fence_verdict(topic_acls({fence_of("*")}), "or").outcome, topic_outcome::ready);
  EXPECT_TRUE(acls.has_fence("payments"));
  EXPECT_FALSE(acls.has_fence("orders"));
}

TEST(link_updates, stay_within_the_controllers_limit_for_one_request) {
  std::vector<mirror_update> updates;
  for (const std::int32_t partitions : {4, 6, 1, 25, 3}) updates.emplace_back().partition_count = partitions;
  std::vector<std::vector<std::int32_t>> counts;
  for (const auto& request : split_updates(*metadata::image::empty(), updates, 10)) {
    counts.emplace_back();
    for (const auto& update : request) counts.back().push_back(update.partition_count);
  }
  EXPECT_EQ(counts, (std::vector<std::vector<std::int32_t>>{{4, 6}, {1}, {10}, {3}}));
}

TEST(link_failback, keeps_nothing_if_the_source_has_deleted_the_fork) {
  const metadata::fork_point fork{leader_epoch{4}, offset{50}};
  EXPECT_EQ(fork_point_of(fork, {offset{0}, no_offset, offset{60}}), fork);
  EXPECT_EQ(fork_point_of(fork, {offset{50}, no_offset, offset{60}})->end, offset{0});
  EXPECT_FALSE(fork_point_of(fork, {offset{0}, no_offset, offset{49}}));
}

TEST(link_offsets, are_capped_at_the_mirrors_end) {
  const protocol::mirror_offsets_request::source_offset committed{{}, 0,         offset{20}, leader_epoch{6},
                                                                  "", no_offset, {}};
  EXPECT_EQ(capped_offset(committed, offset{20})->committed_leader_epoch, leader_epoch{6});
  EXPECT_EQ(capped_offset(committed, offset{15})->committed_offset, offset{15});
  EXPECT_EQ(capped_offset(committed, offset{15})->committed_leader_epoch, leader_epoch{});
  EXPECT_FALSE(capped_offset(committed, no_offset));
}

TEST(link_health, reports_lasting_problems_once) {
  health_monitor monitor;
  const time_point start;
  topic_lag total;
  total.error = "unreachable";
  EXPECT_FALSE(monitor.observe(total, start));
  EXPECT_EQ(monitor.observe(total, start + seconds(30)), health::failing);
  EXPECT_FALSE(monitor.observe(total, start + seconds(40)));
  total.error.clear();
  total.ms = 61'000;
  EXPECT_EQ(monitor.observe(total, start + seconds(50)), health::lagging);
  total.ms = 59'000;
  EXPECT_FALSE(monitor.observe(total, start + seconds(60)));
  total.ms = 0;
  EXPECT_EQ(monitor.observe(total, start + seconds(70)), health::good);
}

}  // namespace
}  // namespace jackdaw::link::switchover_test
