// Opening logs that lack bytes, or whose bytes have changed.
#include <gmock/gmock.h>

#include "log_fixture.hpp"

namespace jackdaw::log {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::SizeIs;

using damage_test = log_fixture;

TEST_F(damage_test, a_torn_tail_is_cut_at_the_last_whole_batch) {
  put(2, "a");
  put(2, "b");
  const auto size = size_of(first_log_path());
  put(5, "torn");
  disk.crash(crash_kind::process);
  {
    auto f = disk.open(first_log_path(), open_mode::write_existing);
    ASSERT_TRUE((*f)->truncate(size + 70));
  }
  open();
  EXPECT_EQ(report.bytes_cut, 70u);
  EXPECT_THAT(report.detail, HasSubstr("torn"));
  EXPECT_THAT(report.quarantined, SizeIs(0));
  EXPECT_THAT(values(read_all()), ElementsAre("a0", "a1", "b0", "b1"));
  EXPECT_EQ(size_of(first_log_path()), size);
  EXPECT_EQ(put(1), 4);
}

TEST_F(damage_test, any_prefix_of_a_batch_is_truncated) {
  put(2, "a");
  const auto size = size_of(first_log_path());
  for (std::uint64_t kept = 1;; ++kept) {
    put(2, "b");
    if (size + kept == size_of(first_log_path())) break;
    disk.crash(crash_kind::process);
    ASSERT_TRUE(disk.open(first_log_path(), open_mode::write_existing).value()->truncate(size + kept));
    open();
    ASSERT_THAT(values(read_all()), ElementsAre("a0", "a1")) << kept;
  }
}

TEST_F(damage_test, a_corrupt_last_batch_is_truncated) {
  put(2, "a");
  const auto size = size_of(first_log_path());
  put(2, "b");
  const auto bits = 8 * (size_of(first_log_path()) - size);
  // Not the base offset and the leader epoch, which only another replica can verify if they grow.
  for (std::uint64_t bit = 8 * protocol::batch_field::length; bit < bits; ++bit) {
    if (bit / 32 == protocol::batch_field::leader_epoch / 4) continue;
    disk.flip_bit(first_log_path(), size + bit / 8, bit % 8);
    disk.crash(crash_kind::process);
    open();
    ASSERT_THAT(values(read_all()), ElementsAre("a0", "a1")) << bit;
    ASSERT_TRUE(report.has_truncated()) << bit;
    put(2, "b");
  }
}

TEST_F(damage_test, a_tail_of_zeros_is_cut) {
  put(2, "a");
  const auto size = size_of(first_log_path());
  {
    auto f = disk.open(first_log_path(), open_mode::write_existing);
    ASSERT_TRUE((*f)->truncate(size + 5000));
  }
  disk.crash(crash_kind::process);
  open();
  EXPECT_EQ(report.bytes_cut, 5000u);
  EXPECT_THAT(values(read_all()), ElementsAre("a0", "a1"));
}

TEST_F(damage_test, damage_in_the_middle_is_put_aside_and_reported) {
  put(2, "a");
  const auto size = size_of(first_log_path());
  put(2, "b");
  put(2, "c");
  const auto whole = size_of(first_log_path());
  disk.flip_bit(first_log_path(), size + 65, 2);
  disk.crash(crash_kind::process);
  open();
  EXPECT_THAT(values(read_all()), ElementsAre("a0", "a1"));
  EXPECT_EQ(report.bytes_cut, 0u);
  ASSERT_THAT(report.quarantined, SizeIs(1));
  EXPECT_THAT(report.detail, HasSubstr("corrupt data"));
  EXPECT_EQ(size_of(report.quarantined[0]), whole - size);
  EXPECT_EQ(put(1), 2);
  EXPECT_FALSE(report.damaged_below_recovery_point);
}

TEST_F(damage_test, damage_in_an_earlier_segment_puts_the_later_ones_aside) {
  small_segments();
  for (int i = 0; i < 40; ++i) put(2);
  EXPECT_GT(log->segment_count(), 3u);
  disk.flip_bit(first_log_path(), 200, 2);
  disk.crash(crash_kind::process);
  open();
  EXPECT_EQ(log->segment_count(), 1u);
  EXPECT_GT(report.quarantined.size(), 2u);
  for (const auto& r : read_all()) EXPECT_EQ(r.value, "v" + std::to_string(r.at % 2));
  const auto end = log->log_end_offset();
  EXPECT_EQ(put(1), end.value());
}

TEST_F(damage_test, damage_of_flushed_bytes_is_told_apart) {
  put(2, "a");
  put(2, "b");
  flush();
  disk.flip_bit(first_log_path(), 65, 2);
  disk.crash(crash_kind::process);
  open(false, false, offset{4});
  EXPECT_TRUE(report.damaged_below_recovery_point);
}

TEST_F(damage_test, whole_batches_that_are_gone_from_the_end_are_missed_if_they_had_been_synced) {
  put(2, "a");
  const auto size = size_of(first_log_path());
  put(2, "b");
  close();
  ASSERT_TRUE(disk.open(first_log_path(), open_mode::write_existing).value()->truncate(size));
  for (const bool clean : {true, false}) {
    open(false, clean, offset{4});
    EXPECT_TRUE(report.damaged_below_recovery_point);
    EXPECT_THAT(values(read_all()), ElementsAre("a0", "a1"));
    open(false, clean, offset{2});
    EXPECT_FALSE(report.damaged_below_recovery_point);
  }
  log.reset();
  ASSERT_TRUE(disk.remove(first_log_path()));
  open(false, true, offset{2});
  EXPECT_TRUE(report.damaged_below_recovery_point) << "nothing is left";
}

TEST_F(damage_test, a_cut_log_that_is_shorter_than_its_checkpoint_says_has_lost_nothing) {
  put(2, "a");
  put(2, "b");
  flush();
  ASSERT_TRUE(log->truncate_to(offset{2}));
  log.reset();
  open(false, false, offset{4});
  EXPECT_FALSE(report.damaged_below_recovery_point);
}

}  // namespace jackdaw::log
