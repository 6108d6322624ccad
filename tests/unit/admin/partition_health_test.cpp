#include "jackdaw/admin/partition_health.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

using problem = partition_finding::kind;

std::vector<broker_id> health_ids(std::initializer_list<std::int32_t> numbers) {
  std::vector<broker_id> out;
  for (const auto n : numbers) out.emplace_back(n);
  return out;
}

partition_state health_of(std::int32_t id, std::int32_t leader, std::initializer_list<std::int32_t> replicas,
                          std::initializer_list<std::int32_t> in_sync) {
  partition_state p;
  p.topic = "orders";
  p.id = partition_id{id};
  p.leader = broker_id{leader};
  p.replicas = health_ids(replicas);
  p.in_sync = health_ids(in_sync);
  return p;
}

std::set<broker_id> serving(std::initializer_list<std::int32_t> numbers) {
  const auto all = health_ids(numbers);
  return {all.begin(), all.end()};
}

bool mentions(const std::string& text, std::string_view what) { return text.find(what) != std::string::npos; }

TEST(partition_health, nothing_is_said_of_healthy_partitions) {
  auto p = health_of(0, 1, {1, 2, 3}, {3, 2, 1});
  p.min_in_sync = 2;
  EXPECT_TRUE(explain({p, health_of(1, 1, {1}, {1})}, serving({1, 2, 3})).empty());
}

TEST(partition_health, a_single_replica_is_enough_where_there_is_no_other) {
  auto p = health_of(0, 1, {1}, {1});
  p.min_in_sync = 2;
  EXPECT_TRUE(explain({p}, serving({1, 2})).empty());
}

TEST(partition_health, moving_a_single_replica_is_not_below_the_minimum) {
  auto p = health_of(0, 1, {1, 2}, {1});
  p.adding = health_ids({2});
  p.min_in_sync = 2;
  EXPECT_EQ(explain({p}, serving({1, 2})).at(0).is, problem::at_min_in_sync);
}

TEST(partition_health, partitions_with_the_same_reason_come_together) {
  const auto found = explain(
      {health_of(2, 1, {1, 2, 3}, {1, 2}), health_of(0, 2, {2, 3, 1}, {1, 2}), health_of(1, 1, {1, 3, 2}, {1, 2})},
      serving({1, 2}));
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].is, problem::under_replicated);
  EXPECT_EQ(format_partitions(found[0].partitions), "orders:0-2");
  EXPECT_EQ(found[0].why, "broker 3 is down");
  EXPECT_TRUE(mentions(found[0].way_out, "cluster decommission 3"));
}

TEST(partition_health, replicas_of_a_broker_that_is_down_need_a_broker_that_has_none) {
  const auto way_out = [](std::initializer_list<std::int32_t> up) {
    return explain({health_of(0, 1, {1, 2, 3}, {1})}, serving(up)).at(0).way_out;
  };
  EXPECT_TRUE(mentions(way_out({1}), "add brokers"));
  EXPECT_TRUE(mentions(way_out({1, 2}), "add a broker"));
  EXPECT_TRUE(mentions(way_out({1, 2, 4}), "or reassign the replicas"));
}

TEST(partition_health, a_partition_without_leader_names_who_has_everything) {
  auto p = health_of(0, -1, {1, 2, 3}, {});
  p.eligible = health_ids({2});
  const auto found = explain({p}, serving({3}));
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].is, problem::offline);
  EXPECT_EQ(found[0].why, "brokers 1 and 2 are down, and only broker 2 had all acknowledged records");
  EXPECT_TRUE(mentions(found[0].way_out, "start broker 2;"));
  EXPECT_TRUE(mentions(found[0].way_out, "--unclean"));
  const auto all_down = explain({health_of(0, -1, {1, 2}, {2, 1})}, serving({3}));
  EXPECT_EQ(all_down[0].way_out, "start one of brokers 1 and 2");
  const auto emptied = explain({health_of(0, -1, {1, 2}, {})}, serving({1, 2}));
  EXPECT_TRUE(mentions(emptied[0].why, "without its disk"));
  EXPECT_TRUE(mentions(emptied[0].way_out, "--unclean"));
}

TEST(partition_health, refused_writes_come_before_those_that_could_be) {
  auto below = health_of(0, 1, {1, 2, 3}, {1});
  auto at = health_of(1, 1, {1, 2, 3}, {1, 3});
  auto tight = health_of(2, 1, {1, 3}, {1, 3});
  below.min_in_sync = at.min_in_sync = tight.min_in_sync = 2;
  const auto found = explain({tight, at, below}, serving({1, 3}));
  ASSERT_EQ(found.size(), 3U);
  EXPECT_EQ(found[0].is, problem::below_min_in_sync);
  EXPECT_TRUE(mentions(found[0].why, "are rejected; broker 2 is down")) << found[0].why;
  EXPECT_EQ(found[1].is, problem::at_min_in_sync);
  EXPECT_EQ(found[2].is, problem::none_to_spare);
  EXPECT_EQ(found[2].partitions.at("orders").front(), partition_id{2});
  EXPECT_TRUE(mentions(found[2].way_out, "--replicas 3"));
}

TEST(partition_health, tells_a_slow_replica_from_one_that_is_copied_and_one_whose_disk_failed) {
  const auto reason = [](const partition_state& p) { return explain({p}, serving({1, 2, 3})).front().why; };
  auto p = health_of(0, 1, {1, 2, 3}, {1, 3});
  EXPECT_TRUE(mentions(reason(p), "broker 2 is online, but hasn't caught up"));
  p.adding = health_ids({2});
  EXPECT_TRUE(mentions(reason(p), "a reassignment is copying it to broker 2"));
  p.offline = health_ids({2});
  EXPECT_TRUE(mentions(reason(p), "broker 2 has lost the log directory"));
}

TEST(partition_health, says_who_leads_in_place_of_the_preferred_replica) {
  const auto found = explain({health_of(0, 2, {1, 2}, {1, 2})}, serving({1, 2}));
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].is, problem::not_preferred);
  EXPECT_EQ(found[0].why, "broker 2 leads instead of 1, which is in sync again");
}

TEST(partition_health, a_broker_that_runs_without_a_disk_is_not_called_down) {
  auto p = health_of(0, -1, {1, 2}, {});
  p.eligible = p.offline = health_ids({1});
  const auto found = explain({p}, serving({1, 2}));
  ASSERT_EQ(found.size(), 1U);
  EXPECT_TRUE(mentions(found[0].why, "on a disk that broker 1 cannot use")) << found[0].why;
  EXPECT_TRUE(mentions(found[0].way_out, "--unclean"));
}

TEST(partition_health, says_what_stopping_a_broker_would_do) {
  auto tight = health_of(1, 1, {1, 2, 3}, {1, 3});
  tight.min_in_sync = 2;
  const auto found =
      if_stopped({health_of(0, 3, {3}, {3}), tight, health_of(2, 1, {1, 2, 3}, {1, 2, 3}), health_of(3, 1, {1}, {1})},
                 broker_id{3});
  ASSERT_EQ(found.size(), 2U);
  EXPECT_EQ(found[0].is, problem::offline);
  EXPECT_EQ(format_partitions(found[0].partitions), "orders:0");
  EXPECT_EQ(found[1].is, problem::below_min_in_sync);
  EXPECT_EQ(format_partitions(found[1].partitions), "orders:1");
}

}  // namespace
}  // namespace jackdaw::admin
