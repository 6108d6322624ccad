// The removal checkpoint, and what a follower concludes from it.
#include "jackdaw/log/removals.hpp"

#include <gmock/gmock.h>

#include "compaction_fixture.hpp"

namespace jackdaw::log {

class removals_test : public compaction_fixture {
 protected:
  static constexpr broker_id leader{1};
  static constexpr const char* checkpoint = "09223372036854775807.removal-checkpoint.cleaned";
  static constexpr removal_checkpoint copying{{offset{100}, 5}, {leader, 77}, true};

  // Leaves a tombstone at offset 1 whose delete horizon has passed, and something to clean.
  void expire_tombstone() {
    write({{"a", "1"}});
    write({{"a", std::nullopt}});
    write({{"b", "1"}});
    compact();
    expire();
  }
  void expire() {
    now.value += config.delete_retention_ms;
    write({{"b", "2"}});
    roll();
    flush();
  }
  void reopen() {
    close();
    open(false, true);
  }
  copy_step step_for(std::int64_t end, std::int64_t id, broker_id from = leader) {
    return next_copy_step(*log, from, {offset{end}, id});
  }
};

TEST_F(removals_test, the_job_reports_a_removed_tombstone) {
  expire_tombstone();
  EXPECT_EQ(begin_compaction()->removed_end(), offset{2});
}

TEST_F(removals_test, the_job_reports_a_removed_marker_but_not_superseded_records) {
  write_epoch = 0;
  write({{"b", "0"}}, from_producer(7, 0, 0, true));
  end_transaction(7, true);
  write({{"b", "1"}}, from_producer(7, 1, 0));
  roll();
  flush();
  auto first = begin_compaction();
  EXPECT_EQ(first->removed_end(), offset{0});
  ASSERT_TRUE(place_segment() && go_on(*first));
  write({{"c", "1"}});
  compact();
  expire();
  EXPECT_EQ(begin_compaction()->removed_end(), offset{2});
}

TEST_F(removals_test, a_tombstone_at_the_removal_limit_is_kept) {
  expire_tombstone();
  limits.removal_limit = offset{1};
  compact();
  EXPECT_THAT(told(), ::testing::ElementsAre("1 a=-", "3 b=2"));
}

TEST_F(removals_test, a_follower_restarts_unless_its_records_come_from_the_same_state_of_the_same_leader) {
  EXPECT_EQ(step_for(100, 77), copy_step::adopt);
  write({{"a", "1"}});
  EXPECT_EQ(step_for(1, 77), copy_step::append);
  EXPECT_EQ(step_for(2, 77), copy_step::restart);
  set_removals(*log, copying);
  EXPECT_EQ(step_for(100, 77), copy_step::append);
  EXPECT_EQ(step_for(100, 78), copy_step::restart);
  EXPECT_EQ(step_for(100, 77, broker_id{2}), copy_step::restart);
  EXPECT_EQ(step_for(0, 0, broker_id{2}), copy_step::limit);
}

TEST_F(removals_test, a_new_leader_has_no_removals_among_its_own_records) {
  write({{"a", "1"}});
  set_removals(*log, copying);
  limit_removals(*log, offset{1});
  EXPECT_EQ(removals(*log), (removal_checkpoint{{offset{1}, 5}}));
}

TEST_F(removals_test, the_checkpoint_of_an_empty_log_survives_a_restart) {
  ASSERT_TRUE(prepare_removals(*log, now) && copying.write(disk, dir));
  reopen();
  EXPECT_EQ(removals(*log), copying);
}

TEST_F(removals_test, without_a_checkpoint_the_whole_log_counts) {
  write({{"a", "1"}});  // a follower may have copied gaps that it never compacted
  reopen();
  const auto assumed = removals(*log).mark;
  EXPECT_EQ(assumed.end, offset{1});
  EXPECT_LT(assumed.id, 0);
  ++now.value;
  reopen();
  EXPECT_NE(removals(*log).mark.id, assumed.id) << "another release may have removed a marker meanwhile";
}

TEST_F(removals_test, a_topic_that_is_no_longer_compacted_has_a_mark_only_if_it_is_compacted_again) {
  expire_tombstone();
  compact();
  config.cleanup_compact = false;
  reopen();
  EXPECT_EQ(removals(*log).mark, protocol::removal_mark{}) << "a lower mark would confirm that no gap held a marker";
  config.cleanup_compact = true;
  reconfigure();
  EXPECT_EQ(removals(*log).mark.end, log->log_end_offset());
}

TEST_F(removals_test, a_source_without_a_mark_applies_only_until_the_copy_is_complete) {
  note_unmarked_source(*log, leader, offset{2}, now);
  write({{"a", "1"}});
  EXPECT_EQ(step_for(9, 0), copy_step::append);
  EXPECT_EQ(step_for(9, 0, broker_id{2}), copy_step::restart);
  note_unmarked_source(*log, leader, offset{3}, now);
  write({{"b", "1"}});
  EXPECT_EQ(step_for(9, 0), copy_step::append) << "a follower of a busy leader must be able to finish";
  write({{"c", "1"}});
  note_unmarked_source(*log, leader, offset{9}, now);
  EXPECT_EQ(step_for(9, 0), copy_step::restart);
}

TEST_F(removals_test, a_corrupt_checkpoint_counts_as_missing) {
  write({{"a", "1"}});
  ASSERT_TRUE(replace_file(disk, dir + '/' + checkpoint, as_bytes(std::string_view("0\n1")), true));
  reopen();
  EXPECT_EQ(removals(*log).mark.end, offset{1});
}

TEST_F(removals_test, the_checkpoint_survives_a_compaction_but_not_a_rollback) {
  expire_tombstone();
  ASSERT_TRUE(copying.write(disk, dir));
  compact();
  reopen();
  EXPECT_EQ(removals(*log), copying);
  close();
  // Kafka and release 0.2.0 do this when they open a log.
  for (const auto& name : files()) {
    if (name.ends_with(".cleaned")) std::ignore = disk.remove(dir + '/' + name);
  }
  open(false, true);
  EXPECT_EQ(removals(*log).mark.end, log->log_end_offset());
  EXPECT_LT(removals(*log).mark.id, 0);
}

}  // namespace jackdaw::log
