#include "jackdaw/placement/planner.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>

namespace jackdaw::placement {
namespace {

using state = plan_broker::state;

std::vector<broker_id> ids(std::initializer_list<std::int32_t> numbers) {
  std::vector<broker_id> out;
  for (const auto n : numbers) out.emplace_back(n);
  return out;
}

plan_partition planned(std::int32_t id, std::initializer_list<std::int32_t> replicas) {
  return {"orders", partition_id{id}, ids(replicas), ids(replicas)};
}

std::map<std::int32_t, std::vector<broker_id>> targets(const std::vector<partition_move>& moves) {
  std::map<std::int32_t, std::vector<broker_id>> out;
  for (const auto& m : moves) out[m.id.value()] = m.to;
  return out;
}

const std::vector<plan_broker> three{{broker_id{1}}, {broker_id{2}}, {broker_id{3}}};

TEST(reassignment, nothing_moves_without_need) {
  const auto moves = plan_moves(three, {planned(0, {1, 2}), planned(1, {1, 2}), planned(2, {1, 2})}, {});
  EXPECT_TRUE(moves->empty());
}

TEST(reassignment, a_broker_that_leaves_gives_its_replicas_to_the_emptiest_and_nothing_else_moves) {
  auto brokers = three;
  brokers[0].is = state::leaving;
  brokers.push_back({broker_id{4}});
  const auto moves = plan_moves(brokers, {planned(0, {1, 2}), planned(1, {2, 3}), planned(2, {3, 1})}, {});
  EXPECT_EQ(targets(*moves), (std::map<std::int32_t, std::vector<broker_id>>{{0, ids({4, 2})}, {2, ids({3, 4})}}));
}

TEST(reassignment, more_replicas_go_to_other_racks) {
  const std::vector<plan_broker> brokers{
      {broker_id{1}, "a"}, {broker_id{2}, "a"}, {broker_id{3}, "b"}, {broker_id{4}, "b"}};
  const auto moves = plan_moves(brokers, {planned(0, {1}), planned(1, {3})}, {2, false});
  ASSERT_EQ(moves->size(), 2U);
  EXPECT_EQ((*moves)[0].to.front(), broker_id{1});
  EXPECT_GE((*moves)[0].to.back(), broker_id{3});
  EXPECT_EQ((*moves)[1].to.front(), broker_id{3});
  EXPECT_LE((*moves)[1].to.back(), broker_id{2});
}

TEST(reassignment, too_few_brokers_are_named_with_the_way_out) {
  const auto moves = plan_moves(three, {planned(0, {1})}, {4, false});
  ASSERT_FALSE(moves);
  EXPECT_EQ(moves.error().code, errc::invalid_argument);
  EXPECT_NE(moves.error().detail.find("'orders' requires 4 replicas, but only 3 brokers can host them"),
            std::string::npos);
}

TEST(reassignment, a_broker_that_is_down_keeps_its_replicas_and_stands_in_the_way_of_an_even_spread) {
  auto brokers = three;
  brokers[2].is = state::down;
  EXPECT_TRUE(plan_moves(brokers, {planned(0, {3, 1})}, {})->empty());
  const auto moves = plan_moves(brokers, {planned(0, {3, 1})}, {std::nullopt, true});
  ASSERT_FALSE(moves);
  EXPECT_NE(moves.error().detail.find("broker 3 is down"), std::string::npos);
}

TEST(reassignment, a_broker_that_rests_keeps_its_replicas_and_leads_nothing) {
  auto brokers = three;
  brokers[0].is = state::resting;
  auto behind = planned(2, {1, 2, 3});
  behind.in_sync = ids({1, 3});
  auto alone = planned(3, {1, 2});
  alone.in_sync = ids({1});
  const auto moves = plan_moves(brokers, {planned(0, {1, 2}), planned(1, {2, 1}), behind, alone}, {});
  EXPECT_EQ(targets(*moves), (std::map<std::int32_t, std::vector<broker_id>>{{0, ids({2, 1})}, {2, ids({3, 1, 2})}}));
}

TEST(reassignment, leaderships_are_spread_without_copying) {
  const auto moves =
      plan_moves(three, {planned(0, {1, 2, 3}), planned(1, {1, 2, 3}), planned(2, {1, 2, 3})}, {std::nullopt, true});
  ASSERT_EQ(moves->size(), 2U);
  for (const auto& m : *moves) EXPECT_TRUE(m.added().empty());
  EXPECT_NE((*moves)[0].to.front(), (*moves)[1].to.front());
}

TEST(reassignment, a_new_broker_gets_its_share_of_users_topics_beside_the_internal_ones) {
  std::vector<plan_partition> partitions;
  for (std::int32_t i = 0; i < 50; ++i)
    partitions.push_back({"__consumer_offsets", partition_id{i}, ids({1, 2}), ids({1, 2})});
  for (std::int32_t i = 0; i < 6; ++i) partitions.push_back(planned(i, {1, 2}));
  const auto moves = plan_moves(three, partitions, {std::nullopt, true});
  const auto brings_orders = [](const auto& m) { return m.topic == "orders" && m.added() == ids({3}); };
  EXPECT_EQ(std::ranges::count_if(*moves, brings_orders), 4);
}

TEST(reassignment, full_broker_gets_leaderships_but_no_replicas) {
  auto brokers = three;
  brokers[1].is = brokers[2].is = state::full;
  const auto moves = plan_moves(brokers, {planned(0, {1, 2}), planned(1, {1, 2})}, {std::nullopt, true});
  ASSERT_EQ(moves->size(), 1U);
  EXPECT_EQ(moves->front().to, ids({2, 1}));
}

TEST(reassignment, cordoned_broker_keeps_its_replicas_and_gets_no_new_ones) {
  auto brokers = three;
  brokers[2].is = state::cordoned;
  const std::vector partitions{planned(0, {1}), planned(1, {1}), planned(2, {1}), planned(3, {2}),
                               planned(4, {2}), planned(5, {2}), planned(6, {3})};
  EXPECT_TRUE(plan_moves(brokers, partitions, {std::nullopt, true})->empty());
  brokers[0].is = state::leaving;
  EXPECT_EQ(targets(*plan_moves(brokers, partitions, {})),
            (std::map<std::int32_t, std::vector<broker_id>>{{0, ids({2})}, {1, ids({2})}, {2, ids({2})}}));
}

}  // namespace
}  // namespace jackdaw::placement
