#include "jackdaw/log/failback.hpp"

#include "mirror_fixture.hpp"

namespace jackdaw::log {

class failback : public mirror_fixture {
 protected:
  static constexpr failback_plan whole_log{offset{0}, true};

  // The clusters have offsets 0 to 5 in common.
  failback() {
    put(3, "v", 1000, 1);
    put(3, "v", 1000, 3);
  }
  std::optional<failback_plan> plan() { return plan_failback(*log, fork); }

  failback_fork fork{leader_epoch{3}, offset{6}, leader_epoch{500}};
};

TEST_F(failback, keeps_a_log_that_ends_at_or_before_the_fork) {
  log->assign_epoch(leader_epoch{4}, offset{6});
  EXPECT_EQ(plan(), std::nullopt);
  fork.end = offset{9};
  EXPECT_EQ(plan(), std::nullopt);
}

TEST_F(failback, truncates_the_diverged_tail_once) {
  put(2, "v", 1000, 3);
  put(2, "v", 1000, 4);
  ASSERT_EQ(plan(), failback_plan{offset{6}});
  ASSERT_TRUE(log->truncate_to(offset{6}));
  EXPECT_EQ(plan(), std::nullopt);
  ASSERT_EQ(mirror(source_batch(6, 500, 4)), "");
  reopen_unclean();
  EXPECT_EQ(plan(), std::nullopt);
}

TEST_F(failback, truncates_a_later_local_epoch_that_starts_before_the_fork) {
  put(1, "v", 1000, 4);
  fork.end = offset{9};
  EXPECT_EQ(plan(), failback_plan{offset{6}});
}

TEST_F(failback, discards_a_log_without_a_known_fork) {
  fork.common_epoch = leader_epoch{2};
  EXPECT_EQ(plan(), whole_log);
  fork = {leader_epoch{}, offset{0}, leader_epoch{500}};
  EXPECT_EQ(plan(), whole_log);
}

TEST_F(failback, discards_a_log_that_starts_beyond_the_fork) {
  put(4, "v", 1000, 3);
  for (const std::int64_t start : {6, 8, 10}) {
    ASSERT_TRUE(log->move_log_start(offset{start}));
    EXPECT_EQ(plan(), whole_log) << start;
  }
}

TEST_F(failback, discards_a_log_that_may_be_compacted) {
  put(2, "v", 1000, 3);
  roll();
  EXPECT_EQ(plan(), failback_plan{offset{6}});
  set_cleaned_to(*log, offset{3});
  EXPECT_EQ(plan(), whole_log) << "the topic is no longer compacted";
  set_cleaned_to(*log, offset{0});
  config.cleanup_compact = true;
  reconfigure();
  EXPECT_EQ(plan(), whole_log) << "a crash may have lost the cleaner offset";
}

TEST_F(failback, keeps_the_end_offset_of_a_mirror_whose_records_have_expired) {
  ASSERT_EQ(mirror(source_batch(6, 500, 4)), "");
  config.retention_ms = 1;
  reconfigure();
  ASSERT_TRUE(log->apply_retention(offset{10}, now).value());
  reopen_unclean();
  ASSERT_EQ(log->log_start_offset(), offset{10});
  EXPECT_EQ(plan(), std::nullopt);
}

TEST_F(failback, keeps_common_records_once_the_topic_is_promoted_again) {
  put(4, "v", 1000, 3);
  set_cleaned_to(*log, offset{10});
  fork.can_copy = false;
  EXPECT_EQ(plan(), failback_plan{offset{6}});
  ASSERT_TRUE(log->move_log_start(offset{8}));
  EXPECT_EQ(plan(), (failback_plan{offset{6}, true}));
  fork.end = offset{0};
  EXPECT_EQ(plan(), std::nullopt);
}

}  // namespace jackdaw::log
