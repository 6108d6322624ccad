// No checksum covers base offsets, index entries or the size of a segment, so reads and scans compare them.
#include <gmock/gmock.h>

#include "jackdaw/log/corruption_scan.hpp"
#include "jackdaw/log/lost_start.hpp"
#include "jackdaw/log/scrub.hpp"
#include "log_fixture.hpp"

namespace jackdaw::log {
namespace {

// A closed segment with batches of one record and one size, and an active one.
class offset_checks : public log_fixture {
 protected:
  void fill(std::initializer_list<std::int64_t> offsets) {
    for (const auto at : offsets) {
      auto batch = make_batch(1, "v", 1000 + at);
      protocol::mutable_batch(mutable_bytes(batch)).set_base_offset(offset{at});
      batch_bytes = batch.size();
      ASSERT_TRUE(append(batch, append_origin::replication).ok());
    }
    ASSERT_TRUE(log->roll(now));
    put(1);
    flush();
  }
  void overwrite(const std::string& path, std::uint64_t position, auto value) {
    std::array<std::byte, sizeof(value)> bytes{};
    store_be(bytes.data(), value);
    const bytes_view parts[] = {bytes};
    ASSERT_TRUE(disk.open(path, open_mode::write_existing).value()->write_at(parts, position));
  }
  // The offsets that a verified read returns; {-1} if it finds corruption at its start.
  std::vector<std::int64_t> offsets_from(std::int64_t from, std::uint32_t max_bytes = 1 << 20) {
    const auto slice = log->read_checked(offset{from}, max_bytes, log->log_end_offset(), true).value().cold->run();
    if (!slice || slice->damaged_at == offset{from}) return {-1};
    std::vector<std::int64_t> out;
    for (const auto& record : records_in(bytes_of(*slice))) out.push_back(record.at);
    return out;
  }
  std::vector<offset_range> scanned_ranges() {
    auto scan = corruption_scan::prepare(*log, disk, offset{0}).value();
    EXPECT_TRUE(scan.run(UINT64_MAX).value());
    std::vector<offset_range> out;
    for (const auto& range : scan.damage().ranges) out.push_back(range.offsets);
    return out;
  }

