// The session caches of two shards, with the pools of one node.
#include <gtest/gtest.h>

#include "clients/fetch_session.hpp"
#include "shares/share_session.hpp"

namespace jackdaw::broker {
namespace {

class session_pools : public ::testing::Test {
 protected:
  fetch_session_cache cache_of(std::uint32_t shard) {
    return {pools, shard_id{shard}, std::chrono::minutes(2), {[](const fetch_session&) {}, [this] { ++broadcasts; }}};
  }
  bool creates(fetch_session_cache& cache, bool is_follower = false) {
    return cache.create({true, is_follower, ++number}, random, now) != nullptr;
  }

  fetch_session_pools pools{2, 100'000};
  fetch_session_cache a = cache_of(0);
  fetch_session_cache b = cache_of(1);
  random_source random{1};
  time_point now;
  std::uint64_t number = 0;
  int broadcasts = 0;
};

TEST_F(session_pools, one_shard_can_use_all_slots_and_rejections_rarely_wake_the_others) {
  EXPECT_TRUE(creates(a));
  EXPECT_TRUE(creates(a));
  for (int i = 0; i < 100; ++i) EXPECT_FALSE(creates(b));
  EXPECT_EQ(broadcasts, 1);
  a.remove_numbered(1);
  EXPECT_TRUE(creates(b));
  EXPECT_EQ(a.use().limit_bytes + b.use().limit_bytes, 100'000U);
  EXPECT_EQ(a.use().used_bytes + b.use().used_bytes, pools.consumers.bytes.used());
}

TEST_F(session_pools, followers_of_a_large_cluster_leave_the_slots_of_consumers_alone) {
  EXPECT_TRUE(creates(a));
  for (int i = 0; i < 29 * 64; ++i) ASSERT_TRUE(creates(a, true));
  EXPECT_TRUE(creates(b));
  EXPECT_EQ(a.evicted(), 0U);
}

TEST_F(session_pools, share_session_slots_are_node_wide) {
  shared_budget slots(2);
  share_session_cache one(slots);
  share_session_cache other(slots);
  EXPECT_NE(one.begin("g", "m1", 1, connection_id{1}), nullptr);
  EXPECT_NE(one.begin("g", "m2", 2, connection_id{2}), nullptr);
  EXPECT_EQ(other.begin("g", "m3", 3, connection_id{3}), nullptr);
  EXPECT_EQ(one.remove_all_of(connection_id{1}).size(), 1U);
  EXPECT_NE(other.begin("g", "m3", 3, connection_id{3}), nullptr);
}

}  // namespace
}  // namespace jackdaw::broker
