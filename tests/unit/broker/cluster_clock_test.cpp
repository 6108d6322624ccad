// What time it is for what expires, when nodes' clocks differ.
#include "state/cluster_clock.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace jackdaw::broker {
namespace {

constexpr std::int64_t one_hour_ms = 3'600'000;
constexpr std::int64_t one_month_ms = 30 * 24 * one_hour_ms;

// Node 1, with steady clocks that began at different times, and wall clocks that are wrong by some milliseconds.
class cluster_clock_test : public ::testing::Test {
 protected:
  now_t now() const { return {time_point(std::chrono::milliseconds(7777 + passed_ms)), {true_ms() + own_error_ms}}; }
  std::int64_t true_ms() const { return 1'700'000'000'000 + passed_ms; }
  void hear(std::int32_t node, std::int64_t error_ms = 0) {
    clock.heard(broker_id{node}, {true_ms() + error_ms}, now());
  }
  void compare(std::set<broker_id> others, bool is_one_away = false) { clock.compare(others, is_one_away, now()); }
  // How far the time that the node uses is from the true one.
  std::int64_t error() const { return clock.read(now()).wall.value - true_ms(); }
  bool may_expire() const { return clock.may_expire(now()); }
  // The same for the time by which records expire. Nothing while that is suspended.
  std::optional<std::int64_t> retention_error(std::int64_t retention_ms = one_month_ms) const {
    const auto time = clock.for_retention(now()).for_expiry(now().steady, retention_ms);
    return time == expiry_suspended ? std::nullopt : std::optional(time.value - true_ms());
  }

