#include "jackdaw/security/replication_rate.hpp"

#include <gtest/gtest.h>

namespace jackdaw::security {
namespace {

TEST(throttled_partitions, are_those_of_this_broker) {
  const throttled_partitions some("0:1, 1:2,12:1", broker_id{1});
  EXPECT_TRUE(some.contains(partition_id{0}));
  EXPECT_FALSE(some.contains(partition_id{1}));
  EXPECT_TRUE(some.contains(partition_id{12}));
  EXPECT_TRUE(throttled_partitions("*", broker_id{7}).contains(partition_id{3}));
  EXPECT_FALSE(throttled_partitions("", broker_id{7}).contains(partition_id{0}));
  EXPECT_FALSE(throttled_partitions("a:b,1,:,2:", broker_id{0}).contains(partition_id{0}));
}

}  // namespace
}  // namespace jackdaw::security
