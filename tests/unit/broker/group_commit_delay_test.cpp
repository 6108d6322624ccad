// When commits wait a moment for others, and when they don't.
#include "coordinator/group_commit_delay.hpp"

#include <gtest/gtest.h>

namespace jackdaw::testing {
namespace {

using broker::group_commit_delay;
using std::chrono::microseconds;

constexpr time_point first_sync{std::chrono::seconds(1)};

TEST(group_commit_delay, two_crowds_become_one) {
  group_commit_delay g;
  g.sync_ended(16, 16, microseconds(300), first_sync);
  EXPECT_TRUE(g.is_on(16, first_sync));
  EXPECT_EQ(g.until(), first_sync + microseconds(300));
  EXPECT_TRUE(g.is_on(31, first_sync + microseconds(200)));
  EXPECT_FALSE(g.is_on(32, first_sync + microseconds(250))) << "all are there";
  EXPECT_FALSE(g.is_on(1, first_sync + microseconds(260))) << "it is over until the next sync has ended";
}

TEST(group_commit_delay, nobody_waits_longer_than_a_sync_takes_or_half_a_millisecond) {
  group_commit_delay g;
  g.sync_ended(8, 8, microseconds(100), first_sync);
  EXPECT_TRUE(g.is_on(9, first_sync + microseconds(99)));
  EXPECT_FALSE(g.is_on(9, first_sync + microseconds(100)));
  group_commit_delay slow_disk;
  slow_disk.sync_ended(8, 8, std::chrono::milliseconds(20), first_sync);
  EXPECT_FALSE(slow_disk.is_on(9, first_sync + microseconds(500)));
}

TEST(group_commit_delay, one_alone_never_waits) {
  group_commit_delay g;
  EXPECT_FALSE(g.is_on(1, first_sync)) << "before any sync";
  g.sync_ended(1, 0, microseconds(300), first_sync);
  EXPECT_FALSE(g.is_on(1, first_sync));
  g.sync_ended(0, 50, microseconds(300), first_sync);
  EXPECT_FALSE(g.is_on(50, first_sync)) << "nobody was answered who could come again";
}

TEST(group_commit_delay, what_must_not_wait_ends_it) {
  group_commit_delay g;
  g.sync_ended(16, 16, microseconds(300), first_sync);
  g.end();
  EXPECT_FALSE(g.is_on(16, first_sync));
}

TEST(group_commit_delay, when_nobody_comes_it_is_left_off_for_longer_and_longer) {
  group_commit_delay g;
  int syncs = 0;
  int waits = 0;
  for (; syncs < 1000; ++syncs) {
    const auto now = first_sync + syncs * microseconds(1000);
    g.sync_ended(10, 10, microseconds(300), now);
    if (!g.is_on(10, now)) continue;
    ++waits;
    EXPECT_FALSE(g.is_on(11, now + microseconds(300)));
  }
  EXPECT_GT(waits, 10);
  EXPECT_LT(waits, 25) << "1 + 2 + 4 ... 64 syncs between them, then always 64";
}

TEST(group_commit_delay, it_is_worth_it_when_most_have_come_in_time) {
  group_commit_delay g;
  for (int syncs = 0; syncs < 10; ++syncs) {
    const auto now = first_sync + syncs * microseconds(1000);
    g.sync_ended(10, 10, microseconds(300), now);
    EXPECT_TRUE(g.is_on(10, now));
    EXPECT_FALSE(g.is_on(15, now + microseconds(300)));
  }
}

}  // namespace
}  // namespace jackdaw::testing
