// Recovery keeps the records that follow corruption below the recovery point.
#include <gmock/gmock.h>

#include "log_fixture.hpp"

namespace jackdaw::log {
namespace {

class synced_corruption_test : public log_fixture {
 protected:
  // Eight synced batches of two records, the last four in a later epoch.
  void fill(std::size_t value_bytes = 1) {
    log.reset();
    ASSERT_TRUE(disk.remove_all(dir) && disk.sync_directory("/data"));
    open(true);
    for (int i = 0; i < 8; ++i) put(2, std::string(value_bytes, 'v'), 1000, i < 4 ? 1 : 2);
    flush();
    original = disk.content(first_log_path());
  }
  void flip(std::size_t batch, std::size_t bit) {
    disk.flip_bit(first_log_path(), batch * original.size() / 8 + bit / 8, bit % 8);
  }
  void reopen(bool is_clean = false) {
    log.reset();
    open_options options{dir,      topic,      partition_id{0}, std::make_shared<const log_config>(config),
                         is_clean, offset{16}, offset{0},       offset{0},
                         now};
    options.keeps_corrupt_batches = true;
    report = {};
    log = partition_log::open(disk, options, &report).value();
    log->check();
  }
  void add_torn_write() {
    const std::vector<std::byte> zeros(100);
    const std::array<bytes_view, 1> parts{zeros};
    ASSERT_TRUE(disk.open(first_log_path(), open_mode::write_existing).value()->write_at(parts, original.size()));
  }

