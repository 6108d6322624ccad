#include "jackdaw/admin/disk_survey.hpp"

#include <gtest/gtest.h>

#include "jackdaw/admin/reassignment_plans.hpp"

namespace jackdaw::admin {
namespace {

// Broker 1 has two partitions of 300 bytes. Every volume has 1000 bytes.
class surveyed_disks : public testing::Test {
 public:
  static data_directory directory(const std::string& path, std::int64_t free, std::vector<stored_replica> held = {}) {
    return {0, path, protocol::error_code::none, 1000, free, std::move(held)};
  }
  disk_survey survey(std::vector<data_directory> second, const std::vector<ongoing_move>& ongoing = {}) const {
    directories_by_broker reported;
    reported.emplace(one, std::vector{directory("/a", 400, {{"t", 0, 300}, {"t", 1, 300}})});
    reported.emplace(two, std::move(second));
    return make_disk_survey(reported, ongoing);
  }
  partition_move move(std::int32_t partition) const { return {"t", partition_id{partition}, {one}, {two}}; }

  broker_id one{1};
  broker_id two{2};
};

TEST_F(surveyed_disks, concurrent_and_running_moves_share_the_free_space) {
  EXPECT_FALSE(find_space_problem(survey({directory("/a", 500)}), {move(0)}));
  EXPECT_TRUE(find_space_problem(survey({directory("/a", 500)}), {move(0), move(1)}));
  const ongoing_move running{{"t", partition_id{1}}, {two, one}, {two}, {one}};
  EXPECT_TRUE(find_space_problem(survey({directory("/a", 500)}, {running}), {move(0)}));
}

TEST_F(surveyed_disks, a_full_volume_takes_copies_up_to_one_percent_of_its_free_space) {
  auto full = directory("/a", 40'000);
  full.total_bytes = 10'000'000;
  EXPECT_FALSE(find_space_problem(survey({full}), {move(0)}));
  EXPECT_TRUE(find_space_problem(survey({full}), {move(0), move(1)}));
}

TEST_F(surveyed_disks, equally_full_block_devices_are_separate_volumes) {
  std::vector directories{directory("/a", 500), directory("/b", 500)};
  directories[0].block_device = "2048";
  directories[1].block_device = "2064";
  std::vector moves{move(0), move(1)};
  choose_directories(survey(directories), moves);
  EXPECT_FALSE(find_space_problem(survey(directories), moves));
  directories[1].block_device = "2048";
  EXPECT_TRUE(find_space_problem(survey(directories), moves));
}

TEST_F(surveyed_disks, directories_on_one_volume_share_the_free_space) {
  std::vector moves{move(0), move(1)};
  const auto separate = survey({directory("/a", 500), directory("/b", 450)});
  choose_directories(separate, moves);
  EXPECT_EQ(moves[0].directories, std::vector<std::string>{"/a"});
  EXPECT_EQ(moves[1].directories, std::vector<std::string>{"/b"});
  EXPECT_FALSE(find_space_problem(separate, moves));
  EXPECT_TRUE(find_space_problem(survey({directory("/a", 500), directory("/b", 500)}), moves));
}

TEST_F(surveyed_disks, a_broker_that_does_not_respond_is_unknown) {
  directories_by_broker reported;
  reported.emplace(one, failure{failure_kind::unreachable, "timeout"});
  const auto disks = make_disk_survey(reported, {});
  EXPECT_FALSE(disks.size_of({"t", partition_id{0}}));
  EXPECT_EQ(disks.warnings.size(), 1U);
}

TEST_F(surveyed_disks, a_failed_replica_that_no_broker_can_take_is_only_an_obstacle) {
  plan_partition p{"t", partition_id{0}, {one, two}, {one}};
  p.failed = {two};
  const auto plan = plan_with_disks({{one}, {two}}, {p}, {.is_even = true}, survey({directory("/a", 900)}));
  ASSERT_TRUE(plan);
  EXPECT_TRUE(plan->obstacles.at(0).message.starts_with("Failed replicas cannot leave broker 2"));
}

TEST_F(surveyed_disks, a_required_move_without_space_fails_the_plan) {
  const std::vector<plan_broker> brokers{{one, {}, plan_broker::state::leaving}, {two}};
  const std::vector<plan_partition> partitions{{"t", partition_id{0}, {one}, {one}}};
  EXPECT_TRUE(plan_with_disks(brokers, partitions, {}, survey({directory("/a", 900)})));
  const auto full = plan_with_disks(brokers, partitions, {}, survey({directory("/a", 350)}));
  ASSERT_FALSE(full);
  EXPECT_NE(full.error().detail.find("goal 'replicas'"), std::string::npos);
}

TEST_F(surveyed_disks, a_required_move_reports_that_replicas_share_a_rack) {
  const broker_id three{3}, four{4};
  directories_by_broker reported;
  for (const broker_id id : {one, three}) reported.emplace(id, std::vector{directory("/a", 700, {{"t", 0, 300}})});
  reported.emplace(two, std::vector{directory("/a", 1000)});
  reported.emplace(four, std::vector{directory("/a", 200)});
  const std::vector<plan_broker> brokers{
      {one, "a"}, {two, "a"}, {three, "b", plan_broker::state::leaving}, {four, "b"}};
  const std::vector<plan_partition> partitions{{"t", partition_id{0}, {one, three}, {one, three}}};
  const auto plan = plan_with_disks(brokers, partitions, {}, make_disk_survey(reported, {}));
  ASSERT_TRUE(plan);
  EXPECT_EQ(plan->obstacles.at(0).goal, placement::plan_reason::racks);
}

// Broker 3 is offline and is being removed. Only broker 2 has space, and u-0 is the largest partition.
class offline_broker_removal : public surveyed_disks {
 public:
  result<reassignment_plan> plan(std::int64_t free) const {
    directories_by_broker reported;
    reported.emplace(one, std::vector{directory("/a", 200, {{"t", 0, 200}, {"u", 0, 600}})});
    reported.emplace(two, std::vector{directory("/a", free)});
    return plan_with_disks({{one}, {two}, {three, {}, plan_broker::state::leaving}}, partitions, {},
                           make_disk_survey(reported, {}));
  }

  broker_id three{3};
  std::vector<plan_partition> partitions{{"t", partition_id{0}, {one, three}, {one}},
                                         {"u", partition_id{0}, {one}, {one}}};
};

TEST_F(offline_broker_removal, a_replica_has_the_size_of_the_in_sync_replicas) {
  const auto planned = plan(600);
  ASSERT_TRUE(planned) << planned.error().detail;
  EXPECT_EQ(planned->copy_bytes(), 200);
  partitions[0].in_sync = {three};  // Broker 1 may now have only a small part of the log.
  EXPECT_FALSE(plan(600));
}

TEST_F(offline_broker_removal, the_error_lists_partitions_of_unknown_size_only_if_the_others_fit) {
  partitions.push_back({"r", partition_id{0}, {three}, {three}});
  EXPECT_TRUE(plan(1000));
  // With 800 free bytes the estimate for r-0 displaces t-0, and with 600 it does not fit at all.
  for (const std::int64_t free : {800, 600}) {
    const auto rejected = plan(free);
    ASSERT_FALSE(rejected);
    EXPECT_TRUE(rejected.error().detail.ends_with("jackdaw reassign run r:0 --remove 3 --no-wait"))
        << rejected.error().detail;
  }
  const auto full = plan(300);
  ASSERT_FALSE(full);
  EXPECT_NE(full.error().detail.find("(t-0): no destination has enough disk space"), std::string::npos);
}

}  // namespace
}  // namespace jackdaw::admin
