// Flushing, what a failed sync means, and the way back.
#include <gmock/gmock.h>

#include "log_fixture.hpp"

namespace jackdaw::log {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class flush_test : public log_fixture {
 protected:
  void fail_flush() {
    disk.set_syncs_fail(true);
    const auto job = log->prepare_flush();
    const auto done = job.run(disk);
    ASSERT_FALSE(done);
    log->flush_failed(job, done.error());
  }
  void repair() {
    const auto job = log->prepare_repair();
    ASSERT_TRUE(job) << to_string(job.error());
    const auto outcome = job->run(disk);
    ASSERT_TRUE(outcome) << to_string(outcome.error());
    ASSERT_TRUE(log->repair_done(*job, *outcome));
    log->check();
  }
};

TEST_F(flush_test, an_empty_log_has_nothing_to_flush) {
  const auto job = log->prepare_flush();
  EXPECT_TRUE(job.empty());
  log->flush_done(job);
}

TEST_F(flush_test, syncs_the_file_and_once_its_names) {
  put(1);
  auto job = log->prepare_flush();
  EXPECT_THAT(job.files, SizeIs(1));
  EXPECT_THAT(job.directories, ElementsAre(dir, "/data"));
  ASSERT_TRUE(job.run(disk));
  log->flush_done(job);
  EXPECT_EQ(log->recovery_point(), offset{1});
  put(1);
  job = log->prepare_flush();
  EXPECT_THAT(job.files, SizeIs(1));
  EXPECT_THAT(job.directories, IsEmpty());
  EXPECT_THAT(job.replacements, IsEmpty());
}

TEST_F(flush_test, with_nothing_new_there_is_nothing_to_do) {
  put(1);
  flush();
  EXPECT_TRUE(log->prepare_flush().empty());
}

TEST_F(flush_test, covers_what_was_appended_before_it_was_prepared) {
  put(1);
  const auto job = log->prepare_flush();
  put(1);
  ASSERT_TRUE(job.run(disk));
  log->flush_done(job);
  EXPECT_EQ(log->recovery_point(), offset{1});
}

TEST_F(flush_test, fails_if_an_unsynced_segment_cannot_be_reopened) {
  put(1);
  flush();
  put(1);
  log->release_files();
  disk.set_fault_hook([](testing::disk_operation operation, const std::string& path) {
    return operation == testing::disk_operation::open && path.ends_with(".log") ? std::optional(errc::io)
                                                                                : std::nullopt;
  });
  const auto job = log->prepare_flush();
  disk.set_fault_hook({});
  EXPECT_FALSE(job.empty());
  EXPECT_FALSE(job.run(disk));
}

TEST_F(flush_test, jobs_may_overlap) {
  put(1);
  const auto first = log->prepare_flush();
  put(1);
  const auto second = log->prepare_flush();
  EXPECT_EQ(second.directories, first.directories) << "the first isn't done yet";
  ASSERT_TRUE(second.run(disk));
  log->flush_done(second);
  EXPECT_EQ(log->recovery_point(), offset{2});
  log->flush_done(first);
  EXPECT_EQ(log->recovery_point(), offset{2});
}

TEST_F(flush_test, a_roll_wants_a_flush_that_takes_indexes_and_snapshot_along) {
  put(1);
  ASSERT_TRUE(log->roll(now));
  EXPECT_TRUE(log->wants_flush());
  put(1);
  const auto job = log->prepare_flush();
  EXPECT_FALSE(log->wants_flush());
  EXPECT_THAT(job.files, SizeIs(5)) << "two segments, two indexes, one snapshot";
  ASSERT_TRUE(job.run(disk));
  log->flush_done(job);
  disk.crash(crash_kind::worst);
  open(false, false, offset{2});
  EXPECT_THAT(values(read_all()), ElementsAre("v0", "v0"));
  EXPECT_TRUE(has_file("00000000000000000000.index"));
  EXPECT_TRUE(has_file("00000000000000000001.snapshot"));
}

// kafka-dump-log fails at an index that is missing, and checks only one that has room for an entry.
TEST_F(flush_test, the_segment_in_use_has_blank_indexes_until_it_has_entries) {
  const auto index_of = [this](const std::string& base) { return disk.content(dir + "/" + base + ".index"); };
  const std::string first = "00000000000000000000";
  const std::string second = "00000000000000000001";
  const std::vector<std::byte> blank(8);
  put(1);
  ASSERT_TRUE(has_file(first + ".index") && has_file(first + ".timeindex"));
  EXPECT_EQ(index_of(first), blank);
  ASSERT_TRUE(log->roll(now));
  EXPECT_THAT(index_of(first), IsEmpty()) << "a closed segment has its entries alone";
  ASSERT_TRUE(has_file(second + ".index") && has_file(second + ".timeindex"));
  EXPECT_EQ(index_of(second), blank);
  put(1);
  log.reset();
  open();
  EXPECT_THAT(index_of(second), IsEmpty()) << "recovery takes no zeros for an entry";
  EXPECT_THAT(values(read_all()), ElementsAre("v0", "v0"));
  ASSERT_TRUE(log->truncate_fully_and_start_at(offset{7}));
  EXPECT_TRUE(has_file("00000000000000000007.index"));
}

TEST_F(flush_test, a_truncation_takes_a_flush_back) {
  put(1);
  put(1);
  const auto job = log->prepare_flush();
  ASSERT_TRUE(log->truncate_to(offset{1}));
  ASSERT_TRUE(job.run(disk));
  log->flush_done(job);
  EXPECT_LE(log->recovery_point(), offset{1});
}

TEST_F(flush_test, after_a_failed_sync_appends_are_refused_and_reads_go_on) {
  put(2, "a");
  fail_flush();
  EXPECT_TRUE(log->needs_repair());
  EXPECT_EQ(append(make_batch(1)).error, append_error::kafka_storage_error);
  EXPECT_EQ(append({}).error, append_error::kafka_storage_error) << "whatever it is";
  EXPECT_THAT(values(read_all()), ElementsAre("a0", "a1"));
  EXPECT_EQ(log->recovery_point(), offset{0});
}

TEST_F(flush_test, after_a_failed_sync_the_next_process_does_not_trust_the_page_cache_either) {
  put(2, "a");
  fail_flush();
  disk.set_syncs_fail(false);
  disk.crash(crash_kind::process);
  open(false, false);
  EXPECT_THAT(values(read_all()), ElementsAre("a0", "a1"));
  EXPECT_TRUE(log->needs_repair());
  ASSERT_TRUE(log->repair_now());
  EXPECT_FALSE(has_file("sync-failed"));
  put(1, "b");
  flush();
  disk.crash(crash_kind::worst);
  open(false, false, offset{3});
  EXPECT_FALSE(log->needs_repair());
  EXPECT_THAT(values(read_all()), ElementsAre("a0", "a1", "b0"));
}

TEST_F(flush_test, a_cut_that_can_not_be_synced_is_one_all_the_same) {
  put(1, "a");
  put(1, "b");
  flush();
  disk.set_fault_hook([this](disk_operation what, const std::string& path) -> std::optional<errc> {
    if (what == disk_operation::truncate && path.ends_with(".log")) disk.set_syncs_fail(true);
    return std::nullopt;
  });
  ASSERT_TRUE(log->truncate_to(offset{1}));
  disk.set_fault_hook(nullptr);
  EXPECT_EQ(log->log_end_offset(), offset{1});
  EXPECT_TRUE(log->needs_repair());
  disk.set_syncs_fail(false);
  ASSERT_TRUE(log->repair_now());
  put(1, "c");
  flush();
  disk.crash(crash_kind::worst);
  open(false, false, offset{2});
  EXPECT_THAT(values(read_all()), ElementsAre("a0", "c0"));
}

TEST_F(flush_test, a_later_sync_that_succeeds_proves_nothing) {
  put(2, "a");
  const auto second = log->prepare_flush();
  fail_flush();
  disk.set_syncs_fail(false);
  ASSERT_TRUE(second.run(disk));
  log->flush_done(second);
  EXPECT_EQ(log->recovery_point(), offset{0});
  EXPECT_TRUE(log->needs_repair());
}

TEST_F(flush_test, repair_brings_everything_to_the_disk) {
  config.segment_bytes = 300;
  reconfigure();
  put(2, "flushed");
  flush();
  for (int i = 0; i < 10; ++i) put(2, "a" + std::to_string(i) + "_");
  const auto before = read_all();
  fail_flush();
  const auto job = log->prepare_repair();
  EXPECT_FALSE(job->run(disk)) << "the disk still fails";
  EXPECT_TRUE(log->needs_repair());
  disk.set_syncs_fail(false);
  repair();
  EXPECT_FALSE(log->needs_repair());
  EXPECT_EQ(log->recovery_point(), offset{22});
  EXPECT_EQ(put(1, "b"), 22);
  disk.crash(crash_kind::worst);
  open(false, false, offset{22});
  EXPECT_EQ(read_all(), before);
}

TEST_F(flush_test, a_job_from_before_the_repair_moves_nothing) {
  put(2, "a");
  const auto old = log->prepare_flush();
  fail_flush();
  disk.set_syncs_fail(false);
  repair();
  put(2, "b");
  log->flush_failed(old, error{errc::io, "late news"});
  EXPECT_FALSE(log->needs_repair());
  log->flush_done(old);
  EXPECT_EQ(log->recovery_point(), offset{2});
}

TEST_F(flush_test, repair_keeps_the_records_after_corrupt_synced_batches) {
  config.index_interval_bytes = 4096;
  reconfigure();
  for (int i = 0; i < 3; ++i) put(2, "a");
  flush();
  const auto batch_bytes = log->size_bytes() / 3;
  for (const std::size_t position :
       {std::size_t{70}, batch_bytes + protocol::batch_field::length, 4 * batch_bytes + protocol::batch_field::magic}) {
    const offset end{put(2, "b") + 2};
    fail_flush();
    disk.set_syncs_fail(false);
    disk.flip_bit(first_log_path(), position, 1);
    repair();
    EXPECT_FALSE(log->needs_repair());
    EXPECT_EQ(log->log_end_offset(), end);
  }
}

TEST_F(flush_test, what_the_disk_gives_back_wrong_is_cut) {
  put(2, "a");
  flush();
  put(2, "b");
  const auto good = log->size_bytes();
  put(2, "c");
  fail_flush();
  disk.set_syncs_fail(false);
  disk.flip_bit(first_log_path(), good + 70, 1);
  repair();
  EXPECT_TRUE(log->needs_repair());
  EXPECT_EQ(log->log_end_offset(), offset{4});
  repair();
  EXPECT_FALSE(log->needs_repair());
  EXPECT_THAT(values(read_all()), ElementsAre("a0", "a1", "b0", "b1"));
  EXPECT_EQ(put(1, "d"), 4);
}

TEST_F(flush_test, a_suspect_log_does_not_close_cleanly) {
  put(2, "a");
  fail_flush();
  EXPECT_FALSE(log->close(true));
}

TEST(flush_policy_test, counts_messages) {
  log_config config;
  config.flush_messages = 10;
  EXPECT_EQ(decide_flush(config, {9, {0}}, {100}), flush_decision::none);
  EXPECT_EQ(decide_flush(config, {10, {0}}, {100}), flush_decision::now);
  EXPECT_EQ(decide_flush(config, {0, {0}}, {100}), flush_decision::none);
}

TEST(flush_policy_test, counts_time) {
  log_config config;
  config.flush_ms = 50;
  EXPECT_EQ(flush_due(config, {1, {100}}).value, 150);
  EXPECT_EQ(decide_flush(config, {1, {100}}, {149}), flush_decision::later);
  EXPECT_EQ(decide_flush(config, {1, {100}}, {150}), flush_decision::now);
  EXPECT_EQ(decide_flush(config, {0, {100}}, {150}), flush_decision::none);
}

TEST(flush_policy_test, by_default_never) {
  EXPECT_EQ(decide_flush({}, {1'000'000, {0}}, {INT64_MAX}), flush_decision::none);
  EXPECT_EQ(flush_due({}, {1, {100}}).value, INT64_MAX);
}

class idle_log : public log_fixture {};

TEST_F(idle_log, closes_without_fsync_and_survives_a_power_failure) {
  for (const int batches : {1, 20}) {
    for (int i = 0; i < batches; ++i) put(1, "v", 1000 + i);
    const auto end = log->log_end_offset();
    ASSERT_TRUE(log->close(true));
    open(false, true, end);
    disk.set_syncs_fail(true);
    ASSERT_TRUE(log->close(true));
    disk.set_syncs_fail(false);
    disk.crash(crash_kind::power);
    open(false, true, end);
    EXPECT_EQ(log->log_end_offset(), end);
    const auto newest = log->find_max_timestamp(end).run();
    ASSERT_TRUE(newest && *newest);
    EXPECT_EQ((*newest)->at, end - 1);
  }
}

}  // namespace jackdaw::log
