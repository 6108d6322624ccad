#include "jackdaw/log/scrub.hpp"

#include <gmock/gmock.h>

#include "jackdaw/log/scrub_progress.hpp"
#include "jackdaw/protocol/legacy_records.hpp"
#include "log_fixture.hpp"

namespace jackdaw::log {

class scrub_test : public log_fixture {
 protected:
  using ranges = std::vector<scrub_finding>;

  // Batches of two records and of equal size.
  void fill(int batches) {
    for (int i = 0; i < batches; ++i) put(2);
  }
  scrub_result step(const scrub_cursor& cursor, std::uint64_t max_bytes) {
    const auto prepared = scrub_step::prepare(*log, cursor);
    return prepared ? prepared->run(disk, max_bytes) : scrub_result{};
  }
  // The first offsets of the corrupt ranges.
  std::vector<std::int64_t> scrub(std::uint64_t max_bytes, scrub_cursor from = {}) {
    std::vector<std::int64_t> corrupt;
    scrubbed_bytes = 0;
    for (std::optional<scrub_cursor> cursor = from; cursor;) {
      const auto found = step(*cursor, max_bytes);
      for (const auto& range : found.corrupt) corrupt.push_back(range.from.value());
      scrubbed_bytes += found.bytes;
      cursor = found.next;
    }
    return corrupt;
  }

