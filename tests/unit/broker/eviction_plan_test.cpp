#include "tiering/eviction_plan.hpp"

#include <gtest/gtest.h>

namespace jackdaw::broker {

TEST(eviction_plan, takes_the_oldest_segments_until_enough_is_freed) {
  const partition_key a{uuid{1, 1}, partition_id{0}};
  const partition_key b{uuid{1, 1}, partition_id{1}};
  const std::vector<evictable_segment> segments{
      {a, offset{10}, 100, {5}}, {a, offset{20}, 100, {5}}, {b, offset{70}, 100, {1}}, {b, offset{80}, 100, {9}}};
  EXPECT_TRUE(plan_eviction(segments, 0).empty());
  EXPECT_EQ(plan_eviction(segments, 100), (eviction_plan{{b, offset{70}}}));
  EXPECT_EQ(plan_eviction(segments, 101), (eviction_plan{{a, offset{10}}, {b, offset{70}}}));
  EXPECT_EQ(plan_eviction(segments, UINT64_MAX), (eviction_plan{{a, offset{20}}, {b, offset{80}}}));
}

TEST(eviction_plan, default_threshold_is_a_capped_share_of_the_volume) {
  EXPECT_EQ(min_free_bytes(-1, 1000), 100U);
  EXPECT_EQ(min_free_bytes(-1, UINT64_MAX), 21'474'836'480U);
  EXPECT_EQ(min_free_bytes(0, 1000), 0U);
}

}  // namespace jackdaw::broker
