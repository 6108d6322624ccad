#include "jackdaw/admin/history.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

// Samples `first` to `last`, with all values derived from `value`.
history_samples constant_samples(std::int64_t first, std::int64_t last, std::int32_t value) {
  history_samples samples;
  for (auto i = first; i <= last; ++i) {
    auto& sample = samples.emplace_back();
    sample.time_ms = 1'700'000'000'000 + i * 5000;
    sample.bytes_in = value;
    sample.lag = value;
    sample.lag_ms = sample.produce_p99_us = value * 1000;
  }
  return samples;
}

// The brokers get the IDs 1, 2 and so on.
cluster_history merge_numbered(const std::vector<history_samples>& samples, std::int64_t points_max) {
  std::map<broker_id, history_samples> brokers;
  std::int32_t id = 0;
  for (const auto& one : samples) brokers[broker_id{++id}] = one;
  return merge_history(brokers, points_max);
}

TEST(history, lists_the_brokers_that_each_point_lacks) {
  const auto merged = merge_numbered({constant_samples(0, 1, 10), constant_samples(1, 1, 30), history_samples{}}, 100);
  ASSERT_EQ(merged.points.size(), 2U);
  EXPECT_EQ(merged.points[0].missing_brokers, (std::vector{broker_id{2}, broker_id{3}}));
  EXPECT_EQ(merged.points[1].missing_brokers, std::vector{broker_id{3}});
}

TEST(history, adds_rates_and_lag_and_takes_the_highest_times) {
  const auto merged = merge_numbered({constant_samples(0, 1, 10), constant_samples(1, 1, 30)}, 100);
  EXPECT_EQ(merged.interval_ms, 5000);
  ASSERT_EQ(merged.points.size(), 2U);
  EXPECT_EQ(merged.points[0].brokers, 1);
  const auto& both = merged.points[1];
  EXPECT_EQ(both.brokers, 2);
  EXPECT_EQ(both.rates.bytes_in, 40);
  EXPECT_EQ(both.lag, 40);
  EXPECT_EQ(both.lag_seconds, 30);
  EXPECT_EQ(both.produce_p99_ms, 30);
  EXPECT_EQ(both.fetch_p99_ms, std::nullopt);
}

TEST(history, lag_is_unknown_if_a_broker_lacks_offsets_but_not_if_one_is_starting) {
  auto unknown = constant_samples(0, 1, -1);
  unknown[1].lacks_offsets = true;
  const auto merged = merge_numbered({unknown, constant_samples(0, 1, 30)}, 100);
  ASSERT_EQ(merged.points.size(), 2U);
  EXPECT_EQ(merged.points[0].lag, 30);
  EXPECT_EQ(merged.points[1].lag, std::nullopt);
  EXPECT_EQ(merged.points[1].lag_seconds, std::nullopt);
}

TEST(history, waits_for_a_late_broker_but_not_for_a_stalled_one) {
  EXPECT_EQ(merge_numbered({constant_samples(0, 9, 1), constant_samples(0, 8, 1)}, 100).points.size(), 9U);
  EXPECT_EQ(merge_numbered({constant_samples(0, 9, 1), constant_samples(0, 2, 1)}, 100).points.size(), 10U);
  EXPECT_TRUE(merge_numbered({history_samples{}}, 100).points.empty());
}

TEST(history, downsampling_respects_the_limit_and_preserves_rates) {
  for (std::int64_t limit = 2; limit < 800; limit += 17) {
    const auto merged = merge_numbered({constant_samples(limit, limit + 719, 8)}, limit);
    EXPECT_LE(std::ssize(merged.points), limit);
    EXPECT_GE(std::ssize(merged.points), limit / 2);
    for (const auto& point : merged.points) EXPECT_NEAR(point.rates.bytes_in, 8, 1e-9);
  }
}

}  // namespace
}  // namespace jackdaw::admin
