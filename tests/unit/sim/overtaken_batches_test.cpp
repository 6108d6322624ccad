#include "sim/overtaken_batches.hpp"

#include <gtest/gtest.h>

namespace jackdaw::sim {
namespace {

TEST(overtaken_batches, a_retry_needs_five_later_accepted_batches) {
  const accepted_batches accepted{{0, 1, 2, 3, 4, 5, 6}, {0, 1, 2, 3, 4, 5, 6}};
  EXPECT_TRUE(is_overtaken({1, true}, accepted));
  EXPECT_FALSE(is_overtaken({2, true}, accepted)) << "the leader still remembers it";
  EXPECT_FALSE(is_overtaken({1, false}, accepted)) << "not a retry";
}

TEST(overtaken_batches, a_later_batch_must_not_overtake_the_first) {
  EXPECT_FALSE(is_overtaken({0, false}, {{3}, {3}}));
  EXPECT_FALSE(is_overtaken({0, true}, {{3}, {3}}));
  EXPECT_FALSE(is_overtaken({0, true}, {})) << "later batches were at most sent";
  EXPECT_FALSE(is_overtaken({0, true}, {{0, 3}, {0, 3}})) << "a duplicate that the leader remembers";
}

TEST(overtaken_batches, batches_that_only_another_leader_accepted_do_not_count) {
  EXPECT_FALSE(is_overtaken({1, true}, {{0, 2, 3, 4, 5, 6}, {0, 1, 2}}));
  EXPECT_FALSE(is_overtaken({0, true}, {{3}, {}}));
}

TEST(overtaken_batches, acknowledged_batches_that_the_leader_has_compacted_count) {
  EXPECT_TRUE(is_overtaken({1, true}, {{0, 2, 3, 4, 5}, {6}}));
}

}  // namespace
}  // namespace jackdaw::sim
