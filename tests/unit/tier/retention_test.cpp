#include "jackdaw/tier/retention.hpp"

#include "stored_log.hpp"

namespace jackdaw::tier {
namespace {

struct total_retention : stored_log {
  topic_config config;
  manifest_path manifests;
  local_view local{{}, offset{0}, offset{0}, offset{9999}, offset{9999}, {10'000}};
  bool is_store_up = true;

  total_retention() { config.retention_ms = -1; }
  void add_local(std::int64_t base, std::int64_t end, std::uint64_t bytes = 100) {
    local.segments.push_back({offset{base}, offset{end}, bytes, false, timestamp_ms{end}, {}, {}});
  }
  void expire_timestamps_up_to(std::int64_t timestamp) { config.retention_ms = local.now.value - timestamp - 1; }

  // Acts as the leader and the controller until nothing is left to do, and returns the start.
  std::int64_t settle() {
    for (int round = 0; round < 10; ++round) {
      const auto plan = plan_expiry(remote, manifests, local, config);
      if (const auto& change = plan.change) {
        remote = metadata::changed_log(&remote, {where.topic, where.partition, change->start, remote.deleted_to,
                                                 change->expired_bytes, change->expired_segments})
                     .value();
      } else if (const auto& manifest = plan.manifest_to_load; manifest && is_store_up) {
        manifests.add(*manifest, load_manifest(store, where, *manifest).value());
      } else {
        return remote.start.value();
      }
    }
    return -1;
  }
};

TEST_F(total_retention, counts_committed_bytes_once) {
  commit_segments(4);
  upload(40, 50);
  add_local(30, 50, 200);  // half of it is remote
  config.retention_bytes = 401;
  EXPECT_EQ(settle(), 0);
  config.retention_bytes = 400;
  EXPECT_EQ(settle(), 10);
}

TEST_F(total_retention, counts_from_the_arrival_by_the_cluster_time) {
  commit_segments(1);
  remote.ranges[0].max_timestamp = {5};
  remote.ranges[0].retention_timestamp = {9'000};
  add_local(10, 20);
  local.segments[0].late_arrival = timestamp_ms{9'500};
  config.retention_ms = 100;
  local.cluster_time = timestamp_ms{9'050};
  EXPECT_EQ(settle(), 0);
  local.cluster_time = timestamp_ms{9'550};
  EXPECT_EQ(settle(), 10);
  config.retention_from_arrival = false;
  EXPECT_EQ(settle(), 20);
}

TEST_F(total_retention, largest_limits_do_not_overflow) {
  commit_segments(20);
  config.retention_ms = config.retention_bytes = INT64_MAX;
  EXPECT_EQ(settle(), 0);
  remote.ranges[1].retention_timestamp = {INT64_MAX};
  config.retention_ms = 1;
  EXPECT_EQ(settle(), 160);
}

TEST_F(total_retention, expires_single_segments_in_manifests_and_reads_each_once) {
  commit_segments(300);
  for (std::int64_t expired = 1; expired <= 300; ++expired) {
    if (expired % 3 == 0) expire_timestamps_up_to(10 * expired);
    if (expired % 3 == 1) config.retention_bytes = 100 * (300 - expired);
    if (expired % 3 == 2) local.source_start = offset{10 * expired + 5};
    ASSERT_EQ(settle() / 10, expired);
    ASSERT_EQ(remote.segment_count(), 300 - expired);
    ASSERT_EQ(remote.size_bytes(), 100 * (300 - expired));
  }
  EXPECT_EQ(store.calls[testing::store_call::get], 19);
}

TEST_F(total_retention, consecutive_images_count_each_expired_segment_once) {
  commit_segments(40);  // the oldest are in manifests
  for (std::int64_t segments = 2; segments <= 40; segments += 2) {
    const auto before = remote;
    expire_timestamps_up_to(10 * segments);
    ASSERT_EQ(settle(), 10 * segments);
    ASSERT_EQ(expired_between(before, remote), (segment_totals{200, 2})) << segments;
    ASSERT_EQ(expired_between(remote, remote), segment_totals{});
  }
}

TEST_F(total_retention, a_new_start_counts_only_whole_segments_that_are_not_deleted) {
  commit_segments(4);
  const auto before = remote;
  local.source_start = offset{5};
  ASSERT_EQ(settle(), 5);
  EXPECT_EQ(expired_between(before, remote), segment_totals{});
  local.source_start = offset{25};
  ASSERT_EQ(settle(), 25);
  EXPECT_EQ(expired_between(before, remote), (segment_totals{200, 2}));
  remote.deleted_to = remote.start;
  EXPECT_EQ(expired_between(before, remote), segment_totals{});
}

TEST_F(total_retention, reads_no_manifest_if_nothing_can_expire) {
  commit_segments(40);
  config.retention_bytes = 4001;
  EXPECT_EQ(settle(), 0);
  config.cleanup_delete = false;
  config.retention_ms = config.retention_bytes = 0;
  EXPECT_EQ(settle(), 0);
  EXPECT_EQ(store.calls[testing::store_call::get], 0);
}

TEST_F(total_retention, continues_without_the_store_up_to_the_high_watermark) {
  commit_segments(40);
  add_local(400, 410);
  add_local(410, 420);
  local.high_watermark = offset{419};
  is_store_up = false;
  expire_timestamps_up_to(200);
  EXPECT_EQ(settle(), 160);
  expire_timestamps_up_to(420);
  EXPECT_EQ(settle(), 410);
}

TEST_F(total_retention, start_does_not_enter_a_gap_but_can_pass_it) {
  commit_segments(2);
  add_local(50, 60);
  local.local_start = offset{50};
  local.log_start = local.source_start = offset{35};
  EXPECT_EQ(settle(), 20);
  local.log_start = local.source_start = offset{50};
  EXPECT_EQ(settle(), 50);
}

TEST_F(total_retention, log_start_of_a_replica_expires_no_range) {
  commit_segments(2);
  for (const auto start : {15, 20, 50}) {
    local.log_start = local.local_start = offset{start};
    EXPECT_EQ(settle(), 0);
  }
}

TEST_F(total_retention, first_upload_starts_at_the_log_start_of_the_leader) {
  local.log_start = local.local_start = offset{15};
  EXPECT_EQ(settle(), 15);
}

TEST_F(total_retention, old_timestamps_after_a_gap_do_not_expire_it) {
  commit_segments(2);
  add_local(50, 60);
  local.local_start = offset{50};
  local.segments[0].last_arrival = {500};
  expire_timestamps_up_to(499);
  EXPECT_EQ(settle(), 20);
  expire_timestamps_up_to(500);
  EXPECT_EQ(settle(), 60);
}

TEST_F(total_retention, start_inside_a_segment_expires_no_object) {
  commit_segments(2);
  for (const auto start : {9, 10}) {
    local.source_start = offset{start};
    EXPECT_EQ(settle(), start);
    EXPECT_EQ(has_expired_objects(remote), start == 10);
  }
}

}  // namespace
}  // namespace jackdaw::tier
