// The gaps that Kafka left in an imported log are valid, and any other gap is a loss.
#include "jackdaw/log/partition_survey.hpp"
#include "missing_segment_fixture.hpp"

namespace jackdaw::log {
namespace {

class imported_gaps : public missing_segment {
 protected:
  void import_up_to(std::int64_t boundary) {
    const auto line = imported_log_line(dir.substr(dir.rfind('/') + 1), log->topic_id(), offset{boundary});
    ASSERT_TRUE(replace_file(disk, std::string("/data/") + imported_logs_name, as_bytes(line), true));
  }
};

TEST_F(imported_gaps, exist_only_among_the_segments_that_kafka_wrote) {
  for (const std::int64_t boundary : {8, 6}) {
    import_up_to(boundary);
    restart_without(6);
    EXPECT_EQ(scan(4).ranges.empty(), boundary == 8);
    restart_without(6);
    EXPECT_EQ(scan(4).ranges.empty(), boundary == 8);
  }
}

TEST_F(imported_gaps, a_later_loss_among_imported_segments_is_detected) {
  import_up_to(10);
  const auto lost = segment_bytes(4);
  restart_without(8);  // as Kafka's compaction can leave it
  restart_without(4);
  EXPECT_TRUE(is_corrupt(aborts_at_start()));
  EXPECT_TRUE(scan(6).ranges.empty());
  repair(2, [&](range_copy& copy) { copy.add({lost, offset{5}}); });
  restart_without(4);
  EXPECT_EQ(scan(2).ranges.at(0).offsets, (offset_range{offset{5}, offset{6}}));
  repair(2, [&](range_copy& copy) { copy.add({bytes_view(lost).subspan(first_batch_size(lost)), offset{11}}); });
  EXPECT_EQ(aborts_at_start().value().size(), 1U);
}

TEST_F(imported_gaps, a_loss_next_to_one_is_detected) {
  import_up_to(10);
  restart_without(8);
  restart_without(6);
  EXPECT_EQ(scan(4).ranges.at(0).offsets, (offset_range{offset{6}, offset{10}}));
}

TEST_F(imported_gaps, a_read_error_before_one_does_not_fail_the_opening) {
  import_up_to(10);
  restart_without(8);
  int reads = 0;
  disk.set_fault_hook([&](disk_operation what, const std::string& path) {
    const bool fails = what == disk_operation::read && path == segment_path(dir, offset{6}, ".log") && ++reads == 1;
    return fails ? std::optional(errc::io) : std::nullopt;
  });
  restart_without(8);
  disk.set_fault_hook(nullptr);
  EXPECT_GT(reads, 0);
  EXPECT_EQ(log->log_end_offset(), offset{11});
}

TEST_F(imported_gaps, stay_valid_after_the_cleaner_has_merged_their_segments) {
  set_tiered(false);
  import_up_to(10);
  restart_without(8);
  ASSERT_TRUE(try_compact());
  restart_without(8);
  ASSERT_EQ(log->segment_count(), 2U);
  EXPECT_TRUE(scan(0).ranges.empty());
}

}  // namespace
}  // namespace jackdaw::log
