#include "diagnosis/balance_findings.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

// A volume of 100 bytes with one replica.
data_directory disk_with_replica(std::int32_t broker, std::int64_t used, std::int64_t replica_bytes,
                                 std::int32_t partition) {
  return {broker, "/data", protocol::error_code::none, 100, 100 - used, {{"t", partition, replica_bytes}}};
}

TEST(balance_findings, uneven_disks_are_a_hint) {
  const std::vector disks{disk_with_replica(1, 20, 15, 0), disk_with_replica(2, 70, 65, 1)};
  EXPECT_TRUE(is_disk_usage_uneven(disks));
  const auto problem = disks_uneven(disks);
  ASSERT_TRUE(problem);
  EXPECT_TRUE(problem->is_hint);
  EXPECT_EQ(problem->found.what, "Uneven disk usage (/data on broker 2 is 70% full, /data on broker 1 is 20% full)");
  EXPECT_TRUE(problem->found.way_out.ends_with("jackdaw reassign plan --balance"));
}

TEST(balance_findings, uneven_disks_are_reported_only_if_balancing_helps) {
  const auto full = disk_with_replica(1, 70, 65, 0);
  auto other = disk_with_replica(2, 20, 15, 1);
  EXPECT_FALSE(disks_uneven({full, disk_with_replica(2, 55, 15, 1)})) << "small difference";
  EXPECT_FALSE(disks_uneven({disk_with_replica(1, 55, 55, 0), other})) << "enough free space";
  EXPECT_FALSE(disks_uneven({disk_with_replica(1, 70, 20, 0), other})) << "other files";
  EXPECT_FALSE(disks_uneven({full, disk_with_replica(2, 20, 15, 0)})) << "both brokers have the partition";
  other.is_cordoned = true;
  EXPECT_FALSE(disks_uneven({full, other}));
  other.is_cordoned = false;
  other.total_bytes = -1;
  EXPECT_FALSE(disks_uneven({full, other}));
  EXPECT_FALSE(is_disk_usage_uneven({}));
}

TEST(balance_findings, reports_the_current_self_healing_status) {
  std::vector<events::named_event> history;
  const auto after = [&](const char* type, const std::string& reason) {
    const events::event_id id{raft_index{1}, static_cast<std::int32_t>(history.size())};
    history.push_back({type, timestamp_ms{0}, id, {{"reason", reason}}});
    return self_healing_problem(history);
  };
  EXPECT_TRUE(after("self_healing_paused", "broker 3 is catching up").value().is_hint);
  const auto stalled = after("self_healing_stalled", "several brokers are offline: 2,3").value();
  EXPECT_FALSE(stalled.is_hint);
  EXPECT_EQ(stalled.found.what, "Self-healing stalled: several brokers are offline: 2,3");
  EXPECT_TRUE(stalled.found.way_out.ends_with("jackdaw cluster decommission ID"));
  EXPECT_TRUE(after("self_healing_move_started", ""));
  for (const char* type : {"self_healing_started", "self_healing_completed", "controller_elected"}) {
    EXPECT_TRUE(after("self_healing_stalled", ""));
    EXPECT_FALSE(after(type, "")) << type;
  }
}

}  // namespace
}  // namespace jackdaw::admin
