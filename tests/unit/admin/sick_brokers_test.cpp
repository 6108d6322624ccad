#include "jackdaw/admin/sick_brokers.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "diagnosis/diagnosis_deadline.hpp"
#include "jackdaw/admin/health_findings.hpp"
#include "jackdaw/admin/partition_health.hpp"

namespace jackdaw::admin {
namespace {

class sick_broker : public ::testing::Test {
 protected:
  static constexpr broker_id b1{1};
  static constexpr broker_id b2{2};
  static constexpr broker_id b3{3};

  std::string problem_names() const {
    std::string out;
    for (const auto& problem : sick_broker_problems(sick_)) out += std::string(out.empty() ? "" : " ") + problem.name;
    return out;
  }
  std::string first_problem() const { return sick_broker_problems(sick_).at(0).found.sentence(); }
  std::string explained(const partition_state& p, const std::set<broker_id>& up) const {
    std::string out;
    for (const auto& found : explain({p}, up, sick_)) out += found.paragraph();
    return out;
  }

  sick_brokers sick_;
};

TEST_F(sick_broker, exclusion_has_its_reporters_and_delays) {
  sick_.excluded[b3] = {b1, b2};
  sick_.unresponsive = {b3};
  sick_.slow = {{b1, b3, 1200, 4, 3000}, {b2, b3, 1300, 5, 3000}};
  EXPECT_EQ(problem_names(), "broker_excluded");
  EXPECT_THAT(first_problem(),
              ::testing::StartsWith("Broker 3 is excluded and not responding: brokers 1 and 2 reported"));
  EXPECT_THAT(first_problem(), ::testing::HasSubstr("broker 2 waited up to 1300 ms for broker 3 and 5 ms"));
}

TEST_F(sick_broker, mutual_reports_are_one_network_problem) {
  sick_.slow = {{b1, b3, 1200, 4, 0}};
  EXPECT_THAT(first_problem(), ::testing::StartsWith("Broker 3 is a slow follower of broker 1"));
  sick_.slow.push_back({b3, b1, 1100, 4, 0});
  EXPECT_EQ(problem_names(), "network_slow");
  EXPECT_THAT(first_problem(), ::testing::HasSubstr("between brokers 1 and 3"));
}

TEST_F(sick_broker, waiting_writes_are_reported_without_any_removal) {
  sick_.awaited = {{b1, b3, 4, 2300}, {b3, b3, 1, 1500}, {b2, b2, 0, 1000}};
  EXPECT_EQ(problem_names(), "writes_waiting writes_waiting");
  EXPECT_THAT(first_problem(), ::testing::HasSubstr("for broker 2: one of its shards has been stalled"));
  EXPECT_EQ(
      sick_broker_problems(sick_)[1].found.why,
      "up to 2300 ms in 4 partitions led by broker 1; up to 1500 ms for its own fsync in 1 partition that it leads");
}

TEST_F(sick_broker, own_view_blames_no_healthy_broker) {
  sick_brokers healthy;
  healthy.excluded[b3] = {b1, b2};
  sick_brokers own;
  own.unresponsive = {b1};
  own.slow = {{b3, b2, 1200, 4, 0}};
  sick_ = merge_views({healthy, healthy, own});
  EXPECT_EQ(sick_.suspects(), std::set{b3});
}

TEST_F(sick_broker, exclusion_explains_its_partitions) {
  sick_.excluded[b3] = {b1, b2};
  const auto removed = explained({"t", partition_id{0}, b1, {b3, b1, b2}, {b1, b2}, {}}, {b1, b2, b3});
  EXPECT_THAT(removed, ::testing::HasSubstr("under-replicated: broker 3 is excluded"));
  const auto in_sync = explained({"t", partition_id{0}, b1, {b3, b1}, {b1, b3}, {}}, {b1, b2, b3});
  EXPECT_THAT(in_sync, ::testing::HasSubstr("instead of 3, which is excluded"));
  EXPECT_THAT(removed + in_sync, ::testing::Not(::testing::HasSubstr("elect")));
}

TEST_F(sick_broker, frozen_broker_is_not_down_and_keeps_its_disk) {
  const partition_state replicated{"t", partition_id{0}, b1, {b1, b2, b3}, {b1, b2}, {b3}};
  const partition_state single{"t", partition_id{1}, broker_id{}, {b3}, {b3}, {b3}};
  sick_.unresponsive = {b3};
  // It can be unfenced between two responses.
  for (const auto& up : {std::set{b1, b2}, std::set{b1, b2, b3}}) {
    for (const auto& p : {replicated, single}) {
      EXPECT_THAT(explained(p, up), ::testing::HasSubstr("broker 3 is not responding"));
      EXPECT_THAT(explained(p, up), ::testing::Not(::testing::ContainsRegex("down|disk")));
    }
  }
  sick_ = {};
  sick_.stale = {b3};
  EXPECT_THAT(explained(replicated, {b1, b2, b3}), ::testing::HasSubstr("broker 3 has stale metadata"));
}

TEST_F(sick_broker, has_one_finding_in_the_console) {
  statistics measured;
  measured.cluster.up = {b1, b2};
  measured.cluster.down = {b3};
  measured.cluster.sick.unresponsive = {b3};
  const auto found = broker_findings(measured);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].problem, "broker_unresponsive");
  EXPECT_EQ(found[0].resources, std::vector<std::string>{"3"});
}

TEST(diagnosis_deadline, allows_four_timeouts_within_three_seconds) {
  const diagnosis_deadline deadline({}, std::chrono::milliseconds(5));
  diagnosis_deadline::time_point now{};
  EXPECT_GT(deadline.timeout_at(now).count(), 1000) << "a broker waits a second for a stalled shard";
  for (int i = 0; i < 4; ++i) now += deadline.timeout_at(now);
  EXPECT_LT(to_ms(now.time_since_epoch()), 3000);
}

TEST(diagnosis_deadline, always_leaves_time_to_connect_to_a_distant_broker) {
  const diagnosis_deadline deadline({}, std::chrono::milliseconds(700));
  EXPECT_GT(deadline.timeout_at(diagnosis_deadline::time_point{std::chrono::minutes(1)}).count(), 700);
}

}  // namespace
}  // namespace jackdaw::admin
