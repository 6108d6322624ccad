// Slow and saturated disks: the thresholds, and the reports in the server log, the metrics and DescribeCluster.
#include "context/disk_health.hpp"

#include "context/node_pools.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/broker_activity.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"
#include "metrics_text.hpp"

namespace jackdaw::testing {
namespace {

using namespace std::chrono_literals;

class disk_health : public ::testing::Test {
 protected:
  // A sample every 2 seconds, while the disk writes 30 MiB/s. `throttle` is the total that grows.
  void pass(duration time, duration* throttle = nullptr) {
    for (const auto end = now + time; now < end;) {
      now += 2s;
      status.written_bytes += 60 << 20;
      if (throttle != nullptr) *throttle += 100ms;
      health.add(status, now);
    }
  }

  broker::disk_health health;
  writeback::device_status status;
  time_point now;
};

TEST_F(disk_health, is_slow_from_a_long_call_until_no_call_is_slow) {
  status.recent_slow_call = 4s;
  pass(2s);
  EXPECT_FALSE(health.problem());
  status.oldest_call = 5s;
  pass(2s);
  ASSERT_TRUE(health.is_slow());
  EXPECT_TRUE(health.problem()->is_hung);
  EXPECT_EQ(health.problem()->longest_call_ms, 5000);
  status.oldest_call = 3ms;
  status.recent_slow_call = 1s;
  pass(2s);
  ASSERT_TRUE(health.is_slow());
  EXPECT_FALSE(health.problem()->is_hung);
  status.recent_slow_call = {};
  pass(2s);
  EXPECT_FALSE(health.problem());
}

TEST_F(disk_health, is_slow_after_a_long_call_that_no_sample_saw_in_progress) {
  status.recent_slow_call = 5s;
  pass(2s);
  EXPECT_TRUE(health.is_slow());
}

TEST_F(disk_health, ignores_repeated_brief_throttling) {
  for (int burst = 0; burst < 10; ++burst) {
    pass(8s, &status.producer_throttle);
    pass(10s);
    ASSERT_FALSE(health.problem()) << burst;
  }
}

TEST_F(disk_health, ignores_frequent_bursts_if_the_disk_catches_up_between_them) {
  status.throttle_bytes = 400 << 20;
  for (int burst = 0; burst < 10; ++burst) {
    status.unwritten_bytes = 500 << 20;
    pass(2s, &status.producer_throttle);
    status.unwritten_bytes = 0;
    pass(2s, &status.producer_throttle);
    ASSERT_FALSE(health.problem()) << burst;
  }
}

TEST_F(disk_health, stays_saturated_until_a_minute_without_sustained_throttling) {
  status.throttle_bytes = 400 << 20;
  status.unwritten_bytes = 500 << 20;
  pass(12s, &status.follower_throttle);
  ASSERT_TRUE(health.is_saturated());
  EXPECT_FALSE(health.is_slow());
  status.unwritten_bytes = 0;
  pass(58s, &status.producer_throttle);
  ASSERT_TRUE(health.is_saturated());
  EXPECT_EQ(health.problem()->symptoms(),
            "writers are throttled because the disk writes only 30.0 MiB/s, with 500 MiB unwritten");
  pass(2s);
  EXPECT_FALSE(health.problem());
}

struct scripted_device final : writeback::device {
  writeback::device_status status() override { return current; }
  writeback::device_status current;
};

std::vector<std::string> take_disk_log() {
  auto lines = test_broker::take_log();
  std::erase_if(lines, [](const auto& line) { return line.find("Disk ") == std::string::npos; });
  return lines;
}

std::vector<disk_problem> reported_disks(test_broker& b) {
  protocol::describe_cluster_request request;
  request.unknown_tags.add({10000, {}});
  const auto response = b.call<protocol::describe_cluster_response>(2, request);
  const auto activity = protocol::decode_message<protocol::broker_activity>(response.unknown_tags.all()[0].value, 0);
  std::vector<disk_problem> out;
  for (const auto& disk : activity->disks) copy_disk_problem(disk, out.emplace_back());
  return out;
}

TEST(disk_monitor, reports_a_hung_metadata_disk_without_workers) {
  test_broker b(3, {"log.dirs=/one,/two", "metadata.log.dir=/meta"});
  const auto device = std::make_shared<scripted_device>();
  b.state(0).pools().devices.back() = device;
  b.use_connection(b.connect(2));
  for (std::uint32_t shard = 0; shard < 3; ++shard) b.hold_workers(shard);
  device->current.oldest_call = 7s;
  take_disk_log();
  for (int i = 0; i < 3; ++i) b.advance(2000);

  auto lines = take_disk_log();
  ASSERT_EQ(lines.size(), 1u);
  EXPECT_TRUE(lines[0].find("Disk is slow (path=/meta): an fsync or write has been blocked for 7.0 s") != lines[0].npos)
      << lines[0];
  EXPECT_EQ(told_metrics(b, {"jackdaw_log_directory_slow"}),
            (metric_lines{"jackdaw_log_directory_slow{directory=\"/meta\"} 1",
                          "jackdaw_log_directory_slow{directory=\"/one\"} 0",
                          "jackdaw_log_directory_slow{directory=\"/two\"} 0"}));
  const auto disks = reported_disks(b);
  ASSERT_EQ(disks.size(), 1u);
  EXPECT_EQ(disks[0].directory, "/meta");
  EXPECT_TRUE(disks[0].is_hung && disks[0].has_metadata_log && !disks[0].is_saturated);

  b.release_workers();
  device->current = {};
  b.advance(2000);
  lines = take_disk_log();
  ASSERT_EQ(lines.size(), 1u);
  EXPECT_TRUE(lines[0].find("Disk has recovered (path=/meta)") != lines[0].npos) << lines[0];
  EXPECT_TRUE(reported_disks(b).empty());
}

TEST(disk_monitor, reports_a_saturated_data_directory) {
  test_broker b(1, {"log.dirs=/one"});
  const auto device = std::make_shared<scripted_device>();
  b.state(0).pools().devices.front() = device;
  take_disk_log();
  for (int i = 0; i < 8; ++i) {
    device->current.producer_throttle += 500ms;
    b.advance(2000);
  }
  const auto lines = take_disk_log();
  ASSERT_EQ(lines.size(), 1u);
  EXPECT_TRUE(lines[0].find("Disk is saturated (path=/one)") != lines[0].npos) << lines[0];
  EXPECT_EQ(told_metrics(b, {"jackdaw_log_directory_saturated", "jackdaw_log_directory_throttle_seconds_total"}),
            (metric_lines{"jackdaw_log_directory_saturated{directory=\"/one\"} 1",
                          "jackdaw_log_directory_throttle_seconds_total{directory=\"/one\",writer=\"follower\"} 0",
                          "jackdaw_log_directory_throttle_seconds_total{directory=\"/one\",writer=\"producer\"} 4"}));
}

}  // namespace
}  // namespace jackdaw::testing
