// A log has lost a segment with all its files. No work may take the gap for deleted or compacted records.

#include "jackdaw/log/deleted_segments.hpp"
#include "jackdaw/log/lost_start.hpp"
#include "jackdaw/log/partition_survey.hpp"
#include "jackdaw/log/pinned_segment.hpp"
#include "jackdaw/log/producer_rebuild.hpp"
#include "jackdaw/log/verified_read.hpp"
#include "missing_segment_fixture.hpp"

namespace jackdaw::log {
namespace {

TEST_F(missing_segment, blocks_read_committed_until_a_repair_has_restored_its_abort_marker) {
  const auto expected = contents();
  const auto lost = segment_bytes(4);
  restart_without(4);
  EXPECT_TRUE(is_corrupt(aborts_at_start()));
  EXPECT_EQ(scan(0).corrupt_txn_index, offset{2});
  repair(2, [&](range_copy& copy) { copy.add({lost, offset{11}}); });
  EXPECT_EQ(contents(), expected);
  EXPECT_EQ(aborts_at_start().value().size(), 1U);
}

TEST_F(missing_segment, blocks_read_committed_after_the_producer_has_expired) {
  const auto lost = segment_bytes(4);
  config.producer_id_expiration_ms = 1;
  now.value += 1'000'000;
  restart_without(4);
  put(1);
  roll();
  flush();
  restart_without(4);
  ASSERT_TRUE(log->describe_producers().empty());
  EXPECT_TRUE(is_corrupt(aborts_at_start()));
  EXPECT_EQ(scan(0).corrupt_txn_index, offset{2});
  EXPECT_TRUE(log->find_aborted(offset{2}).run(offset{4}));
  repair(2, [&](range_copy& copy) { copy.add({lost, offset{11}}); });
  EXPECT_EQ(aborts_at_start().value().size(), 1U);
}

TEST_F(missing_segment, is_copied_in_parts_and_stays_a_gap_meanwhile) {
  const auto expected = contents();
  const auto lost = segment_bytes(4);
  restart_without(4);
  repair(2, [&](range_copy& copy) { copy.add({lost, offset{5}}); });
  for (int run = 0; run < 2; ++run) {
    EXPECT_TRUE(is_corrupt(log->find_timestamp({5000}, offset{11}).run()));
    EXPECT_EQ(scan(2).ranges.at(0).offsets, (offset_range{offset{5}, offset{6}}));
    restart_without(4);
  }
  repair(2, [&](range_copy& copy) { copy.add({bytes_view(lost).subspan(first_batch_size(lost)), offset{11}}); });
  EXPECT_EQ(contents(), expected);
  EXPECT_EQ(aborts_at_start().value().size(), 1U);
}

TEST_F(missing_segment, a_discard_keeps_the_records_that_have_a_copy) {
  const auto lost = segment_bytes(6);
  restart_without(6);
  repair(4, [&](range_copy& copy) {
    copy.skip(1);
    copy.add({bytes_view(lost).subspan(first_batch_size(lost)), offset{11}});
    EXPECT_FALSE(copy.is_safe());
    copy.discard();
  });
  EXPECT_EQ(scan(4).discarded, (std::vector<offset_range>{{offset{6}, offset{7}}}));
  EXPECT_EQ(log->find_timestamp({6000}, offset{11}).run().value().value().at, offset{7});
}

TEST_F(missing_segment, the_previous_segment_can_be_read_up_to_the_gap) {
  const auto size = segment_bytes(4).size();
  restart_without(6);
  auto found = log->read(offset{4}, 1 << 20, offset{6}, true).value();
  EXPECT_EQ((found.cold ? found.cold->run().value() : found.slice).size_bytes, size);
}

TEST_F(missing_segment, fails_a_timestamp_lookup_that_reaches_it) {
  restart_without(6);
  EXPECT_EQ(log->find_timestamp({5000}, offset{11}).run().value().value().at, offset{5});
  auto lookup = log->find_timestamp({6000}, offset{11});
  EXPECT_TRUE(is_corrupt(lookup.run()));
  EXPECT_EQ(lookup.failed_at(), offset{7});
  EXPECT_TRUE(is_corrupt(log->find_max_timestamp(offset{11}).run()));
}

TEST_F(missing_segment, is_still_detected_after_a_truncation_to_its_end) {
  restart_without(6);
  ASSERT_TRUE(log->truncate_to(offset{8}));
  EXPECT_EQ(scan(4).ranges.at(0).offsets, (offset_range{offset{6}, offset{8}}));
}

TEST_F(missing_segment, later_segments_are_verified_only_once) {
  restart_without(4);
  auto lookup = log->find_aborted(offset{6});
  EXPECT_TRUE(lookup.needs_disk());
  ASSERT_TRUE(lookup.run(offset{11}));
  read_cache(*log).note_verified(lookup);
  EXPECT_FALSE(log->find_aborted(offset{6}).needs_disk());
}

TEST_F(missing_segment, stops_compaction) {
  set_tiered(false);
  restart_without(6);
  EXPECT_TRUE(is_corrupt(try_compact()));
  EXPECT_EQ(scan(6).ranges.at(0).offsets, (offset_range{offset{6}, offset{8}}));
}

TEST_F(missing_segment, stops_the_compaction_of_earlier_segments) {
  set_tiered(false);
  restart_without(4);
  auto range = look();
  range.to = offset{2};
  auto job = compaction_job::prepare(*log, range, limits, now);
  EXPECT_TRUE(is_corrupt(go_on(job)));
  EXPECT_EQ(job.corrupt_at(), offset{5});
}

TEST_F(missing_segment, stays_a_gap_if_the_batch_before_it_is_corrupt_too) {
  const auto path = segment_path(dir, offset{2}, ".log");
  const auto before = segment_bytes(2);
  restart_without(4);
  ASSERT_TRUE(disk.open(path, open_mode::write_existing).value()->truncate(before.size() - 1));
  restart_without(4);
  repair(2, [&](range_copy& copy) { copy.add({bytes_view(before).subspan(first_batch_size(before)), offset{11}}); });
  EXPECT_EQ(scan(2).ranges.at(0).offsets, (offset_range{offset{4}, offset{6}}));
  EXPECT_TRUE(is_corrupt(aborts_at_start()));
}

TEST_F(missing_segment, stops_uploads_and_backups) {
  restart_without(6);
  EXPECT_TRUE(is_corrupt(upload_source_job::prepare(*log, offset{4}, offset{11})->run(disk)));
  EXPECT_TRUE(is_corrupt(pinned_segment::open(*log, disk, offset{4}, offset{11})->locate()));
}

TEST_F(missing_segment, expires_as_if_it_had_been_written_when_the_log_was_opened) {
  config.retention_ms = 500;
  now = {20'000};
  const auto start_at = [this](std::int64_t time) {
    for (int check = 0; check < 3; ++check) EXPECT_TRUE(log->apply_retention(offset{10}, {time}));
    EXPECT_TRUE(place_segment());
    return log->log_start_offset().value();
  };
  restart_without(6);
  EXPECT_EQ(start_at(20'500), 4);
  restart_without(4);
  EXPECT_EQ(start_at(20'500), 4);
  EXPECT_EQ(start_at(20'501), 10);
}

TEST_F(missing_segment, delays_retention_only_if_it_may_have_a_copy) {
  config.retention_ms = 500;
  now = {20'000};
  for (const bool has_copies : {true, false}) {
    may_have_copies = has_copies;
    restart_without(6);
    for (int check = 0; check < 3; ++check) EXPECT_TRUE(log->apply_retention(offset{10}, now));
    EXPECT_EQ(log->log_start_offset(), offset{has_copies ? 4 : 10});
    EXPECT_EQ(gap_before_retention(*log), has_copies ? offset{7} : no_offset);
  }
}

TEST_F(missing_segment, a_copy_of_a_cleaned_transaction_is_not_safe_after_compaction_was_disabled) {
  const auto lost = segment_bytes(0);
  for (const std::int64_t at : {0, 2}) {
    cleaner_checkpoint = offset{at};
    restart_without(0);
    insert(0);
    range_copy copy(scan(0).ranges.at(0), history_of(*log));
    copy.add({lost, offset{11}});
    EXPECT_EQ(copy.is_safe(), at == 0);
    EXPECT_EQ(copy.may_expose_aborted(), at == 2);
  }
}

TEST_F(missing_segment, a_copy_of_a_transaction_is_not_safe_in_a_compacted_log_without_a_cleaner_checkpoint) {
  const auto lost = segment_bytes(0);
  set_tiered(false);
  restart_without(0);
  insert(0);
  range_copy copy(scan(0).ranges.at(0), history_of(*log));
  copy.add({lost, offset{11}, offset{INT64_MAX}});
  EXPECT_TRUE(copy.may_expose_aborted());
}

TEST_F(missing_segment, is_detected_in_a_topic_that_is_no_longer_tiered) {
  set_tiered(true);
  ASSERT_TRUE(retain(uploaded_to(6)));
  config.remote_storage_enable = false;
  ++config.remote_generation;
  reconfigure();
  ASSERT_TRUE(log->apply_retention(offset{11}, now));
  restart_without(6);
  EXPECT_TRUE(has_lost_start(*log));
  EXPECT_EQ(bounds(), (offsets{6, 8, 11}));
}

TEST_F(missing_segment, counts_as_compacted_below_the_cleaner_offset_only_without_copies) {
  for (const bool has_copies : {true, false}) {
    for (const std::int64_t at : {7, 8}) {
      may_have_copies = has_copies;
      cleaner_checkpoint = offset{at};
      restart_without(6);
      EXPECT_EQ(scan(4).ranges.empty(), at == 8 && !has_copies);
    }
  }
}

TEST_F(missing_segment, does_not_end_the_log_at_the_recovery_point) {
  restart_without(8);
  log.reset();
  open(false, false, offset{10});
  EXPECT_EQ(log->log_end_offset(), offset{11});
  EXPECT_EQ(scan(6).ranges.at(0).offsets, (offset_range{offset{8}, offset{10}}));
}

// Kafka wrote these segments, and all checkpoints are lost, so only the repair's own file shows what the gap is.
TEST_F(missing_segment, the_first_ones_are_restored_in_parts_across_power_failures) {
  const auto line = imported_log_line(dir.substr(dir.rfind('/') + 1), log->topic_id(), offset{10});
  ASSERT_TRUE(replace_file(disk, std::string("/data/") + imported_logs_name, as_bytes(line), true));
  const auto expected = contents();
  const std::vector lost{segment_bytes(0), segment_bytes(2), segment_bytes(4)};
  for (const std::int64_t base : {0, 2, 4}) restart_without(base);
  for (const std::int64_t base : {0, 2, 4}) {
    insert(base);
    flush();
    crash_and_open(crash_kind::power);
    EXPECT_EQ(bounds(), (offsets{0, 0, 11}));
    EXPECT_EQ(report.corrupt_batches.at(0), offset{base});
    EXPECT_EQ(scan(base).ranges.at(0).offsets, (offset_range{offset{base}, offset{6}}));
    flush();
    repair(base, [&](range_copy& copy) { copy.add({lost[static_cast<std::size_t>(base / 2)], offset{11}}); });
    flush();
    crash_and_open(crash_kind::power);
    flush();
  }
  EXPECT_EQ(contents(), expected);
  EXPECT_EQ(aborts_at_start().value().size(), 1U);
  EXPECT_EQ(log->segment_count(), 6U);
  EXPECT_FALSE(disk.exists(segment_path(dir, offset{6}, ".restoring")));
}

TEST_F(missing_segment, without_a_snapshot_the_producers_of_the_first_one_are_replayed_after_the_repair) {
  ASSERT_TRUE(log->truncate_to(offset{4}));
  flush();
  const auto lost = segment_bytes(0);
  close();
  for (const std::int64_t at : {2, 4}) ASSERT_TRUE(disk.remove(segment_path(dir, offset{at}, ".snapshot")));
  ASSERT_TRUE(disk.remove(segment_path(dir, offset{0}, ".log")));
  open(false, true, offset{4});
  EXPECT_EQ(append(make_batch(1, "t", 1000, from_producer(7, 0, 0, true))).error, append_error::kafka_storage_error);
  insert(0);
  repair(0, [&](range_copy& copy) { copy.add({lost, offset{4}}); });
  EXPECT_EQ(log->last_stable_offset(offset{4}), offset{0});
  for (producer_rebuild job(*log, now); !job.advance(*log).value();) ASSERT_TRUE(job.run(disk));
  end_transaction(7, false);
  EXPECT_EQ(aborts_at_start().value().size(), 1U);
}

TEST_F(missing_segment, an_inserted_segment_outlives_a_truncation_to_its_end) {
  restart_without(0);
  insert(0);
  ASSERT_TRUE(log->truncate_to(offset{2}));
  EXPECT_EQ(put(1), 2);
  EXPECT_EQ(scan(0).ranges.at(0).offsets, (offset_range{offset{0}, offset{2}}));
}

TEST_F(missing_segment, the_log_can_be_truncated_to_the_base_of_an_inserted_segment) {
  restart_without(6);
  insert(6);
  ASSERT_TRUE(log->truncate_to(offset{6}));
  EXPECT_EQ(put(1), 6);
}

TEST_F(missing_segment, one_that_returns_without_its_indexes_exposes_no_aborted_record) {
  const auto expected = contents();
  close();
  for (const std::int64_t base : {4, 6}) {
    for (const auto* suffix : {".index", ".timeindex", ".txnindex", ".txncrc"})
      static_cast<void>(disk.remove(segment_path(dir, offset{base}, suffix)));
  }
  ASSERT_TRUE(disk.sync_directory(dir));
  for (int run = 0; run < 2; ++run) {
    log.reset();
    disk.crash(crash_kind::worst);
    open(false, true, offset{11});
    ASSERT_TRUE(is_corrupt(aborts_at_start()));
  }
  EXPECT_EQ(scan(6).corrupt_txn_index, no_offset) << "it has no abort marker";
  segment_repair job(*log, scan(4), {});
  ASSERT_TRUE(job.run(disk, UINT64_MAX).value() && job.put_into(*log, now) && place_segment());
  EXPECT_EQ(contents(), expected);
}

TEST_F(missing_segment, a_placeholder_does_not_overwrite_a_file_that_has_returned) {
  const auto lost = segment_bytes(6);
  restart_without(6);
  ASSERT_TRUE(replace_file(disk, segment_path(dir, offset{6}, ".log"), lost, true));
  insert(6);
  EXPECT_TRUE(adopt_returned_segments(*log));
  EXPECT_EQ(segment_bytes(6), lost);
  EXPECT_EQ(records_in(bytes_of(read(6))).size(), 2U);
}

TEST_F(missing_segment, a_truncation_inside_a_compaction_gap_leaves_no_loss) {
  set_tiered(false);
  ends_in_gap = true;
  for (const char* key : {"kept", "x", "x", "x", "x"}) write({{key, "v"}});
  ASSERT_NO_FATAL_FAILURE(compact());
  ASSERT_TRUE(log->truncate_to(offset{14}));
  write({{"later", "v"}});
  const auto expected = contents();
  restart_without(99);
  EXPECT_TRUE(scan(11).ranges.empty());
  EXPECT_EQ(contents(), expected);

  // Records that replace the gap can be lost like any others.
  ASSERT_TRUE(log->truncate_to(offset{12}));
  for (const char* key : {"a", "b"}) write({{key, "v"}});
  roll();
  write({{"c", "v"}});
  restart_without(12);
  EXPECT_EQ(scan(11).ranges.at(0).offsets, (offset_range{offset{12}, offset{14}}));
}

}  // namespace
}  // namespace jackdaw::log
