#include "jackdaw/placement/cluster_plan.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <limits>

namespace jackdaw::placement {
namespace {

constexpr std::int64_t gib = std::int64_t{1} << 30;

// Brokers 0 to 2 have one disk of 100 GiB each.
struct cluster_plan_test : testing::Test {
  cluster_plan_test() {
    for (std::int32_t b = 0; b < 3; ++b)
      brokers.push_back({.id = broker_id{b}, .directories = {{"/a", "", 100 * gib, 100 * gib}}});
  }

  plan_partition& add(const std::string& topic, std::initializer_list<std::int32_t> replicas, std::int64_t gibs) {
    auto& p = partitions.emplace_back(
        plan_partition{topic, partition_id{static_cast<std::int32_t>(partitions.size())}, {}, {}});
    for (const auto b : replicas) {
      p.replicas.emplace_back(b);
      p.logs.push_back({broker_id{b}, "/a", gibs * gib});
      *brokers[static_cast<std::size_t>(b)].directories[0].free_bytes -= gibs * gib;
    }
    p.in_sync = p.replicas;
    return p;
  }

  cluster_plan plan() const {
    auto out = plan_cluster(brokers, partitions, goal);
    EXPECT_TRUE(out);
    return out ? *out : cluster_plan{};
  }

  void expect_blocked(plan_obstacle::cause why) const {
    const auto out = plan();
    EXPECT_TRUE(out.stages.empty());
    ASSERT_EQ(out.obstacles.size(), 1U);
    EXPECT_EQ(name_of(out.obstacles[0].why), name_of(why));
  }

