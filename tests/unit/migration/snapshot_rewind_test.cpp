#include "jackdaw/log/snapshot_rewind.hpp"

#include <gmock/gmock.h>

#include "unit/log/log_fixture.hpp"

namespace jackdaw::log {
namespace {

class producer_retries : public log_fixture {
 protected:
  append_outcome send(int id, int sequence, bool is_transactional = false, std::size_t bytes = 1) {
    return append(testing::make_batch(1, std::string(bytes, 'x'), now.value,
                                      testing::from_producer(id, 0, sequence, is_transactional)));
  }
  snapshot_rewind plan(int high_watermark, timestamp_ms active_since, int log_start = 0) {
    return plan_snapshot_rewind(disk, dir, {.log_start = offset{log_start}, .high_watermark = offset{high_watermark}},
                                active_since)
        .value();
  }
  static std::string text(const std::vector<producer_description>& producers) {
    std::string out;
    for (const auto& p : producers)
      out += std::to_string(p.last_sequence) + '/' + std::to_string(p.transaction_start.value()) + ' ';
    return out;
  }
};

TEST_F(producer_retries, large_batches_are_recognized_after_a_clean_restart) {
  for (int i = 0; i < 12; ++i) ASSERT_TRUE(send(i % 2, i / 2, false, 300'000).ok());
  close();
  open(false, true, offset{12});
  for (int i = 2; i < 12; ++i) EXPECT_EQ(send(i % 2, i / 2).base_offset, offset{i});
}

TEST_F(producer_retries, the_rewound_snapshot_has_the_earlier_state_and_replays_to_the_same_end) {
  send(1, 0, true);
  send(2, 0, true);
  for (int i = 0; i < 3; ++i) send(3, i);
  const auto earlier = text(log->describe_producers());
  for (int i = 3; i < 8; ++i) send(3, i);
  append(testing::make_marker(2, 0, false), append_origin::coordinator);
  send(4, 0, true);
  const auto last = text(log->describe_producers());
  close();
  const auto rewind = plan(12, now);
  ASSERT_THAT(rewind.removed, ::testing::ElementsAre("00000000000000000012.snapshot"));
  ASSERT_EQ(rewind.added, "00000000000000000005.snapshot");
  EXPECT_EQ(text(describe_snapshot(rewind.content).value()), earlier + "-1/-1 ");
  ASSERT_TRUE(disk.remove(dir + '/' + rewind.removed[0]));
  ASSERT_TRUE(replace_file(disk, dir + '/' + rewind.added, rewind.content, false));
  open(false, true, offset{12});
  EXPECT_EQ(text(log->describe_producers()), last);
}

TEST_F(producer_retries, an_exported_abort_marker_is_indexed_despite_a_clean_shutdown) {
  send(1, 0, true);
  close();
  auto marker = testing::make_marker(1, 0, false);
  protocol::mutable_batch(marker).set_base_offset(offset{1});
  protocol::mutable_batch(marker).set_leader_epoch(leader_epoch{2});
  ASSERT_TRUE(replace_file(disk, dir + "/00000000000000000001.log", marker, false));
  open(false, true, offset{1});
  close();
  EXPECT_EQ(size_of(dir + "/00000000000000000001.txnindex"), 34U);
}

TEST_F(producer_retries, idle_logs_are_unchanged_and_snapshots_stay_above_the_log_start) {
  for (int i = 0; i < 8; ++i) send(1, i);
  close();
  EXPECT_TRUE(plan(8, add_ms(now, 1)).removed.empty());
  EXPECT_EQ(plan(7, add_ms(now, 1)).added, "00000000000000000003.snapshot");
  EXPECT_EQ(plan(8, now, 4).added, "00000000000000000005.snapshot");
}

TEST_F(producer_retries, a_recent_roll_rewinds_to_the_start_of_the_previous_segment) {
  for (int i = 0; i < 7; ++i) send(1, i);
  ASSERT_TRUE(log->roll(now));
  send(1, 7);
  close();
  EXPECT_EQ(plan(8, now).added, "00000000000000000000.snapshot");
  EXPECT_EQ(plan(8, now).removed.size(), 2U);
  EXPECT_EQ(plan(8, now, 1).added, "");
  EXPECT_EQ(plan(8, now, 1).removed.size(), 1U);
}

}  // namespace
}  // namespace jackdaw::log