  std::uint64_t batch_bytes = 0;
};

using ::testing::ElementsAre;

TEST_F(offset_checks, a_batch_with_a_raised_base_offset_is_not_returned) {
  fill({0, 1, 2, 3, 4, 5});
  overwrite(first_log_path(), batch_bytes, std::int64_t{3});
  EXPECT_THAT(offsets_from(0), ElementsAre(0));
  EXPECT_THAT(offsets_from(1, 1), ElementsAre(-1));
}

TEST_F(offset_checks, a_batch_with_a_lowered_base_offset_is_not_skipped) {
  fill({0, 1, 2, 3, 4, 5});
  overwrite(first_log_path(), batch_bytes, std::int64_t{0});
  EXPECT_THAT(offsets_from(0), ElementsAre(0));
  EXPECT_THAT(offsets_from(1), ElementsAre(-1));
  overwrite(first_log_path(), 4 * batch_bytes, std::int64_t{0});
  EXPECT_THAT(offsets_from(4), ElementsAre(-1)) << "the search starts at this batch";
}

TEST_F(offset_checks, an_index_entry_that_points_to_a_later_batch_skips_nothing) {
  fill({0, 1, 2, 3, 4, 5});
  overwrite(dir + "/00000000000000000000.index", 4, static_cast<std::uint32_t>(5 * batch_bytes));
  EXPECT_THAT(offsets_from(2), ElementsAre(-1));
}

TEST_F(offset_checks, both_overlapping_batches_after_a_gap_are_corrupt) {
  fill({0, 2, 3, 4, 5});
  overwrite(first_log_path(), 2 * batch_bytes, std::int64_t{2});
  EXPECT_THAT(scanned_ranges(), ElementsAre(offset_range{offset{1}, offset{4}}));
}

TEST_F(offset_checks, a_segment_that_has_lost_its_last_batches_is_corrupt) {
  fill({0, 1, 2, 3, 4, 5});
  for (const std::int64_t kept : {3, 0}) {
    close();
    const auto file = disk.open(first_log_path(), open_mode::write_existing).value();
    ASSERT_TRUE(file->truncate(static_cast<std::uint64_t>(kept) * batch_bytes));
    open(false, true);
    EXPECT_THAT(offsets_from(kept), ElementsAre(-1));
    EXPECT_THAT(scanned_ranges(), ElementsAre(offset_range{offset{kept}, offset{6}}));
    EXPECT_THAT(scrub_step::prepare(*log, {})->run(disk, 1 << 20).corrupt,
                ElementsAre(scrub_finding{offset{kept}, offset{6}}));
  }
}

TEST_F(offset_checks, a_missing_segment_between_two_others_is_corrupt) {
  fill({0, 1, 2});
  fill({4, 5});
  put(1);
  close();
  ASSERT_TRUE(disk.remove(dir + "/00000000000000000003.log"));
  for (const bool is_clean : {true, false}) {
    open(false, is_clean, offset{8});
    EXPECT_THAT(offsets_from(0), ElementsAre(0, 1, 2));
    EXPECT_THAT(offsets_from(3), ElementsAre(-1));
    EXPECT_THAT(offsets_from(6), ElementsAre(6, 7));
    close();
  }
}

TEST_F(offset_checks, a_segment_that_is_missing_with_its_indexes_is_corrupt) {
  is_repairable = true;
  fill({0, 1, 2});
  fill({4, 5});
  put(1);
  close();
  for (const auto* name : {"3.log", "3.index", "3.timeindex"})
    ASSERT_TRUE(disk.remove(dir + "/0000000000000000000" + name));
  open(false, true, offset{8});
  EXPECT_THAT(offsets_from(3), ElementsAre(-1));
  EXPECT_THAT(scanned_ranges(), ElementsAre(offset_range{offset{3}, offset{6}}));
}

TEST_F(offset_checks, an_unreadable_index_of_a_missing_segment_is_kept) {
  fill({0, 1, 2});
  fill({4, 5});
  close();
  ASSERT_TRUE(disk.remove(dir + "/00000000000000000003.log"));
  disk.set_fault_hook([](disk_operation what, const std::string& path) {
    const bool is_index = path.find("3.") != std::string::npos && path.ends_with("index");
    return what == disk_operation::read && is_index ? std::optional(errc::io) : std::nullopt;
  });
  EXPECT_FALSE(try_open(false, true, offset{7}, offset{0}));
  disk.set_fault_hook({});
  open(false, true, offset{7});
  EXPECT_THAT(offsets_from(3), ElementsAre(-1));
}

TEST_F(offset_checks, a_missing_first_segment_advances_the_log_start_offset_only_without_copies) {
  fill({0, 1, 2});
  close();
  ASSERT_TRUE(disk.remove(first_log_path()));
  for (const bool has_others : {true, false}) {
    is_repairable = true;
    may_have_copies = has_others;
    open();
    reconfigure();
    EXPECT_EQ(has_lost_start(*log), has_others);
    EXPECT_EQ(log->log_start_offset(), offset{has_others ? 0 : 3});
    EXPECT_THAT(offsets_from(3), ElementsAre(3));
  }
}

TEST_F(offset_checks, a_leftover_of_a_repair_or_truncation_is_no_evidence_of_a_deletion) {
  is_repairable = true;
  fill({0, 1, 2});
  close();
  ASSERT_TRUE(disk.rename(first_log_path(), first_log_path() + ".deleted"));
  open(false, false, offset{4});
  EXPECT_EQ(log->log_start_offset(), offset{0});
}

TEST_F(offset_checks, an_emptied_segment_expires_with_the_next_records) {
  config.retention_ms = 500;
  fill({0, 1, 2});
  close();
  ASSERT_TRUE(disk.open(first_log_path(), open_mode::truncate));
  open(false, true, offset{4});
  EXPECT_FALSE(log->apply_retention(offset{3}, {1500}).value());
  EXPECT_EQ(log->log_start_offset(), offset{0});
  EXPECT_TRUE(log->apply_retention(offset{3}, {1501}).value());
  EXPECT_EQ(log->log_start_offset(), offset{3});
}

TEST_F(offset_checks, missing_segments_up_to_the_recovery_point_do_not_end_the_log) {
  fill({0, 1, 2});
  fill({4, 5});
  fill({7, 8});
  close();
  for (const auto* name : {"3.log", "3.index", "6.log"}) ASSERT_TRUE(disk.remove(dir + "/0000000000000000000" + name));
  open(false, false, offset{9});
  EXPECT_THAT(offsets_from(3), ElementsAre(-1));
  EXPECT_THAT(offsets_from(6), ElementsAre(-1));
  EXPECT_THAT(offsets_from(9), ElementsAre(9));
}

TEST_F(offset_checks, the_index_of_a_merged_segment_is_removed) {
  fill({0, 1, 2});
  close();
  const auto index = read_whole(disk, dir + "/00000000000000000000.timeindex").value();
  const auto orphan = disk.open(dir + "/00000000000000000001.timeindex", open_mode::truncate).value();
  ASSERT_TRUE(orphan->write_at(std::array{bytes_view(index)}, 0));
  open(false, true, offset{4});
  EXPECT_THAT(offsets_from(1), ElementsAre(1, 2));
  EXPECT_FALSE(report.damaged_below_recovery_point);
  EXPECT_FALSE(disk.exists(dir + "/00000000000000000001.timeindex"));
  EXPECT_FALSE(disk.exists(dir + "/00000000000000000001.log"));
}

TEST_F(offset_checks, a_log_that_has_lost_all_segments_has_no_leader_epoch) {
  put(1);
  close();
  ASSERT_TRUE(disk.exists(dir + "/leader-epoch-checkpoint"));
  ASSERT_TRUE(disk.remove(first_log_path()));
  open(false, true, offset{1});
  EXPECT_EQ(log->epochs().latest(), std::nullopt);
}

TEST_F(offset_checks, recovery_does_not_take_lost_batches_for_a_compaction_gap) {
  config.cleanup_compact = true;
  fill({0, 1, 2, 3, 4, 5});
  close();
  ASSERT_TRUE(disk.open(first_log_path(), open_mode::write_existing).value()->truncate(5 * batch_bytes));
  open(false, false, offset{6});
  EXPECT_TRUE(report.damaged_below_recovery_point);
  EXPECT_EQ(log->log_end_offset(), offset{5});
}

TEST_F(offset_checks, a_lookup_by_time_skips_no_corrupt_batch) {
  fill({0, 1, 2, 3, 4, 5});
  overwrite(first_log_path(), batch_bytes + protocol::batch_field::max_timestamp, std::int64_t{7});
  auto lookup = log->find_timestamp({1001}, offset{6});
  EXPECT_EQ(lookup.run().error().code, errc::corrupt);
  EXPECT_EQ(lookup.failed_at(), offset{1});
}

}  // namespace
}  // namespace jackdaw::log
