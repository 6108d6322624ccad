#include "tiered_fixture.hpp"

namespace jackdaw::log {

class upload_source_test : public tiered_fixture {
 protected:
  result<upload_source_job> prepare(std::int64_t from) {
    return upload_source_job::prepare(*log, offset{from}, log->log_end_offset());
  }
  void write_aborted_history() {
    write_history();
    ASSERT_TRUE(append(make_marker(7, 0, false), append_origin::coordinator, 4).ok());
    log->high_watermark_moved(log->log_end_offset());
  }
  offsets offsets_in(const upload_source& source) {
    std::vector<std::byte> bytes(source.size_bytes);
    EXPECT_EQ(source.file->read_at(bytes, source.position).value(), bytes.size());
    offsets all;
    for (const auto& record : records_in(bytes)) all.push_back(record.at);
    return all;
  }
};

TEST_F(upload_source_test, rejects_unstable_and_active_segments) {
  write_history();
  EXPECT_EQ(prepare(0).error().code, errc::out_of_range);
  end_transaction(7, true);
  EXPECT_TRUE(prepare(11));
  EXPECT_EQ(prepare(12).error().code, errc::out_of_range);
}

TEST_F(upload_source_test, starts_inside_a_segment_and_has_aborts_from_later_ones) {
  write_aborted_history();
  const auto source = prepare(6)->run(disk);
  ASSERT_TRUE(source);
  EXPECT_EQ(offsets_in(*source), (offsets{6, 7}));
  EXPECT_EQ(source->last_epoch, leader_epoch{2});
  EXPECT_EQ(source->epochs.size(), 2U);
  EXPECT_EQ(source->aborted, (std::vector<aborted_transaction>{{producer_id{7}, offset{2}, offset{16}, offset{17}}}));
  EXPECT_EQ(source->producer_snapshot, disk.content(snapshot_path(8)));
}

TEST_F(upload_source_test, rebuilds_missing_and_corrupt_snapshots) {
  write_aborted_history();
  ASSERT_TRUE(retain(uploaded_to(4)));
  const auto original = disk.content(snapshot_path(12));
  disk.flip_bit(snapshot_path(12), 12, 0);
  ASSERT_TRUE(disk.remove(snapshot_path(8)));
  EXPECT_EQ(prepare(8)->run(disk)->producer_snapshot, original);
}

TEST_F(upload_source_test, survives_or_detects_deletion_and_truncation) {
  write_aborted_history();
  auto early = prepare(0);
  auto late = prepare(4);
  const auto source = early->run(disk);
  ASSERT_TRUE(retain(uploaded_to(12)));
  EXPECT_EQ(offsets_in(*source), (offsets{0, 1, 2, 3}));
  EXPECT_EQ(late->run(disk).error().code, errc::busy);
  EXPECT_TRUE(early->is_current(*log));
  ASSERT_TRUE(log->truncate_to(offset{14}));
  EXPECT_FALSE(early->is_current(*log));
}

TEST_F(upload_source_test, waits_for_a_compacted_segment_and_covers_its_gaps) {
  set_tiered(false);
  for (const char* key : {"a", "b", "b", "b", "c"}) write({{key, "1"}});
  roll();
  flush();
  const auto compaction = begin_compaction();
  ASSERT_TRUE(compaction);
  set_tiered(true);
  EXPECT_EQ(prepare(1).error().code, errc::busy);
  ASSERT_TRUE(place_segment());
  const auto source = prepare(1)->run(disk);
  ASSERT_TRUE(source);
  EXPECT_EQ((offsets{source->base.value(), source->end.value()}), (offsets{1, 5}));
  EXPECT_EQ(offsets_in(*source), (offsets{3, 4}));
}

}  // namespace jackdaw::log
