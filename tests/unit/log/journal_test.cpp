// What a power failure leaves of records that are only in the journal.
#include <gmock/gmock.h>

#include "jackdaw/base/random.hpp"
#include "jackdaw/log/deleted_segments.hpp"
#include "journal_fixture.hpp"

namespace jackdaw::log {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class journal_test : public journal_fixture {
 protected:
  // The first write of a log is always flushed.
  void store_abc() {
    ASSERT_FALSE(store("a"));
    ASSERT_TRUE(store("b"));
    ASSERT_TRUE(store("c"));
  }
  std::string id_file() const { return dir + '/' + journal_id_file_name(journal_id_of(*log)); }
};

TEST_F(journal_test, restores_records_and_their_leader_epochs) {
  store_abc();
  EXPECT_TRUE(store("d", 7));
  restart();
  EXPECT_THAT(stored(), ElementsAre("a", "b", "c", "d"));
  EXPECT_EQ(log->epochs().epoch_at(offset{3}), leader_epoch{7});
  EXPECT_FALSE(report.damaged_below_recovery_point);
}

TEST_F(journal_test, survives_a_power_failure_before_the_replay_is_synced) {
  store_abc();
  restart();
  earlier->remove_if_unused();
  restart();
  EXPECT_THAT(stored(), ElementsAre("a", "b", "c"));
}

TEST_F(journal_test, appends_nothing_twice_after_a_kill) {
  store_abc();
  restart(crash_kind::process);
  EXPECT_THAT(stored(), ElementsAre("a", "b", "c"));
}

TEST_F(journal_test, a_truncation_keeps_the_records_before_it_and_voids_the_others) {
  store_abc();
  ASSERT_TRUE(store("d"));
  ASSERT_TRUE(log->truncate_to(offset{2}));
  store("c");  // the stale entry for "d" would continue it
  restart();
  EXPECT_THAT(stored(), ElementsAre("a", "b", "c"));
}

TEST_F(journal_test, is_not_replayed_into_a_log_that_an_earlier_release_has_opened) {
  store_abc();
  const auto path = id_file();
  disk.crash(crash_kind::worst);
  ASSERT_TRUE(path.ends_with(".cleaned") && disk.remove(path) && disk.sync_directory(dir));
  restart();
  EXPECT_THAT(stored(), ElementsAre("a"));
}

TEST_F(journal_test, a_deleted_id_file_is_created_again) {
  store_abc();
  ASSERT_TRUE(disk.remove(id_file()) && disk.sync_directory(dir));
  std::vector<offset> missing;
  ASSERT_TRUE(replace_deleted_segments(*log, now, missing));
  store("d");
  EXPECT_TRUE(store("e"));
  restart();
  EXPECT_THAT(stored(), ElementsAre("a", "b", "c", "d", "e"));
}

TEST_F(journal_test, records_after_deleted_segments_survive_without_a_checkpoint) {
  store_abc();
  ASSERT_TRUE(disk.remove(dir + "/00000000000000000000.log"));
  std::vector<offset> missing;
  ASSERT_TRUE(replace_deleted_segments(*log, now, missing));
  store("d");
  EXPECT_TRUE(store("e"));
  restart();
  EXPECT_THAT(values(read_all(3)), ElementsAre("d", "e"));
}

TEST_F(journal_test, an_unopened_log_keeps_only_the_files_with_its_entries) {
  store_abc();
  const auto first = journal_files().front();
  restart();
  restart();
  earlier->remove_if_unused();
  EXPECT_THAT(journal_files(), ElementsAre(first, ::testing::_, ::testing::_));  // two are of this run
}

TEST_F(journal_test, is_not_replayed_into_a_copy_that_has_other_records) {
  store_abc();
  disk.crash(crash_kind::worst);
  open();
  put(1, "other");
  flush();
  restart();
  EXPECT_THAT(stored(), ElementsAre("a", "other0"));
  EXPECT_TRUE(report.damaged_below_recovery_point);
}

TEST_F(journal_test, is_ignored_after_the_restore_of_a_clean_shutdown) {
  store_abc();
  disk.crash(crash_kind::worst);
  ASSERT_TRUE(try_restart(true));
  EXPECT_THAT(stored(), ElementsAre("a"));
  EXPECT_THAT(journal_files(), IsEmpty());
}

TEST_F(journal_test, a_corrupt_block_is_reported_as_a_loss) {
  store_abc();
  ASSERT_TRUE(store("d"));
  const auto path = journal_files().front();
  disk.flip_bit(path, journal_page_bytes + 50, 1);
  restart();
  EXPECT_THAT(stored(), ElementsAre("a", "b"));
  EXPECT_TRUE(report.damaged_below_recovery_point);
  EXPECT_THAT(earlier->corrupt_files(), ElementsAre(path));
}

TEST_F(journal_test, an_unreadable_file_fails_the_start) {
  store_abc();
  disk.crash(crash_kind::worst);
  disk.make_unreadable(journal_files().front(), 0);
  EXPECT_FALSE(try_restart());
}

TEST_F(journal_test, replay_precedes_the_restart_at_the_log_start_offset) {
  store_abc();
  checkpointed_start = offset{2};
  restart();
  EXPECT_THAT(stored(), ElementsAre("c"));
}

TEST_F(journal_test, a_failed_write_is_replaced_by_a_flush) {
  store_abc();
  disk.set_fault_hook([](disk_operation what, const std::string& path) {
    return what == disk_operation::sync && path.ends_with(".wal") ? std::optional(errc::io) : std::nullopt;
  });
  EXPECT_FALSE(store("d"));
  disk.set_fault_hook(nullptr);
  EXPECT_TRUE(store("e"));
  restart();
  EXPECT_THAT(stored(), ElementsAre("a", "b", "c", "d", "e"));
}

TEST_F(journal_test, an_entry_after_a_failed_one_is_not_durable) {
  store_abc();
  put(1);
  const auto failed = take_range();
  put(1);
  const auto next = take_range();
  EXPECT_FALSE(journal_range_done(*log, failed.value()));
  EXPECT_FALSE(write_range(next.value()));
}

TEST_F(journal_test, replaces_the_records_that_a_failed_sync_has_lost) {
  store_abc();
  const auto job = log->prepare_flush();
  log->flush_failed(job, fail(errc::io, "injected"));
  disk.flip_bit(first_log_path(), size_of(first_log_path()) / 2, 1);
  ASSERT_TRUE(log->repair_now());
  EXPECT_THAT(stored(), ElementsAre("a", "b", "c"));
}

TEST_F(journal_test, reuses_no_file_before_its_logs_are_flushed) {
  store("first");
  std::size_t count = 1;
  for (; store("v"); grow()) ++count;
  EXPECT_EQ(count, 1 + journal_bytes / journal_page_bytes);
  EXPECT_TRUE(store("after the flush"));
  restart();
  EXPECT_EQ(stored().size(), count + 2);
}

TEST_F(journal_test, large_appends_and_new_segments_are_flushed) {
  store_abc();
  EXPECT_FALSE(store(std::string(writer->current().sizes.range_limit(), 'x')));
  ASSERT_TRUE(log->roll(now));
  EXPECT_FALSE(store("d"));
  EXPECT_TRUE(store("e"));
}

TEST_F(journal_test, a_clean_shutdown_keeps_only_the_files_that_an_orphaned_log_needs) {
  store_abc();
  disk.crash(crash_kind::worst);
  recovered_journal unused(disk, "/data");
  ASSERT_TRUE(unused.load(false) && unused.close() && try_restart(true));
  EXPECT_THAT(stored(), ElementsAre("a", "b", "c"));
  flush();
  earlier->release(journal_id_of(*log));
  ASSERT_TRUE(earlier->close());
  EXPECT_THAT(journal_files(), IsEmpty());
}

TEST(journal_sizes_test, a_journal_fits_small_and_full_volumes) {
  constexpr std::uint64_t mib = 1 << 20;
  const journal_sizes small(1024 * mib, 100 * mib);
  EXPECT_GT(small.next_file(0), 0U);
  EXPECT_EQ(small.next_file(2 * mib), 0U);
  EXPECT_FALSE(small.leaves_reserve(small.next_file(0), 4 * mib));
  EXPECT_EQ(journal_sizes(0, 100 * mib).next_file(0), 0U);
}

// Random appends, journal writes, flushes, truncations and crashes, with writes and flushes in flight.
class random_journal : public journal_fixture, public ::testing::WithParamInterface<int> {
 protected:
  void step() {
    switch (random.below(16)) {
      case 0: return begin_flush();
      case 1: return end_flush();
      case 2:
      case 3:
      case 4: return begin_write();
      case 5:
      case 6:
      case 7: return end_write();
      case 8: return random.one_in(4) ? truncate() : grow();
      case 9: return random.one_in(3) ? crash() : void();
      default: return add();
    }
  }
  void add() {
    // Few values, so that a stale entry often fits.
    expected.emplace_back(1 + random.below(2) * 300, static_cast<char>('a' + random.below(2)));
    ASSERT_TRUE(append(make_batch({test_record{expected.back()}})).ok());
  }
  void begin_flush() {
    if (flushing) return;
    enter_journal(*log, journal_id{++ids});
    flushing = log->prepare_flush();
  }
  void end_flush() {
    const auto job = std::exchange(flushing, std::nullopt);
    if (!job) return;
    ASSERT_TRUE(job->run(disk));
    log->flush_done(*job);
    if (job->truncations == log->truncations()) durable = std::max(durable, job->end);
  }
  void begin_write() {
    if (auto range = take_range()) writing.push_back(std::move(*range));
  }
  void end_write() {
    if (writing.empty()) return;
    const bool is_done = random.one_in(20) ? journal_range_done(*log, writing.front()) : write_range(writing.front());
    if (is_done) durable = std::max(durable, writing.front().end);
    writing.erase(writing.begin());
  }
  void truncate() {
    const auto size = expected.size() - random.below(std::min<std::size_t>(expected.size(), 5) + 1);
    expected.resize(size);
    durable = std::min(durable, offset{static_cast<std::int64_t>(size)});
    ASSERT_TRUE(log->truncate_to(offset{static_cast<std::int64_t>(size)}));
    end_flush();
    // An unsynced truncation may be undone.
    begin_flush();
    end_flush();
  }
  void crash() {
    flushing.reset();
    writing.clear();
    ASSERT_NO_FATAL_FAILURE(restart(static_cast<crash_kind>(random.below(3))));
    ASSERT_GE(log->log_end_offset(), durable);
    const auto found = stored();
    ASSERT_LE(found.size(), expected.size());
    expected.resize(found.size());
    ASSERT_EQ(found, expected);
    if (random.one_in(3)) return crash();
    flush();
    earlier->release(journal_id_of(*log));
    earlier->remove_if_unused();
  }

  random_source random{static_cast<std::uint64_t>(GetParam())};
  std::vector<std::string> expected;
  offset durable{0};
  std::optional<flush_job> flushing;
  std::vector<journal_range> writing;
};

TEST_P(random_journal, loses_no_durable_record_and_invents_none) {
  config.segment_bytes = GetParam() % 2 == 0 ? 5000 : 1 << 20;
  config.preallocate = GetParam() % 5 == 0;
  reconfigure();
  for (int i = 0; i < 1500; ++i) ASSERT_NO_FATAL_FAILURE(step()) << "step " << i;
  crash();
}

INSTANTIATE_TEST_SUITE_P(seeds, random_journal, ::testing::Range(0, 20));

}  // namespace
}  // namespace jackdaw::log