  static constexpr std::size_t crc_bit = protocol::batch_field::crc * 8;
  std::vector<std::byte> original;
};

TEST_F(synced_corruption_test, no_bit_of_a_header_costs_a_later_batch_or_an_epoch) {
  for (const std::size_t batch : {0U, 3U, 6U}) {
    for (std::size_t bit = 0; bit < protocol::batch_header_bytes * 8; ++bit) {
      ASSERT_NO_FATAL_FAILURE(fill());
      const auto epochs = log->epochs().entries();
      flip(batch, bit);
      if (bit % 2 == 0) add_torn_write();
      reopen();
      SCOPED_TRACE(std::to_string(batch) + " " + std::to_string(bit) + " " + report.detail);
      ASSERT_EQ(log->log_end_offset(), offset{16});
      ASSERT_EQ(log->size_bytes(), original.size());
      // An epoch that keeps the order is not noticed.
      if (bit / 8 >= protocol::batch_field::leader_epoch && bit / 8 < protocol::batch_field::magic) continue;
      ASSERT_FALSE(report.corrupt_batches.empty());
      ASSERT_TRUE(log->epochs().entries() == epochs);
    }
  }
}

TEST_F(synced_corruption_test, a_wrong_base_offset_of_the_last_batch_leaves_no_gap) {
  for (const std::size_t value_bytes : {1U, 5000U}) {
    for (std::size_t bit = 0; bit < 128; ++bit) {
      const bool is_clean = bit >= 64;
      ASSERT_NO_FATAL_FAILURE(fill(value_bytes));
      if (is_clean) close();
      flip(7, bit % 64);
      reopen(is_clean);
      SCOPED_TRACE(std::to_string(value_bytes) + " " + std::to_string(bit) + " " + report.detail);
      const bool is_corrected = disk.content(first_log_path()) == original;
      ASSERT_TRUE(is_corrected || bit % 64 != 48) << "offset 270";
      ASSERT_EQ(log->log_end_offset(), offset{is_corrected ? 16 : 14});
      ASSERT_EQ(report.damaged_below_recovery_point, !is_corrected);
    }
  }
}

TEST_F(synced_corruption_test, a_truncation_removes_the_gap_before_an_unsynced_batch_with_a_wrong_base_offset) {
  for (const bool rolls : {false, true}) {
    for (const std::size_t bit : {0U, 6U}) {  // offset 17, and 80
      ASSERT_NO_FATAL_FAILURE(fill());
      ASSERT_TRUE(!rolls || log->roll(now));
      put(2, "unsynced", 1000, 2);
      disk.flip_bit(rolls ? dir + "/00000000000000000016.log" : first_log_path(), (rolls ? 0 : original.size()) + 7,
                    bit);
      reopen();
      ASSERT_TRUE(log->truncate_to(offset{18}));  // the leader's log end offset
      EXPECT_EQ(log->log_end_offset(), offset{16}) << rolls << ' ' << bit;
      put(2, "fetched", 1000, 2);
      EXPECT_EQ(read_all().size(), 18U);
    }
  }
}

TEST_F(synced_corruption_test, a_wrong_base_offset_of_the_last_remaining_batch_does_not_move_a_truncation) {
  for (std::size_t bit = 0; bit < 8; ++bit) {
    ASSERT_NO_FATAL_FAILURE(fill());
    ASSERT_TRUE(log->roll(now));
    for (int i = 0; i < 5; ++i) put(1, std::string(5000, 'v'), 1000, 2);
    const auto path = dir + "/00000000000000000016.log";
    disk.flip_bit(path, size_of(path) / 5 * 3 + 7, bit);
    const auto truncated = log->truncate_to(offset{20});
    EXPECT_TRUE(truncated || truncated.error().code == errc::corrupt) << bit;
    EXPECT_GE(log->log_end_offset(), offset{19}) << bit;
  }
}

TEST_F(synced_corruption_test, the_checkpoint_corrects_an_epoch) {
  ASSERT_NO_FATAL_FAILURE(fill());
  flip(2, protocol::batch_field::leader_epoch * 8);
  reopen();
  EXPECT_EQ(disk.content(first_log_path()), original);
  EXPECT_EQ(log->epochs().latest(), leader_epoch{2});
}

TEST_F(synced_corruption_test, a_torn_header_after_the_recovery_point_costs_no_epoch) {
  ASSERT_NO_FATAL_FAILURE(fill());
  const auto epochs = log->epochs().entries();
  put(1, "unsynced", 1000, 2);
  disk.flip_bit(first_log_path(), original.size() + 7, 4);  // base offset 0
  reopen();
  EXPECT_EQ(log->log_end_offset(), offset{16});
  EXPECT_TRUE(log->epochs().entries() == epochs);
}

TEST_F(synced_corruption_test, several_corrupt_indexed_batches_keep_the_earlier_ones) {
  ASSERT_NO_FATAL_FAILURE(fill(5000));
  close();
  flip(5, crc_bit);
  flip(7, protocol::batch_field::magic * 8);
  reopen(true);
  EXPECT_GE(log->log_end_offset(), offset{10});
}

TEST_F(synced_corruption_test, an_empty_segment_shows_where_the_last_batch_ends) {
  ASSERT_NO_FATAL_FAILURE(fill());
  ASSERT_TRUE(log->roll(now));
  flush();
  flip(7, crc_bit);
  reopen();
  EXPECT_EQ(log->log_end_offset(), offset{16});
  EXPECT_THAT(report.corrupt_batches, ::testing::ElementsAre(offset{14}));
}

TEST_F(synced_corruption_test, a_corrupt_last_batch_with_an_index_entry_costs_only_itself) {
  ASSERT_NO_FATAL_FAILURE(fill(5000));
  close();
  flip(7, crc_bit);
  reopen(true);
  EXPECT_EQ(read_all().size(), 14U);
  EXPECT_TRUE(report.damaged_below_recovery_point);
}

TEST_F(synced_corruption_test, an_unreadable_page_is_left_to_a_repair) {
  for (const std::size_t batch : {0U, 5U, 6U, 7U}) {
    SCOPED_TRACE(batch);
    ASSERT_NO_FATAL_FAILURE(fill(9000));
    close();
    disk.make_unreadable(first_log_path(), batch * original.size() / 8 + (batch == 5 ? 9000 : 4096));
    if (batch == 7) disk.make_unreadable(first_log_path(), original.size() - 1);
    reopen(true);
    EXPECT_EQ(log->log_end_offset(), offset{16});
    EXPECT_EQ(disk.content(first_log_path()), original);
    EXPECT_FALSE(report.has_truncated());
    EXPECT_EQ(std::ranges::count(report.corrupt_batches, offset{14}), batch == 7 ? 1 : 0);
  }
}

TEST_F(synced_corruption_test, an_unreadable_page_does_not_hide_the_producers) {
  is_repairable = true;
  for (int i = 0; i < 8; ++i)
    ASSERT_TRUE(append(make_batch(1, std::string(3000, 'v'), 1000, from_producer(7, 0, i))).ok());
  close();
  disk.make_unreadable(first_log_path(), size_of(first_log_path()) - 1);
  ASSERT_NO_FATAL_FAILURE(open(false, true, offset{8}));
  EXPECT_EQ(report.corrupt_batches.size(), 1U);
  EXPECT_EQ(append(make_batch(1, "v", 1000, from_producer(7, 0, 8))).base_offset, offset{8});
}

TEST_F(synced_corruption_test, an_earlier_unreadable_page_does_not_hide_a_retry) {
  const auto send = [this](int sequence) {
    return append(make_batch(1, std::string(2000, 'v'), 1000, from_producer(7, 0, sequence))).base_offset;
  };
  for (int i = 0; i < 100; ++i) ASSERT_EQ(send(i), offset{i});
  close();
  disk.make_unreadable(first_log_path(), 20'000);
  ASSERT_NO_FATAL_FAILURE(open(false, true, offset{100}));
  EXPECT_EQ(send(96), offset{96});
  EXPECT_EQ(log->log_end_offset(), offset{100});
}

TEST_F(synced_corruption_test, unreadable_records_of_unknown_extent_are_never_truncated) {
  is_repairable = true;
  ASSERT_NO_FATAL_FAILURE(fill(9000));
  log.reset();
  disk.make_unreadable(first_log_path(), original.size() - 1);
  for (const std::int64_t synced : {0, 16}) {
    EXPECT_EQ(try_open(false, false, offset{synced}, offset{0}).error().code, errc::io);
    EXPECT_EQ(disk.content(first_log_path()), original);
  }
}

}  // namespace
}  // namespace jackdaw::log
