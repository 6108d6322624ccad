// After a kill, recovery keeps the records that follow corruption or a gap above the recovery point.
#include <gmock/gmock.h>

#include "jackdaw/log/producer_rebuild.hpp"
#include "jackdaw/log/range_copy.hpp"
#include "jackdaw/log/segment_insertion.hpp"
#include "log_fixture.hpp"
#include "segment.hpp"

namespace jackdaw::log {
namespace {

class written_batches : public log_fixture {
 protected:
  written_batches() { is_repairable = true; }
  // Eight batches of two records, the last four in a later epoch. Nothing is synced, so no checkpoint has the epochs.
  void fill(bool rolls = false) {
    log.reset();
    ASSERT_TRUE(disk.remove_all(dir) && disk.sync_directory("/data"));
    open(true);
    for (int i = 0; i < 8; ++i) {
      if (rolls) ASSERT_TRUE(log->roll(now));
      put(2, "v", 1000, i < 4 ? 1 : 2);
    }
    epochs = log->epochs().entries();
    original = disk.content(first_log_path());
    written_end = offset{16};
  }
  void flip(std::size_t batch, std::size_t bit) {
    disk.flip_bit(first_log_path(), batch * original.size() / 8 + bit / 8, bit % 8);
  }
  void remove_segment(std::int64_t base, bool keeps_indexes = false) {
    log.reset();
    ASSERT_TRUE(disk.remove(segment_path(dir, offset{base}, ".log")));
    if (keeps_indexes) return;
    for (const auto* suffix : {".index", ".timeindex", ".snapshot"})
      static_cast<void>(disk.remove(segment_path(dir, offset{base}, suffix)));
  }
  std::vector<corrupt_range> scan(std::int64_t at) {
    auto job = corruption_scan::prepare(*log, disk, offset{at}).value();
    EXPECT_TRUE(job.run(UINT64_MAX).value());
    return job.damage().ranges;
  }

  static constexpr std::size_t record_bit = protocol::batch_header_bytes * 8;
  static constexpr std::size_t magic_bit = protocol::batch_field::magic * 8;
  std::vector<epoch_start> epochs;
  std::vector<std::byte> original;
};

TEST_F(written_batches, a_missing_segment_does_not_end_the_log) {
  for (const bool keeps_indexes : {false, true}) {
    for (const std::int64_t base : {2, 6, 12}) {
      ASSERT_NO_FATAL_FAILURE(fill(true));
      remove_segment(base, keeps_indexes);
      open();
      EXPECT_EQ(read_all(base + 2).size(), std::size_t(14 - base));
      EXPECT_THAT(report.corrupt_batches, ::testing::Contains(offset{base}));
      EXPECT_EQ(scan(base).at(0).offsets, (offset_range{offset{base}, offset{base + 2}}));
      EXPECT_TRUE(log->epochs().entries() == epochs);
    }
  }
}

TEST_F(written_batches, after_a_reboot_a_gap_is_a_torn_write) {
  ASSERT_NO_FATAL_FAILURE(fill(true));
  remove_segment(6);
  written_end = offset{0};
  open();
  EXPECT_EQ(read_all().size(), 6U);
}

TEST_F(written_batches, no_bit_of_a_header_costs_the_only_replica_a_later_batch) {
  for (const std::size_t batch : {0U, 3U, 4U, 6U}) {
    for (std::size_t bit = 0; bit <= record_bit; ++bit) {
      ASSERT_NO_FATAL_FAILURE(fill());
      flip(batch, bit);
      open();
      SCOPED_TRACE(std::to_string(batch) + " " + std::to_string(bit) + " " + report.detail);
      ASSERT_EQ(log->log_end_offset(), offset{16});
      ASSERT_EQ(log->size_bytes(), original.size());
      ASSERT_EQ(log->epochs().latest(), leader_epoch{2});
    }
  }
}

TEST_F(written_batches, a_replica_keeps_later_batches_only_with_their_exact_epoch_history) {
  is_replicated = true;
  for (const std::size_t batch : {0U, 2U, 4U}) {
    for (const std::size_t bit : {record_bit, magic_bit}) {
      ASSERT_NO_FATAL_FAILURE(fill());
      flip(batch, bit);
      open();
      SCOPED_TRACE(std::to_string(batch) + " " + std::to_string(bit) + " " + report.detail);
      const bool hides_epoch_start = bit == magic_bit && batch != 2;
      EXPECT_EQ(log->log_end_offset(), offset{hides_epoch_start ? std::int64_t(2 * batch) : 16});
      EXPECT_TRUE(hides_epoch_start || log->epochs().entries() == epochs);
    }
  }
}

TEST_F(written_batches, a_copy_may_start_the_next_epoch_inside_the_range) {
  ASSERT_NO_FATAL_FAILURE(fill());
  flip(4, magic_bit);
  open();
  range_copy copy(scan(8).at(0), history_of(*log));
  copy.add({bytes_view(original).subspan(original.size() / 2), offset{16}});
  EXPECT_TRUE(copy.is_complete());
}

TEST_F(written_batches, an_epoch_of_truncated_batches_does_not_return) {
  put(2);
  put(2, "truncated", 1000, 5);
  flush();
  ASSERT_TRUE(log->truncate_to(offset{2}));
  for (int i = 0; i < 3; ++i) {
    ASSERT_TRUE(log->roll(now));
    put(2);
  }
  remove_segment(2);
  written_end = offset{8};
  open();
  EXPECT_EQ(read_all(4).size(), 4U);
  EXPECT_EQ(log->epochs().latest(), leader_epoch{1});
}

TEST_F(written_batches, the_transaction_index_keeps_the_outcome_of_a_corrupt_abort_marker) {
  ASSERT_TRUE(append(make_batch(1, "aborted", 1000, from_producer(7, 0, 0, true))).ok());
  const auto marker_position = log->size_bytes();
  ASSERT_TRUE(append(make_marker(7, 0, false), append_origin::coordinator).ok());
  ASSERT_TRUE(append(make_batch(1, "committed", 1000, from_producer(7, 0, 1, true))).ok());
  ASSERT_TRUE(append(make_marker(7, 0, true), append_origin::coordinator).ok());
  disk.flip_bit(first_log_path(), marker_position + protocol::batch_header_bytes, 0);
  written_end = offset{4};
  open();
  flush();
  log.reset();
  disk.crash(crash_kind::worst);
  open(false, false, offset{4});
  const auto aborted = log->find_aborted(offset{0}).run(offset{4}).value();
  ASSERT_EQ(aborted.size(), 1U);
  EXPECT_EQ(aborted.front().last_offset, offset{1});
}

TEST_F(written_batches, an_appended_gap_holds_back_an_open_transaction_across_restarts) {
  ASSERT_TRUE(append(make_batch(1, "a", 1000, from_producer(7, 0, 0, true))).ok());
  ASSERT_TRUE(append_gap(*log, offset{5}, now));
  ASSERT_TRUE(append(make_marker(7, 0, true), append_origin::coordinator).ok());
  written_end = offset{6};
  for (int run = 0; run < 2; ++run) {
    log->high_watermark_moved(offset{6});
    EXPECT_EQ(log->last_stable_offset(offset{6}), offset{0});
    EXPECT_EQ(first_unreplayed(*log), offset{1});
    EXPECT_EQ(scan(1).at(0).offsets, (offset_range{offset{1}, offset{5}}));
    open();
  }
}

}  // namespace
}  // namespace jackdaw::log
