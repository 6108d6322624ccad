// Kafka's releases, and the feature levels that go with them.
#include "cluster/releases.hpp"

#include <gtest/gtest.h>

#include "kit/failure.hpp"

namespace jackdaw::cli {
namespace {

TEST(releases, a_short_name_stands_for_its_last_level) {
  EXPECT_EQ(level_of_release("4.0"), 25);
  EXPECT_EQ(level_of_release("4.0.1"), 25);
  EXPECT_EQ(level_of_release("4.0-IV1"), 23);
  EXPECT_EQ(release_of_level(21), "3.9-IV0");
  EXPECT_EQ(release_of_level(0), "UNKNOWN 0");
  for (const char* text : {"", "4", "4.", "4.0-IV9", "2.8"}) EXPECT_THROW(level_of_release(text), failure) << text;
}

TEST(releases, a_feature_has_the_highest_level_that_its_release_brought) {
  using level = std::pair<std::string, std::int16_t>;
  EXPECT_EQ(levels_with_release(23)[1], level("transaction.version", 0));
  EXPECT_EQ(levels_with_release(24)[1], level("transaction.version", 2));
  EXPECT_EQ(levels_with_release(30)[4], level("share.version", 1));
  EXPECT_EQ(release_needed_by("eligible.leader.replicas.version", 1), 23);
  EXPECT_EQ(release_needed_by("eligible.leader.replicas.version", 0), 0);
  EXPECT_THROW(release_needed_by("group.version", 2), failure);
}

}  // namespace
}  // namespace jackdaw::cli