  std::vector<plan_broker> brokers;
  std::vector<plan_partition> partitions;
  plan_goal goal;
};

TEST_F(cluster_plan_test, equal_counts_on_a_shared_volume_are_balanced_by_swaps) {
  for (std::int32_t p = 0; p < 9; ++p) add("t", {p % 3}, p % 3 == 0 ? 1 : 0);
  for (auto& b : brokers) b.directories = {{"/a", "", 1000 * gib, 400 * gib}};
  goal.is_even = true;
  const auto out = plan();
  for (const auto& b : out.brokers) {
    EXPECT_EQ(b.bytes_after, gib);
    EXPECT_EQ(b.replicas_after, 3);
  }
  EXPECT_EQ(out.brokers[0].bytes_before, 3 * gib);
  EXPECT_TRUE(out.obstacles.empty());
}

TEST_F(cluster_plan_test, a_volume_full_of_other_files_takes_only_negligible_copies) {
  for (std::int32_t p = 0; p < 6; ++p) add("t", {0}, 1);
  for (auto& b : brokers) b.directories = {{"/a", "", 10'000 * gib, 700 * gib}};
  goal.is_even = true;
  const auto balanced = plan();
  for (const auto& b : balanced.brokers) EXPECT_EQ(b.bytes_after, 2 * gib);
  EXPECT_TRUE(balanced.obstacles.empty());
  goal.is_even = false;
  brokers[0].is = plan_broker::state::leaving;
  EXPECT_TRUE(plan().obstacles.empty());
  for (auto& b : brokers) b.directories[0].free_bytes = 250 * gib;
  EXPECT_EQ(plan().obstacles.at(0).partitions, 2);
}

TEST_F(cluster_plan_test, brokers_on_one_full_volume_do_not_relieve_each_other) {
  for (std::int32_t p = 0; p < 10; ++p) add("t", {0}, 1);
  for (auto& b : brokers) b.directories = {{"/a", "", 10'000 * gib, 700 * gib}};
  goal.relieves_disks = true;
  EXPECT_TRUE(plan().stages.empty());
}

TEST_F(cluster_plan_test, a_skewed_cluster_ends_within_ten_points) {
  for (std::int32_t p = 0; p < 60; ++p) add("t" + std::to_string(p / 30), {p % 3}, p % 3 == 0 ? 3 + p % 2 : p % 2);
  goal.is_even = true;
  const auto [least, most] = std::ranges::minmax(plan().brokers, {}, &broker_usage::bytes_after);
  EXPECT_LE(most.bytes_after - least.bytes_after, 10 * gib);
}

TEST_F(cluster_plan_test, relief_prefers_another_directory_and_the_fewest_bytes) {
  for (const std::int64_t gibs : {50, 27, 11, 2}) add("t", {0}, gibs);
  brokers[0].directories.push_back({"/b", "", 100 * gib, 100 * gib});
  goal.relieves_disks = true;
  const auto out = plan();
  ASSERT_EQ(out.stages.size(), 1U);
  ASSERT_EQ(out.stages[0].size(), 1U);
  EXPECT_EQ(out.stages[0][0].bytes, 11 * gib);
  EXPECT_EQ(out.stages[0][0].reason, plan_reason::disk_limit);
  EXPECT_EQ(out.stages[0][0].move.directories, std::vector<std::string>{"/b"});
}

TEST_F(cluster_plan_test, a_disk_between_the_thresholds_is_left_alone) {
  add("t", {0}, 80);
  add("t", {0}, 4);
  goal.relieves_disks = true;
  EXPECT_TRUE(plan().stages.empty());
}

TEST_F(cluster_plan_test, running_moves_count_against_their_destination) {
  add("t", {0, 1}, 40);
  auto& running = add("t", {1}, 45);
  running.replicas.emplace_back(2);
  running.adding = {broker_id{2}};
  brokers[0].is = plan_broker::state::leaving;
  expect_blocked(plan_obstacle::cause::no_space);
  EXPECT_EQ(plan().obstacles[0].message,
            "Replicas cannot leave broker 0 (t-0): no destination has enough disk space (limit 85%, target 80%)");
}

TEST_F(cluster_plan_test, a_rebuild_needs_a_source_a_size_and_a_broker) {
  auto& p = add("t", {0, 1}, 10);
  goal.rebuilds = true;
  p.failed = {broker_id{0}};
  p.logs.erase(p.logs.begin());
  EXPECT_EQ(plan().stages.at(0).at(0).bytes, 10 * gib);
  brokers[2].directories[0].is_cordoned = true;
  expect_blocked(plan_obstacle::cause::too_few_brokers);
  brokers[2].directories[0].is_cordoned = false;
  p.logs.clear();
  expect_blocked(plan_obstacle::cause::unknown_size);
  p.in_sync = {broker_id{0}};
  expect_blocked(plan_obstacle::cause::no_source);
}

TEST_F(cluster_plan_test, balancing_rebuilds_a_failed_replica_on_another_broker) {
  brokers[0].directories.push_back({"/b", "", 100 * gib, 100 * gib});
  auto& p = add("t", {0, 1}, 10);
  p.in_sync = {broker_id{1}};
  p.failed = {broker_id{0}};
  goal.is_even = true;
  const auto move = plan().stages.at(0).at(0).move;
  EXPECT_EQ(move.removed(), std::vector{broker_id{0}});
  EXPECT_EQ(move.added(), std::vector{broker_id{2}});
}

TEST_F(cluster_plan_test, a_lower_replication_factor_keeps_the_only_in_sync_replica) {
  add("t", {0, 1, 2}, 1).in_sync = {broker_id{2}};
  goal.replicas = 1;
  EXPECT_EQ(plan().stages.at(0).at(0).move.to, std::vector{broker_id{2}});
}

TEST_F(cluster_plan_test, a_pinned_partition_keeps_its_replication_factor) {
  add("t", {0}, 1).is_pinned = true;
  goal.replicas = 2;
  EXPECT_TRUE(plan().stages.empty());
  EXPECT_TRUE(plan().obstacles.empty());
}

TEST_F(cluster_plan_test, leadership_follows_significant_traffic) {
  for (std::int32_t p = 0; p < 9; ++p)
    add("t", {p % 3, (p + 1) % 3, (p + 2) % 3}, 1).bytes_per_second = p % 3 == 0 ? 1000 : 0;
  goal.is_even = true;
  EXPECT_TRUE(plan().stages.empty());
  goal.significant_bytes_per_second = 100;
  for (const auto& b : plan().brokers) {
    EXPECT_EQ(b.bytes_per_second_after, 1000);
    EXPECT_EQ(b.leaders_after, 3);
  }
}

TEST_F(cluster_plan_test, inconsistent_samples_do_not_overflow) {
  constexpr auto most = std::numeric_limits<std::int64_t>::max();
  for (std::int32_t p = 0; p < 4; ++p) add("t", {0}, 0).logs[0].bytes = p == 0 ? -5 : most;
  brokers[1].directories[0].free_bytes = most;
  goal.is_even = true;
  const auto out = plan();
  EXPECT_TRUE(out.stages.empty());
  EXPECT_EQ(out.obstacles.at(0).goal, plan_reason::disk_limit);
}

TEST_F(cluster_plan_test, without_sizes_the_moves_are_those_of_plan_moves) {
  for (std::int32_t p = 0; p < 6; ++p) add("t", {0, 1}, 0).logs.clear();
  for (auto& b : brokers) b.directories.clear();
  goal.is_even = true;
  const auto out = plan();
  std::vector<partition_move> moves;
  for (const auto& m : out.stages.at(0)) moves.push_back(m.move);
  EXPECT_EQ(moves, *plan_moves(brokers, partitions, goal));
}

}  // namespace
}  // namespace jackdaw::placement
