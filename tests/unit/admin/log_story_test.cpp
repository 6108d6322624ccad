#include "jackdaw/admin/log_story.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

constexpr std::int64_t asked_at = 1714558830123;  // 2024-05-01T10:20:30.123Z
constexpr std::int64_t hour_ms = 3'600'000;

protocol::log_outlook sample_log() {
  protocol::log_outlook o;
  o.asked_at_ms = asked_at;
  o.is_leader = o.deletes = o.is_cleaner_enabled = true;
  o.log_start_offset = 100;
  o.log_end_offset = o.high_watermark = o.last_stable_offset = 900;
  o.size_bytes = 5 << 20;
  o.segment_count = 3;
  o.segment_bytes = 1 << 30;
  o.active_base_offset = 700;
  o.active_size_bytes = 1 << 20;
  o.active_rolls_at_ms = asked_at + 25 * hour_ms;
  o.retention_ms = 7 * 24 * hour_ms;
  o.oldest_end_offset = 300;
  o.oldest_size_bytes = 2 << 20;
  o.oldest_newest_ms = asked_at - 24 * hour_ms;
  o.oldest_goes_at_ms = o.oldest_newest_ms + o.retention_ms + 1;
  return o;
}

protocol::log_outlook compacted_log() {
  auto o = sample_log();
  o.deletes = false;
  o.compacts = true;
  o.cleaned_to = 300;
  o.cleanable_to = 700;
  o.held_by = "active_segment";
  o.clean_bytes = 3 << 20;
  o.dirty_bytes = 1 << 20;
  o.min_dirty_ratio = 0.5;
  o.tombstones_kept_ms = 24 * hour_ms;
  return o;
}

bool says(const protocol::log_outlook& o, std::string_view sentence) {
  return tell("t-0", o).find(sentence) != std::string::npos;
}

TEST(log_story, says_when_the_oldest_segment_goes) {
  EXPECT_EQ(tell("orders-0 on broker 1 (leader)", sample_log()),
            "orders-0 on broker 1 (leader): offsets 100 to 900 in 3 segments, 5.0 MiB\n"
            "  the active segment starts at offset 700 (1.0 MiB); it rolls at 1.0 GiB (segment.bytes), "
            "or 2024-05-02T11:20:30.123Z (in 1 d 1 h)\n"
            "  the oldest segment, up to offset 300 (2.0 MiB), will be deleted 2024-05-07T10:20:30.124Z (in 6 d): its "
            "largest timestamp or last arrival is 2024-04-30T10:20:30.123Z, and retention.ms is 7 d\n");
}

TEST(log_story, says_what_keeps_records_from_being_deleted) {
  auto o = sample_log();
  o.retention_bytes = 4 << 20;
  EXPECT_TRUE(says(o, "size-based retention starts after another 1.0 MiB: retention.bytes is 4.0 MiB"));
  o.retention_bytes = 3 << 20;
  EXPECT_TRUE(says(o, "will be deleted at the next retention check: without it the log still has 3.0 MiB"));
  o.high_watermark = 299;
  EXPECT_TRUE(says(o, "is retained until all in-sync replicas have it: the high watermark is 299"));
  o = sample_log();
  o.retention_ms = o.oldest_goes_at_ms = -1;
  EXPECT_TRUE(says(o, "retention is unlimited: retention.ms and retention.bytes are -1"));
  o.deletes = false;
  EXPECT_TRUE(says(o, "cleanup.policy does not include delete"));
}

TEST(log_story, deletion_in_a_mirror_depends_on_its_source) {
  auto o = sample_log();
  const auto mirror_says = [&](std::string_view text) { return tell("t-0", o, true).find(text) != std::string::npos; };
  EXPECT_TRUE(mirror_says("can be deleted 2024-05-07"));
  EXPECT_TRUE(mirror_says("only when its source has deleted it and its own retention has passed"));
  EXPECT_FALSE(says(o, "mirror"));
  o.retention_bytes = 3 << 20;
  EXPECT_TRUE(mirror_says("can be deleted at the next retention check"));
  o.retention_ms = o.retention_bytes = o.oldest_goes_at_ms = -1;
  EXPECT_TRUE(mirror_says("unless it has deletion protection, this mirror deletes the records that its source"));
}

TEST(log_story, says_what_is_compacted_and_what_waits_for_what) {
  auto o = compacted_log();
  EXPECT_TRUE(says(o, "compacted up to offset 300\n"));
  EXPECT_TRUE(says(o, "above a dirty ratio of 0.50 (min.cleanable.dirty.ratio): the dirty ratio is 0.25"));
  EXPECT_TRUE(says(o, "records from offset 700 cannot be compacted yet: they are in the active segment"));
  o.is_due = true;
  EXPECT_TRUE(says(o, "compaction is queued"));
  o.is_running = true;
  EXPECT_TRUE(says(o, "compaction is in progress"));
  o.uncleanable_because = "the batch at offset 7: a record is damaged";
  EXPECT_TRUE(says(o, "the log is uncleanable: the batch at offset 7: a record is damaged"));
  o.held_by = "transaction";
  o.transactions.push_back({4711, 3, 650, asked_at - hour_ms, {}});
  EXPECT_TRUE(says(o,
                   "producer 4711 (epoch 3) has had a transaction open since offset 650; its last write was at "
                   "2024-05-01T09:20:30.123Z (1 h ago)"));
  o.held_by = "min_lag";
  o.min_lag_ms = 90'000;
  EXPECT_TRUE(says(o, "newer than min.compaction.lag.ms, 1 min 30 s"));
}

}  // namespace
TEST(log_story, explains_why_tiered_segments_are_local) {
  auto o = sample_log();
  o.tiered.local_start_offset = 200;
  o.tiered.tiered_end_offset = 300;
  o.tiered.local_retention_ms = hour_ms;
  o.tiered.upload_error = "access denied";
  o.tiered.local_ranges.push_back({200, 300, 1, 1 << 20, "local_retention", asked_at + hour_ms, {}});
  o.tiered.local_ranges.push_back({300, 700, 2, 1 << 20, "upload_failed", -1, {}});
  EXPECT_TRUE(says(o, "the local log starts at offset 200"));
  EXPECT_TRUE(says(o, "are still local: uploaded; local.retention.ms is 1 h"));
  EXPECT_TRUE(says(o, "are still local: upload failed and will be retried: access denied"));
  EXPECT_FALSE(says(o, "the oldest segment"));
}

}  // namespace jackdaw::admin
