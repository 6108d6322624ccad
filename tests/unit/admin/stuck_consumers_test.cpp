#include "statistics/stuck_consumers.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

// Partition 1 has been stalled for 200 seconds. `members` lists the partitions of each member.
std::int32_t stuck_with_backlog(double backlog_seconds, const std::vector<std::vector<std::int32_t>>& members) {
  std::vector<offset_statistics> offsets{
      {"t", partition_id{0}, offset{5}, offset{9}, {4, backlog_seconds, 0}, 0, backlog_seconds},
      {"t", partition_id{1}, offset{1}, offset{9}, {8, 200, 1}, 200, 0}};
  group_description group;
  for (const auto& partitions : members) {
    auto& member = group.members.emplace_back();
    for (const auto id : partitions) member.assigned["t"].emplace_back(id);
  }
  return clear_waiting_partitions(offsets, group);
}

TEST(stuck_consumers, a_partition_waits_while_its_member_works_through_a_backlog) {
  EXPECT_EQ(stuck_with_backlog(200, {{0, 1, 7}}), 0);
}

TEST(stuck_consumers, a_partition_is_stuck_if_its_member_is_idle_or_has_reached_newer_records) {
  EXPECT_EQ(stuck_with_backlog(0, {{0, 1}}), 1);
  EXPECT_EQ(stuck_with_backlog(30, {{0, 1}}), 1);
}

TEST(stuck_consumers, the_progress_of_another_member_hides_nothing) {
  EXPECT_EQ(stuck_with_backlog(200, {{0}, {1}}), 1);
  EXPECT_EQ(stuck_with_backlog(200, {{0}}), 1);
}

}  // namespace
}  // namespace jackdaw::admin
