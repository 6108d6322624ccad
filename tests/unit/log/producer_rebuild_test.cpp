// Corrupt batches and transaction indexes never change the outcome of a transaction.
#include "jackdaw/log/producer_rebuild.hpp"

#include <gmock/gmock.h>

#include "jackdaw/log/compaction.hpp"
#include "jackdaw/log/scrub.hpp"
#include "jackdaw/log/segment_repair.hpp"
#include "log_fixture.hpp"

namespace jackdaw::log {
namespace {

using ::testing::ElementsAre;

class producer_rebuild_test : public log_fixture {
 protected:
  producer_rebuild_test() { start(); }

  // Producer 7 commits offset 0, aborts offsets 2 and 3, and leaves a transaction open at offset 6.
  void start() {
    log.reset();
    ASSERT_TRUE(disk.remove_all(dir) && disk.sync_directory("/data"));
    open(true);
    positions = {0};
    sequence = 0;
    for (const char step : std::string_view("dcddapd")) write(step);
    for (int i = 0; i < 6; ++i) write('p');
    flush();
    original = disk.content(first_log_path());
  }
  // Transactional data, a commit, an abort, or a plain batch.
  void write(char step) {
    const auto out = step == 'd'   ? append(make_batch(1, "v", 1000, from_producer(7, 0, sequence++, true)))
                     : step == 'p' ? append(make_batch(1, "v", 1000))
                                   : append(make_marker(7, 0, step == 'c'), append_origin::coordinator);
    ASSERT_TRUE(out.ok()) << out.message;
    positions.push_back(log->size_bytes());
  }
  // Replays batches that recovery does not scan, as a crash does in a large segment.
  void open_without_snapshot() {
    const auto snapshot = dir + "/000000000000000000" + std::to_string(log->log_end_offset().value()) + ".snapshot";
    close();
    static_cast<void>(disk.remove(snapshot));
    open(false, true);
  }
  void restart(crash_kind kind) {
    const offset synced = log->recovery_point();
    log.reset();
    disk.crash(kind);
    open(false, false, synced);
  }
  void repair(offset discarded = no_offset, offset at = offset{0}) {
    ASSERT_TRUE(log->roll(now));
    flush();
    auto scan = corruption_scan::prepare(*log, disk, std::max(at, log->log_start_offset()));
    ASSERT_TRUE(scan->run(1 << 20).value());
    std::vector<range_copy> copies;
    for (const auto& range : scan->damage().ranges) {
      const auto position = positions.at(static_cast<std::size_t>(range.offsets.first.value()));
      auto& copy = copies.emplace_back(range, history_of(*log));
      if (range.offsets.first == discarded) copy.discard();
      if (!copy.is_done()) copy.add({bytes_view(original).subspan(position), offset{15}});
    }
    segment_repair job(*log, scan->damage(), std::move(copies));
    ASSERT_TRUE(job.run(disk, 1 << 20).value() && job.put_into(*log, now));
    auto removal = log->prepare_removal(now);
    ASSERT_TRUE(removal.run(disk));
    log->removal_done(std::move(removal));
  }
  void rebuild() {
    producer_rebuild job(*log, now);
    while (!job.advance(*log).value()) ASSERT_TRUE(job.run(disk));
  }
  std::int64_t stable_end() {
    log->high_watermark_moved(log->log_end_offset());
    return log->last_stable_offset(log->log_end_offset()).value();
  }
  // Producer, first offset and marker of each aborted transaction.
  std::vector<std::int64_t> aborted() {
    std::vector<std::int64_t> out;
    const auto found = log->find_aborted(offset{0}).run(log->log_end_offset());
    for (const auto& one : found.value())
      out.insert(out.end(), {one.id.value(), one.first_offset.value(), one.last_offset.value()});
    return out;
  }
  bool scrub_finds_corruption() {
    bool has_found = false;
    for (std::optional<scrub_cursor> cursor = scrub_cursor{}; cursor;) {
      const auto step = scrub_step::prepare(*log, *cursor);
      const auto found = step ? step->run(disk, 150) : scrub_result{};
      has_found = has_found || !found.corrupt.empty();
      cursor = found.next;
    }
    return has_found;
  }

