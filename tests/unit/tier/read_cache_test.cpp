#include "read_fixture.hpp"

namespace jackdaw::tier {
namespace {

// Two chunks fit, or one in memory.
struct remote_cache_policy : read_fixture {
  time_point now;
  std::uint64_t chunk_bytes = 0;

  void SetUp() override {
    read_fixture::SetUp();
    chunk_bytes = static_cast<std::uint64_t>(ranges.back().size_bytes);
    cache = read_cache({.disk_bytes = 2 * chunk_bytes, .files = 100, .directories = 2, .memory_bytes = chunk_bytes});
  }
  void pass(duration time) { cache.set_time(now += time); }
  cache_status request(int partition, std::uint32_t rank = 0, read_purpose purpose = read_purpose::fetch) {
    return cache.request(last_chunk(partition), purpose, rank).status;
  }
  bool fetch(int partition) {
    request(partition);
    run_downloads();
    return request(partition) == cache_status::ready;
  }
  // The partition of the next download, or -1.
  int start(std::size_t max_concurrent = 10, bool is_throttled = false) {
    const auto job = cache.next_download(max_concurrent, is_throttled);
    return job ? job->ref.partition.value() : -1;
  }
};

TEST_F(remote_cache_policy, a_download_outlives_its_request_but_a_queued_one_does_not) {
  request(0);
  request(1);
  EXPECT_EQ(start(1), 0);
  EXPECT_EQ(start(1), -1);
  pass(std::chrono::minutes(1));
  cache.finish(last_chunk(0), std::make_shared<const cached_object>(load(last_chunk(0))));
  EXPECT_EQ(start(), -1);
  EXPECT_EQ(request(0), cache_status::ready);
}

TEST_F(remote_cache_policy, a_small_consumer_does_not_queue_behind_a_large_one) {
  for (std::uint16_t p = 0; p < 100; ++p) request(p, p);
  request(500);
  EXPECT_EQ(start(), 0);
  EXPECT_EQ(start(), 500);
}

TEST_F(remote_cache_policy, slow_readers_delay_others_only_briefly) {
  for (duration waited{}; waited < read_cache::active_time; waited += std::chrono::seconds(1)) {
    ASSERT_TRUE(fetch(0) && fetch(1));
    ASSERT_FALSE(fetch(2));
    EXPECT_EQ(request(3, 0, read_purpose::read_ahead), cache_status::rejected);
    pass(std::chrono::seconds(1));
  }
  EXPECT_TRUE(fetch(2));
}

TEST_F(remote_cache_policy, failures_back_off) {
  for (const int seconds : {1, 2, 4, 4}) {
    EXPECT_EQ(request(0), cache_status::pending);
    ASSERT_EQ(start(), 0);
    cache.fail(last_chunk(0));
    pass(std::chrono::seconds(seconds) - duration{1});
    EXPECT_EQ(request(0), cache_status::failed);
    pass(duration{1});
  }
  EXPECT_TRUE(fetch(0));
}

TEST_F(remote_cache_policy, the_quota_does_not_delay_lookups) {
  request(0);
  request(1, 0, read_purpose::lookup);
  EXPECT_EQ(start(10, true), 1);
  EXPECT_EQ(start(10, true), -1);
}

TEST_F(remote_cache_policy, full_disks_leave_a_smaller_cache_in_memory) {
  ASSERT_TRUE(fetch(0) && fetch(1));
  cache.release_directory(0);
  EXPECT_EQ(cache.chunk_bytes(), chunk_bytes);
  cache.release_directory(1);
  EXPECT_EQ(cache.take_evicted().size(), 2U);
  EXPECT_TRUE(fetch(0));
  EXPECT_FALSE(fetch(1));
  pass(read_cache::directory_backoff);
  EXPECT_TRUE(fetch(0) && fetch(1));
}

TEST_F(remote_cache_policy, limits_file_descriptors_and_admits_an_oversized_chunk_alone) {
  for (const std::uint64_t capacity : {100 * chunk_bytes, chunk_bytes / 2}) {
    cache = read_cache({.disk_bytes = capacity, .files = 1, .directories = 1});
    EXPECT_TRUE(fetch(0));
    EXPECT_FALSE(fetch(1));
  }
}

TEST_F(remote_cache_policy, limits_the_files_that_unsent_responses_keep_open) {
  std::vector<std::shared_ptr<log::file>> unsent;
  for (int p = 0; p < 100 && fetch(p); ++p) {
    unsent.push_back(std::get<cached_chunk>(*cache.request(last_chunk(p), read_purpose::fetch).object).file().lock());
    cache.deactivate(last_chunk(p));
  }
  EXPECT_EQ(unsent.size(), 5U);
  for (duration waited{}; waited < read_cache::active_time; waited += std::chrono::seconds(1)) {
    ASSERT_FALSE(fetch(5));
    pass(std::chrono::seconds(1));
  }
  EXPECT_TRUE(fetch(5));
  for (const auto& file : cache.take_revoked()) file.lock()->truncate(0).value();
  EXPECT_EQ(unsent[1]->size().value(), 0U);
  EXPECT_EQ(unsent[2]->size().value(), chunk_bytes);
}

TEST_F(remote_cache_policy, evicts_deleted_and_idle_chunks) {
  ASSERT_TRUE(fetch(0) && fetch(1));
  const auto exists = [](const object_ref& ref) { return ref.partition == partition_id{0}; };
  pass(read_cache::active_time);
  cache.expire(exists);
  EXPECT_EQ(cache.chunk_bytes(), chunk_bytes);
  pass(read_cache::idle_time);
  cache.expire(exists);
  EXPECT_TRUE(cache.empty());
}

}  // namespace
}  // namespace jackdaw::tier
