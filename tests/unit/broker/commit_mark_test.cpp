#include "quorum/commit_mark.hpp"

#include <gtest/gtest.h>

#include "support/sim_disk.hpp"

namespace jackdaw::broker {
namespace {

TEST(commit_mark, never_exceeds_what_was_committed) {
  testing::sim_disk disk{1};
  ASSERT_TRUE(disk.create_directories("/log"));
  const auto load = [&](std::int64_t last) { return commit_mark(disk, "/log").load(raft_index{last})->value(); };
  EXPECT_EQ(load(100), 0);
  commit_mark(disk, "/log").advance(raft_index{42});
  EXPECT_EQ(load(100), 42);
  EXPECT_EQ(load(30), 30) << "the disk lost entries";
  EXPECT_EQ(load(100), 30) << "their replacements may be uncommitted";
  disk.flip_bit("/log/committed-entries", 37, 0);
  EXPECT_EQ(load(100), 0);
}

}  // namespace
}  // namespace jackdaw::broker
