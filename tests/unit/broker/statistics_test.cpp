#include <gtest/gtest.h>

#include "clients/request_times.hpp"
#include "partitions/traffic_meter.hpp"
#include "statistics/stall_tracker.hpp"

namespace jackdaw::testing {
namespace {

TEST(statistics, a_meter_reports_a_steady_rate_and_then_zero) {
  const auto at = [](int second) { return time_point{std::chrono::seconds(second)}; };
  broker::traffic_meter meter;
  for (int second = 100; second < 150; ++second) {
    if (second >= 110) {
      EXPECT_EQ(std::chrono::seconds(meter.recent(at(second)).bytes_in), broker::traffic_meter::covered(at(second)));
    }
    meter.add({.bytes_in = 1}, at(second));
  }
  EXPECT_EQ(meter.recent(at(160)).bytes_in, 0U);
  meter.add({.bytes_in = 7}, at(500));
  EXPECT_EQ(meter.recent(at(500)).bytes_in, 7U);
}

TEST(statistics, committing_the_same_offset_is_no_progress) {
  broker::stall_tracker stalls;
  const auto observe = [&stalls](std::int64_t next, std::int64_t committed_ms, std::int64_t now_ms) {
    stalls.expire({now_ms});
    return stalls.observe("g", {}, {offset{next}, 0, {committed_ms}}, now_ms, 120'000, {now_ms}).stalled_ms;
  };
  EXPECT_EQ(observe(5, 1000, 3000), 2000);
  EXPECT_EQ(observe(5, 60'000, 61'000), 60'000);
  EXPECT_EQ(observe(6, 62'000, 62'500), 500);
  EXPECT_EQ(observe(6, 999'000, 1'000'000), 1000);
}

// Times are in seconds. The records that wait arrived at `arrived`; -1 means that none waits.
broker::stall_tracker::observation observe_stall(broker::stall_tracker& stalls, std::int64_t next,
                                                 std::int64_t committed, std::int64_t arrived, std::int64_t now) {
  return stalls.observe("g", {}, {offset{next}, 0, {committed * 1000}}, arrived < 0 ? 0 : (now - arrived) * 1000,
                        120'000, {now * 1000});
}

TEST(statistics, a_consumer_that_commits_rarely_is_stuck_after_two_of_its_intervals) {
  broker::stall_tracker stalls;
  observe_stall(stalls, 5, 1000, 1000, 1295);
  EXPECT_FALSE(observe_stall(stalls, 9, 1300, 1300, 1305).is_stuck);
  EXPECT_FALSE(observe_stall(stalls, 9, 1300, 1300, 1595).is_stuck);
  EXPECT_TRUE(observe_stall(stalls, 9, 1300, 1300, 1900).is_stuck);
  // An outage of a day does not hide the next failure for two days.
  EXPECT_TRUE(observe_stall(stalls, 10, 90'000, 1300, 91'800).is_stuck);
}

TEST(statistics, a_backlog_is_reported_only_while_progress_is_recent) {
  broker::stall_tracker stalls;
  EXPECT_EQ(observe_stall(stalls, 5, 1000, 700, 1001).backlog_ms, 300'000);
  EXPECT_EQ(observe_stall(stalls, 9, 1005, -1, 1006).backlog_ms, 300'000);
  EXPECT_EQ(observe_stall(stalls, 9, 1125, -1, 1126).backlog_ms, 0);
  const auto blocked = observe_stall(stalls, 9, 1300, 1130, 1301);
  EXPECT_TRUE(blocked.is_stuck);
  EXPECT_EQ(blocked.backlog_ms, 0);
}

TEST(statistics, extreme_committed_offsets_do_not_overflow_the_lag) {
  const broker::partition_end end{{}, offset{10}, offset{0}, {}, {}};
  EXPECT_EQ(broker::lag_at(end, {offset{INT64_MAX}}, {1}).records, 0);
  EXPECT_EQ(broker::lag_at(end, {offset{INT64_MIN}}, {1}).records, 11);
}

TEST(statistics, fetch_latency_excludes_long_polls_and_followers) {
  const auto at = [](int ms) { return time_point{std::chrono::milliseconds(ms)}; };
  broker::request_times times;
  times.take_sample();
  times.answered(1, 12, {}, {at(0), at(0), at(501), std::chrono::milliseconds(500)});
  times.answered(broker::request_times::followers_fetch, 12, {}, {at(0), at(0), at(501)});
  times.batch_ended(at(502));
  EXPECT_NEAR(times.take_sample().back().quantile_ms(1), 2, 0.1);
  EXPECT_EQ(times.take_sample().back().count, 0U);
}

}  // namespace
}  // namespace jackdaw::testing