  std::int64_t passed_ms = 0;
  std::int64_t own_error_ms = 0;
  cluster_clock clock;
  const std::set<broker_id> two{broker_id{2}, broker_id{3}};
};

TEST_F(cluster_clock_test, nothing_expires_before_a_majority_said_its_time) {
  clock.begin({}, now());
  EXPECT_FALSE(may_expire());
  compare(two);
  EXPECT_FALSE(may_expire());
  hear(2);
  compare(two);
  EXPECT_TRUE(may_expire());
  passed_ms += 61'000;
  compare(two);
  EXPECT_FALSE(may_expire()) << "node 2 has been silent for too long";
  hear(7);
  compare(two);
  EXPECT_FALSE(may_expire()) << "node 7 isn't one of the cluster";
}

TEST_F(cluster_clock_test, a_clock_that_is_wrong_is_overruled) {
  for (const auto wrong : {one_month_ms, -one_month_ms}) {
    own_error_ms = wrong;
    clock.begin({}, now());
    hear(2, 300);
    hear(3, -200);
    compare(two);
    EXPECT_TRUE(may_expire()) << "by the others' time";
    EXPECT_LE(std::abs(error()), 300);
    passed_ms += 4000;
    EXPECT_LE(std::abs(error()), 300) << "it goes on";
  }
  own_error_ms = 20'000;
  compare(two);
  EXPECT_EQ(error(), 20'000) << "small differences are left to it";
}

TEST_F(cluster_clock_test, without_agreement_nothing_expires_and_time_goes_on) {
  clock.begin({}, now());
  hear(2);
  hear(3);
  compare(two);
  for (const auto own : {one_month_ms, -one_month_ms}) {
    passed_ms += 5000;
    own_error_ms = own;
    hear(2);
    hear(3, 2 * one_month_ms);
    compare(two);
    EXPECT_FALSE(may_expire()) << "all three differ";
    EXPECT_EQ(error(), 0) << "as they agreed before";
  }
  own_error_ms = 0;
  compare({broker_id{3}});
  EXPECT_FALSE(may_expire()) << "of two that differ either may be right";
}

TEST_F(cluster_clock_test, a_cluster_that_was_off_for_a_month_gives_consumers_an_hour) {
  clock.begin(timestamp_ms{true_ms() - one_month_ms}, now());
  for (const auto after_ms : {std::int64_t{0}, one_hour_ms}) {
    passed_ms += after_ms;
    hear(2);
    hear(3);
    compare(two);
    EXPECT_EQ(may_expire(), after_ms > 0);
  }
}

TEST_F(cluster_clock_test, while_all_others_are_away_their_time_goes_on) {
  clock.begin(timestamp_ms{true_ms()}, now());
  hear(2);
  hear(3);
  own_error_ms = one_month_ms;
  compare(two);
  passed_ms += 2 * one_hour_ms;
  compare({}, true);
  EXPECT_TRUE(may_expire());
  EXPECT_EQ(error(), 0);
  own_error_ms = 0;
  compare({});
  EXPECT_TRUE(may_expire());
  own_error_ms = 2000;
  EXPECT_EQ(error(), own_error_ms) << "the others are gone for good, and nobody knows better";
}

TEST_F(cluster_clock_test, who_starts_first_of_several_brokers_waits_for_another) {
  clock.begin(timestamp_ms{true_ms()}, now());
  for (int hour = 0; hour < 3; ++hour) {
    compare({}, true);
    EXPECT_FALSE(may_expire());
    EXPECT_FALSE(clock.is_agreed());
    EXPECT_EQ(clock.complaint(now()).find("Cannot verify the clock"), hour == 0 ? std::string::npos : 0);
    passed_ms += one_hour_ms;
  }
  hear(2);
  compare({broker_id{2}});
  EXPECT_TRUE(may_expire());
}

TEST_F(cluster_clock_test, retention_uses_the_time_of_the_majority_also_in_an_outage) {
  own_error_ms = one_month_ms;
  clock.begin({}, now());
  compare(two);
  EXPECT_EQ(retention_error(), std::nullopt);
  hear(2);
  hear(3);
  compare(two);
  EXPECT_EQ(retention_error(), 0);
  passed_ms += one_hour_ms;
  compare(two);
  EXPECT_EQ(retention_error(), 0);
}

TEST_F(cluster_clock_test, retention_uses_the_earlier_clock_of_two_nodes_that_disagree) {
  own_error_ms = one_month_ms;
  clock.begin({}, now());
  hear(2);
  compare({broker_id{2}});
  EXPECT_EQ(retention_error(), 0);
  passed_ms += one_hour_ms;
  compare({}, true);
  EXPECT_EQ(retention_error(), 0) << "node 2 is offline";
}

TEST_F(cluster_clock_test, a_jump_suspends_retention_for_an_hour_or_the_retention_period) {
  clock.begin(timestamp_ms{true_ms() - one_month_ms}, now());
  EXPECT_EQ(retention_error(1000), std::nullopt);
  passed_ms += 1000;
  compare({});
  EXPECT_EQ(retention_error(1000), 0);
  EXPECT_EQ(retention_error(), std::nullopt);
  passed_ms += one_hour_ms;
  compare({});
  EXPECT_EQ(retention_error(), 0);
}

TEST_F(cluster_clock_test, before_an_agreement_nothing_is_stored_as_old) {
  own_error_ms = -one_month_ms;
  clock.begin(timestamp_ms{true_ms() - one_month_ms}, now());
  compare(two);
  EXPECT_TRUE(clock.heard(broker_id{2}, {true_ms()}, now()));
  EXPECT_EQ(error(), 0);
  EXPECT_FALSE(clock.heard(broker_id{2}, {true_ms()}, now())) << "no news";
}

TEST_F(cluster_clock_test, clocks_that_differ_are_named_once_an_hour) {
  clock.begin({}, now());
  std::vector<std::string> told;
  for (int minute = 0; minute < 70; ++minute) {
    hear(2, minute < 68 ? -7'200'000 : 0);
    hear(3);
    compare(two);
    if (auto text = clock.complaint(now()); !text.empty()) told.push_back(std::move(text));
    passed_ms += 60'000;
  }
  ASSERT_EQ(told.size(), 2U);
  EXPECT_NE(told.front().find("node 2 is 7200 s behind"), std::string::npos) << told.front();
  EXPECT_EQ(told.front().find("node 3"), std::string::npos) << told.front();
}

TEST_F(cluster_clock_test, a_lone_node_waits_for_an_hour_after_a_leap) {
  clock.begin(timestamp_ms{true_ms() - 1000}, now());
  compare({});
  EXPECT_TRUE(may_expire());
  own_error_ms = one_month_ms;
  EXPECT_FALSE(may_expire()) << "also before the next comparison";
  compare({});
  EXPECT_FALSE(may_expire());
  own_error_ms = 0;
  compare({});
  EXPECT_TRUE(may_expire()) << "it was corrected";
  own_error_ms = one_month_ms;
  compare({});
  passed_ms += one_hour_ms - 1;
  compare({});
  EXPECT_FALSE(may_expire());
  passed_ms += 1;
  compare({});
  EXPECT_TRUE(may_expire()) << "it went on evenly for an hour";
}

TEST_F(cluster_clock_test, a_lone_node_that_was_off_for_a_month_gives_consumers_an_hour) {
  clock.begin(timestamp_ms{true_ms() - one_month_ms}, now());
  compare({});
  EXPECT_FALSE(may_expire());
  passed_ms += one_hour_ms;
  compare({});
  EXPECT_TRUE(may_expire());
}

}  // namespace
}  // namespace jackdaw::broker