  const std::uint64_t batch_bytes = make_batch(2, "v", 1000).size();
  std::uint64_t scrubbed_bytes = 0;
};

TEST_F(scrub_test, verifies_each_byte_once_and_keeps_no_file_open) {
  EXPECT_THAT(scrub(100), ::testing::IsEmpty());
  small_segments();
  fill(50);
  flush();
  log->release_files();
  const auto open_files = disk.open_files();
  for (const std::uint64_t max_bytes : {1U, 300U, 1U << 20}) {
    EXPECT_THAT(scrub(max_bytes), ::testing::IsEmpty());
    EXPECT_EQ(scrubbed_bytes, log->size_bytes());
  }
  EXPECT_EQ(disk.open_files(), open_files);
}

TEST_F(scrub_test, finds_a_flipped_bit_anywhere_and_continues) {
  fill(8);
  disk.flip_bit(first_log_path(), 6 * batch_bytes + 65, 0);
  for (std::uint64_t at = 0; at < batch_bytes; ++at) {
    disk.flip_bit(first_log_path(), 2 * batch_bytes + at, 5);
    for (const std::uint64_t max_bytes : {1U, 200U, 1U << 20})
      EXPECT_THAT(scrub(max_bytes), ::testing::ElementsAre(4, 12)) << at << ' ' << max_bytes;
    disk.flip_bit(first_log_path(), 2 * batch_bytes + at, 5);
  }
  EXPECT_EQ(step({}, 1 << 20).corrupt, (ranges{{offset{12}, offset{14}}}));
}

TEST_F(scrub_test, verifies_batches_that_are_larger_than_its_buffer) {
  config.max_message_bytes = 8 << 20;
  reconfigure();
  put(1, std::string(2'500'000, 'x'));
  put(1);
  EXPECT_THAT(scrub(1000), ::testing::IsEmpty());
  disk.flip_bit(first_log_path(), 2'400'000, 0);
  EXPECT_EQ(step({}, 4 << 20).corrupt, (ranges{{offset{0}, offset{1}}}));
}

TEST_F(scrub_test, an_unreadable_block_is_corrupt) {
  fill(200);
  int reads = 0;
  disk.set_fault_hook([&reads](disk_operation what, const std::string&) {
    const bool fails = what == disk_operation::read && ++reads != 2;  // only the first block is readable
    return fails ? std::optional(errc::io) : std::nullopt;
  });
  const auto found = step({}, 1 << 20);
  EXPECT_EQ(found.corrupt, (ranges{{offset{static_cast<std::int64_t>(4096 / batch_bytes * 2)}, offset{400}}}));
  EXPECT_EQ(found.disk_error.value().code, errc::io);
}

TEST_F(scrub_test, a_file_that_cannot_be_opened_is_skipped) {
  small_segments();
  fill(50);
  disk.set_fault_hook([this](disk_operation, const std::string& path) {
    return path == first_log_path() ? std::optional(errc::io) : std::nullopt;
  });
  EXPECT_TRUE(step({}, 100).disk_error);
  EXPECT_THAT(scrub(100), ::testing::IsEmpty());
  EXPECT_GT(scrubbed_bytes, 0U);
}

TEST_F(scrub_test, a_message_of_an_old_format_is_not_corrupt) {
  fill(1);
  protocol::legacy_message message;
  const std::string value(batch_bytes - protocol::legacy_message_bytes_min, 'x');
  message.magic = 0;
  message.value = as_bytes(value);
  std::vector<std::byte> bytes;
  protocol::append_legacy_message(message, bytes);
  const bytes_view parts[] = {bytes};
  ASSERT_TRUE(disk.open(first_log_path(), open_mode::write_existing).value()->write_at(parts, 0));
  EXPECT_THAT(scrub(100), ::testing::IsEmpty());
}

TEST_F(scrub_test, a_step_that_overlaps_a_truncation_or_retention_is_not_current) {
  small_segments();
  fill(50);
  const auto truncated = scrub_step::prepare(*log, {}).value();
  EXPECT_TRUE(truncated.is_current(*log));
  ASSERT_TRUE(log->truncate_to(offset{4}));
  EXPECT_FALSE(truncated.is_current(*log));
  fill(50);
  const auto deleted = scrub_step::prepare(*log, {}).value();
  const auto cursor = deleted.run(disk, 1).next.value();
  ASSERT_TRUE(log->move_log_start(offset{60}));
  ASSERT_TRUE(log->apply_retention(log->log_end_offset(), now).value());
  EXPECT_FALSE(deleted.is_current(*log));
  EXPECT_THAT(scrub(100, cursor), ::testing::IsEmpty());
  EXPECT_EQ(scrubbed_bytes, log->size_bytes());
}

TEST_F(scrub_test, a_segment_that_was_rewritten_between_two_steps_is_not_corrupt) {
  fill(10);
  const auto cursor = step({}, 3 * batch_bytes).next.value();
  ASSERT_TRUE(log->truncate_to(offset{0}));
  for (int i = 0; i < 10; ++i) put(3, "longer");
  EXPECT_THAT(scrub(100, cursor), ::testing::IsEmpty());
}

TEST_F(scrub_test, ends_although_the_log_grows) {
  fill(5);
  int steps = 0;
  for (std::optional cursor = scrub_cursor{}; cursor && steps < 100; ++steps) {
    cursor = step(*cursor, 1).next;
    fill(2);
  }
  EXPECT_EQ(steps, 5);
}

TEST_F(scrub_test, progress_survives_a_restart_and_a_corrupt_file_is_ignored) {
  fill(10);
  auto cursor = step({}, 1).next.value();
  cursor.epoch = {};  // is not stored
  const scrub_progress saved{{5}, {3}, topic_partition{"a-b", partition_id{7}}, cursor};
  EXPECT_EQ(load_scrub_progress(disk, "/data"), scrub_progress{});
  save_scrub_progress(disk, "/data", saved);
  EXPECT_EQ(load_scrub_progress(disk, "/data"), saved);
  for (std::uint64_t at = 0; at < saved.encode().size(); ++at) {
    disk.flip_bit("/data/scrub-progress", at, 0);
    EXPECT_EQ(load_scrub_progress(disk, "/data"), scrub_progress{}) << at;
    disk.flip_bit("/data/scrub-progress", at, 0);
  }
  const scrub_progress complete{{5}, {9}};
  save_scrub_progress(disk, "/data", complete);
  EXPECT_EQ(load_scrub_progress(disk, "/data"), complete);
}

TEST_F(scrub_test, progress_takes_no_space_from_a_disk_that_is_almost_full) {
  disk.set_capacity_bytes(1 << 20);
  save_scrub_progress(disk, "/data", {{5}, {9}});
  EXPECT_FALSE(disk.exists("/data/scrub-progress"));
}

TEST(scrub_schedule, starts_a_pass_once_a_day_and_keeps_the_rate) {
  constexpr std::int64_t day = 86'400'000;
  EXPECT_TRUE(scrub_progress{}.is_due({1}));
  scrub_progress progress{{10 * day}, {10 * day + 5}};
  EXPECT_FALSE(progress.is_due({11 * day - 1}));
  EXPECT_TRUE(progress.is_due({11 * day}));
  EXPECT_TRUE(progress.is_due({day})) << "the clock was set back";
  progress.log.emplace();
  EXPECT_TRUE(progress.is_due({10 * day}));
  for (const std::int64_t rate : {1 << 16, 1 << 22})
    EXPECT_EQ(scrub_step_interval(scrub_step_bytes(rate), rate), std::chrono::seconds(1));
  EXPECT_EQ(scrub_step_interval(0, 1 << 16), std::chrono::seconds(1)) << "a small step has a minimum cost";
}

}  // namespace jackdaw::log
