#include "jackdaw/log/last_batch.hpp"

#include "log_fixture.hpp"

namespace jackdaw::log {
namespace {

class last_batch_test : public log_fixture {
 protected:
  // Offsets 0 and 1, a gap, and 10 and 11.
  void reopen_with_gap() {
    put(2);
    const auto position = size_of(first_log_path());
    put(2);
    disk.flip_bit(first_log_path(), position + 7, 3);
    log.reset();
    open_options options;
    options.directory = dir;
    options.topic_id = topic;
    options.config = std::make_shared<const log_config>(config);
    log = partition_log::open(disk, options).value();
    ASSERT_EQ(log->log_end_offset(), offset{12});
  }
  bool is_suspect_at(std::int64_t high_watermark) {
    const auto last = find_last_batch_after_gap(*log, offset{high_watermark});
    EXPECT_TRUE(last && last->gap_start == offset{2} && last->base == offset{10});
    return last && last->is_suspect;
  }
};

TEST_F(last_batch_test, a_gap_is_suspect_unless_the_high_watermark_confirms_the_end) {
  ASSERT_NO_FATAL_FAILURE(reopen_with_gap());
  EXPECT_TRUE(is_suspect_at(0));
  EXPECT_TRUE(is_suspect_at(4));
  EXPECT_FALSE(is_suspect_at(12));
}

TEST_F(last_batch_test, an_old_high_watermark_is_no_evidence_against_a_mirrored_batch) {
  config.foreign.below_epoch = leader_epoch{2};
  ASSERT_NO_FATAL_FAILURE(reopen_with_gap());
  EXPECT_FALSE(is_suspect_at(2));
  EXPECT_TRUE(is_suspect_at(4));
}

TEST_F(last_batch_test, the_next_segment_confirms_a_gap) {
  ASSERT_NO_FATAL_FAILURE(reopen_with_gap());
  ASSERT_TRUE(log->roll(now));
  EXPECT_FALSE(find_last_batch_after_gap(*log, offset{0}));
}

}  // namespace
}  // namespace jackdaw::log