  const std::string index_path = dir + "/00000000000000000000.txnindex";
  std::vector<std::size_t> positions;
  std::vector<std::byte> original;
  std::int32_t sequence = 0;
};

TEST_F(producer_rebuild_test, no_corrupt_byte_changes_a_transaction_whenever_the_broker_stops) {
  for (std::size_t batch = 0; batch < 7; ++batch) {
    for (std::size_t at = positions[batch]; at < positions[batch + 1]; ++at) {
      const auto field = at - positions[batch];
      if (field >= protocol::batch_field::leader_epoch && field < protocol::batch_field::magic) continue;
      SCOPED_TRACE(std::to_string(batch) + " at " + std::to_string(field));
      ASSERT_NO_FATAL_FAILURE(start());
      disk.flip_bit(first_log_path(), at, 4);
      open_without_snapshot();
      ASSERT_EQ(log->log_end_offset(), offset{13});
      ASSERT_THAT(report.corrupt_batches, ElementsAre(offset{0} + static_cast<std::int64_t>(batch)));
      write('a');
      ASSERT_NO_FATAL_FAILURE(repair());
      ASSERT_LE(stable_end(), batch == 5 ? 14 : batch);
      if (at % 3 == 0) rebuild();
      if (at % 4 == 0) {
        close();
        open(false, true);
      } else if (at % 12 != 3) {
        ASSERT_TRUE(log->roll(now));
        restart(crash_kind::worst);
      }
      ASSERT_EQ(first_unreplayed(*log), no_offset);
      ASSERT_THAT(aborted(), ElementsAre(7, 2, 4, 7, 6, 13));
      ASSERT_EQ(stable_end(), 14);
    }
  }
}

TEST_F(producer_rebuild_test, readers_wait_only_for_a_transaction_that_may_lack_its_marker) {
  write('c');
  flush();
  disk.flip_bit(first_log_path(), positions[5] + 65, 0);
  open_without_snapshot();
  EXPECT_EQ(stable_end(), 14);
  disk.flip_bit(first_log_path(), positions[4] + 65, 0);
  open_without_snapshot();
  EXPECT_EQ(stable_end(), 2);
  rebuild();
  EXPECT_EQ(first_unreplayed(*log), offset{4});
  EXPECT_EQ(stable_end(), 2);
}

TEST_F(producer_rebuild_test, a_rebuild_includes_the_batches_that_arrive_meanwhile) {
  disk.flip_bit(first_log_path(), positions[1] + protocol::batch_field::length, 1);
  ASSERT_TRUE(log->truncate_to(offset{12}));
  EXPECT_EQ(first_unreplayed(*log), offset{1});
  repair();
  producer_rebuild job(*log, now);
  ASSERT_FALSE(job.advance(*log).value());
  write('a');
  ASSERT_TRUE(job.run(disk));
  write('d');
  ASSERT_TRUE(job.advance(*log).value());
  EXPECT_THAT(aborted(), ElementsAre(7, 2, 4, 7, 6, 12));
  EXPECT_EQ(stable_end(), 13);
}

TEST_F(producer_rebuild_test, corruption_below_the_log_start_offset_needs_no_repair) {
  disk.flip_bit(first_log_path(), positions[1] + 65, 0);
  open_without_snapshot();
  ASSERT_TRUE(log->move_log_start(offset{2}));
  rebuild();
  EXPECT_EQ(first_unreplayed(*log), no_offset);
  EXPECT_EQ(stable_end(), 6);
}

TEST_F(producer_rebuild_test, a_corrupt_marker_below_the_log_start_offset_leaves_no_transaction_open) {
  write('c');
  write('p');
  original = disk.content(first_log_path());
  disk.flip_bit(first_log_path(), positions[13] + 65, 0);
  open_without_snapshot();
  ASSERT_TRUE(log->move_log_start(offset{14}));
  repair();
  rebuild();
  EXPECT_EQ(stable_end(), 15);
}

TEST_F(producer_rebuild_test, a_retry_of_a_corrupt_batch_waits_for_the_repair) {
  for (const std::size_t at : {std::size_t{65}, protocol::batch_field::producer_id + 7, protocol::batch_field::magic}) {
    ASSERT_NO_FATAL_FAILURE(start());
    disk.flip_bit(first_log_path(), positions[6] + at, 4);
    open_without_snapshot();
    const auto retry = make_batch(1, "v", 1000, from_producer(7, 0, 3, true));
    EXPECT_EQ(append(retry).error, append_error::kafka_storage_error);
    EXPECT_EQ(append(make_batch(1, "w", 1000, from_producer(8, 0, 0))).ok(), at != protocol::batch_field::magic);
    repair();
    rebuild();
    EXPECT_EQ(append(retry).base_offset, offset{6});
  }
}

TEST_F(producer_rebuild_test, a_discarded_marker_keeps_its_entry_in_the_transaction_index) {
  disk.flip_bit(first_log_path(), positions[4] + 65, 0);
  open_without_snapshot();
  repair(offset{4});
  rebuild();
  EXPECT_EQ(first_unreplayed(*log), no_offset);
  EXPECT_THAT(aborted(), ElementsAre(7, 2, 4));
}

TEST_F(producer_rebuild_test, a_discard_keeps_no_entry_that_was_written_without_a_repaired_marker) {
  for (const char step : std::string_view("cd")) write(step);
  original = disk.content(first_log_path());
  for (const std::size_t batch : {7U, 13U}) disk.flip_bit(first_log_path(), positions[batch] + 65, 0);
  open_without_snapshot();
  write('a');
  repair(offset{7});
  rebuild();
  EXPECT_THAT(aborted(), ElementsAre(7, 2, 4, 7, 14, 15));
}

TEST_F(producer_rebuild_test, a_discarded_marker_keeps_only_its_own_transaction_aborted) {
  disk.flip_bit(first_log_path(), positions[1] + 65, 0);
  disk.flip_bit(first_log_path(), positions[4] + 65, 0);
  open_without_snapshot();
  disk.flip_bit(index_path, 17, 1);  // as if it had been written while the commit marker was skipped
  repair(offset{4});
  rebuild();
  EXPECT_THAT(aborted(), ElementsAre(7, 2, 4));
}

TEST_F(producer_rebuild_test, a_discard_does_not_protect_a_corrupt_index_entry) {
  disk.flip_bit(first_log_path(), positions[7] + 65, 0);
  open_without_snapshot();
  disk.flip_bit(index_path, 16, 0);
  repair(offset{7});
  rebuild();
  EXPECT_THAT(aborted(), ElementsAre(7, 2, 4));
}

TEST_F(producer_rebuild_test, opening_corrects_the_transaction_index_that_it_replays) {
  for (std::size_t at = 0; at < 34; ++at) {
    disk.flip_bit(index_path, at, 0);
    restart(crash_kind::process);
    ASSERT_THAT(aborted(), ElementsAre(7, 2, 4)) << at;
  }
}

TEST_F(producer_rebuild_test, an_impossible_index_entry_is_restored_even_if_the_disk_is_full_at_first) {
  for (const std::size_t at : {0U, 20U}) {
    close();
    disk.flip_bit(index_path, at, 0);
    disk.set_fault_hook([](disk_operation what, const std::string&) {
      return what == disk_operation::rename || what == disk_operation::write ? std::optional(errc::no_space)
                                                                             : std::nullopt;
    });
    static_cast<void>(try_open(false, true, offset{13}, offset{0}));
    disk.set_fault_hook(nullptr);
    disk.crash(crash_kind::worst);
    open(false, false, offset{13});
    EXPECT_THAT(aborted(), ElementsAre(7, 2, 4));
    flush();
  }
}

TEST_F(producer_rebuild_test, the_scrub_finds_a_wrong_transaction_index_and_a_rewrite_corrects_it) {
  ASSERT_TRUE(log->roll(now));
  write('a');
  ASSERT_TRUE(log->roll(now));
  flush();
  for (std::size_t at = 0; at < 33; ++at) {
    ASSERT_FALSE(scrub_finds_corruption()) << at;
    disk.flip_bit(index_path, at, 0);
    ASSERT_TRUE(scrub_finds_corruption()) << at;
    repair();
    ASSERT_THAT(aborted(), ElementsAre(7, 2, 4, 7, 6, 13)) << at;
  }
  disk.flip_bit(dir + "/00000000000000000013.txnindex", 17, 0);
  EXPECT_TRUE(scrub_finds_corruption()) << "only the snapshot has this transaction's first offset";
}

TEST_F(producer_rebuild_test, a_clean_start_corrects_any_bit_of_the_active_transaction_index) {
  for (std::size_t bit = 0; bit < 34 * 8; ++bit) {
    close();
    disk.flip_bit(index_path, bit / 8, bit % 8);
    open(false, true);
    ASSERT_THAT(aborted(), ElementsAre(7, 2, 4)) << bit;
    flush();
  }
}

TEST_F(producer_rebuild_test, a_corrupt_or_lost_transaction_index_is_replaced_before_it_is_used) {
  const auto is_rejected = [this] {
    const auto found = log->find_aborted(offset{0}).run(log->log_end_offset());
    return !found && found.error().code == errc::corrupt;
  };
  ASSERT_TRUE(log->roll(now));
  write('a');
  ASSERT_TRUE(log->roll(now));
  write('p');
  set_cleaned_to(*log, offset{14});  // so that no replay can be compared with the index
  const auto second = dir + "/00000000000000000013";
  ASSERT_TRUE(disk.remove(second + ".snapshot"));
  for (std::size_t at = 0; at <= 34; ++at) {
    flush();
    at < 34 ? disk.flip_bit(second + ".txnindex", at, 0) : static_cast<void>(disk.remove(second + ".txnindex"));
    ASSERT_TRUE(is_rejected() && scrub_finds_corruption()) << at;
    auto scan = corruption_scan::prepare(*log, disk, offset{0});
    ASSERT_TRUE(scan->run(1 << 20).value());
    ASSERT_EQ(scan->damage().corrupt_txn_index, offset{13});
    repair(no_offset, offset{13});
    ASSERT_THAT(aborted(), ElementsAre(7, 2, 4, 7, 6, 13)) << at;
  }
}

TEST_F(producer_rebuild_test, recovery_restores_a_corrupt_index_before_a_snapshot_inside_a_closed_segment) {
  close();
  open(false, true);
  write('p');
  ASSERT_TRUE(log->roll(now));
  disk.flip_bit(index_path, 1, 0);
  restart(crash_kind::process);
  EXPECT_THAT(aborted(), ElementsAre(7, 2, 4));
}

// A replay from an earlier snapshot could miss a marker that compaction has removed.
TEST_F(producer_rebuild_test, a_corrupt_index_of_a_closed_segment_costs_no_snapshot) {
  ASSERT_TRUE(log->roll(now));
  close();
  disk.flip_bit(index_path, 18, 0);
  open(false, true);
  EXPECT_TRUE(has_file("00000000000000000013.snapshot"));
  EXPECT_FALSE(log->find_aborted(offset{0}).run(offset{13}));
  repair();
  EXPECT_THAT(aborted(), ElementsAre(7, 2, 4));
}

TEST_F(producer_rebuild_test, entries_without_a_checksum_stay_readable_beside_new_ones) {
  close();
  ASSERT_TRUE(disk.remove(dir + "/00000000000000000000.txncrc"));
  open(false, true);
  write('a');
  EXPECT_THAT(aborted(), ElementsAre(7, 2, 4, 7, 6, 13));
  disk.flip_bit(index_path, 34 + 9, 0);
  EXPECT_FALSE(log->find_aborted(offset{0}).run(offset{14}));
}

TEST_F(producer_rebuild_test, a_corrupt_sequence_does_not_make_a_new_batch_a_duplicate) {
  const auto position = log->size_bytes();
  for (const std::int32_t i : {0, 1}) ASSERT_TRUE(append(make_batch(1, "v", 1000, from_producer(8, 0, i))).ok());
  close();
  disk.flip_bit(first_log_path(), position + protocol::batch_field::base_sequence + 3, 1);
  open(false, true);
  EXPECT_EQ(append(make_batch(1, "new", 1000, from_producer(8, 0, 2))).base_offset, offset{15});
}

}  // namespace
}  // namespace jackdaw::log
