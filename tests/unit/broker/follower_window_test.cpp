// Replication over a long round trip.
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class follower_window : public replication_test {
 protected:
  static constexpr duration round_trip = milliseconds(100);

  follower_window()
      : replication_test({"replica.fetch.max.bytes=1000",
                          "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector"}) {}

  void begin(const settings& of_topic = {}) {
    ASSERT_NO_FATAL_FAILURE(start_all());
    ASSERT_NO_FATAL_FAILURE(make_topic(1, of_topic));
    ASSERT_TRUE(cluster.run_until([this] { return leads(n1); }));
    cluster.replication_delay = round_trip / 2;
    for (int i = 0; i < 10; ++i) ASSERT_EQ(write(n1, "first").error_code, error_code::none);
  }
  void write_for(duration time, duration every) {
    for (const auto end = cluster.now() + time; cluster.now() < end; cluster.run_for(every))
      send(n1, std::to_string(random.next()), 1);
  }
  void expect_equal_replicas() {
    ASSERT_TRUE(cluster.run_until([this] { return all_have(end_at(n1)); }, seconds(30)));
    for (const auto id : {n2, n3}) EXPECT_EQ(content_at(id), content_at(n1));
  }
};

TEST_P(follower_window, a_write_just_after_another_takes_one_round_trip) {
  ASSERT_NO_FATAL_FAILURE(begin());
  std::vector<duration> latencies;
  for (int i = 0; i < 15; ++i) {
    send(n1, "a");
    cluster.run_for(round_trip / 10);
    const auto sent_at = cluster.now();
    ASSERT_EQ(write(n1, "b").error_code, error_code::none);
    latencies.push_back(cluster.now() - sent_at);
  }
  std::ranges::sort(latencies);
  EXPECT_GE(latencies.front(), round_trip) << "the followers must acknowledge it";
  EXPECT_LT(latencies[7], round_trip * 13 / 10);
  expect_equal_replicas();
}

TEST_P(follower_window, a_partition_carries_several_rows_in_a_round_trip) {
  ASSERT_NO_FATAL_FAILURE(begin());
  const auto sent_at = cluster.now();
  for (int i = 0; i < 100; ++i) send(n1, std::string(800, 'x'), 1);
  ASSERT_TRUE(cluster.run_until([this] { return end_at(n2) == offset{110} && end_at(n3) == offset{110}; }));
  EXPECT_LT(cluster.now() - sent_at, 25 * round_trip);
  expect_equal_replicas();
}

TEST_P(follower_window, followers_stay_in_sync_although_they_never_reach_the_log_end) {
  ASSERT_NO_FATAL_FAILURE(begin());
  const auto epoch = state_at(n1)->partition_epoch;
  write_for(seconds(8), milliseconds(5));  // replica.lag.time.max.ms is 3 s
  EXPECT_EQ(state_at(n1)->partition_epoch, epoch);
  expect_equal_replicas();
}

TEST_P(follower_window, a_failed_append_loses_none_of_the_rows_in_flight) {
  ASSERT_NO_FATAL_FAILURE(begin());
  write_for(milliseconds(300), milliseconds(5));
  bool has_failed = false;
  cluster.disk(n2).set_fault_hook([&has_failed](disk_operation what, const std::string& path) {
    const bool fails =
        what == disk_operation::write && path.starts_with("/data/t-0") && !std::exchange(has_failed, true);
    return fails ? std::optional(errc::busy) : std::nullopt;
  });
  write_for(milliseconds(600), milliseconds(5));
  cluster.disk(n2).set_fault_hook(nullptr);
  EXPECT_TRUE(has_failed);
  expect_equal_replicas();
}

TEST_P(follower_window, a_delayed_fetch_from_before_a_truncation_is_not_counted) {
  ASSERT_NO_FATAL_FAILURE(begin());
  expect_equal_replicas();
  const broker::reader_identity follower{n2, cluster.state(n1, shard_of(0)).image->find_broker(n2)->epoch};
  const auto position_after = [&](std::int64_t fetch_id, std::int64_t from) {
    auto job = std::make_unique<broker::read_job>();
    job->reader = follower;
    job->items.push_back({.target = {topic, partition_id{0}, at(n1)->epoch(), {}, 0, offset{from}, {}, fetch_id}});
    job->done = [](const broker::read_job_ptr&) {};
    cluster.state(n1, shard_of(0)).partitions.read(std::move(job));
    return at(n1)->as_leading()->core.follower_end(n2).value_or(no_offset).value();
  };
  EXPECT_EQ(position_after(1001, 4), 4);
  EXPECT_EQ(position_after(1000, 10), 4);
  EXPECT_EQ(position_after(1001, 6), 6);
  EXPECT_EQ(position_after(1001, 5), 6);
  EXPECT_EQ(position_after(0, 10), 10) << "a fetch without an ID is not ordered";
  EXPECT_EQ(write(n1, "next").error_code, error_code::none);
  expect_equal_replicas();
}

TEST_P(follower_window, rows_that_require_a_sync_wait_for_their_acknowledgement) {
  ASSERT_NO_FATAL_FAILURE(begin({{"flush.messages", "1"}}));
  write_for(milliseconds(500), milliseconds(20));
  expect_equal_replicas();
}

INSTANTIATE_TEST_SUITE_P(seeds, follower_window, ::testing::Range(std::uint64_t{1}, std::uint64_t{4}));

}  // namespace
}  // namespace jackdaw::testing
