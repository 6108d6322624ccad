// What producers, followers and background syncs do while a disk is behind.
#include "broker_fixture.hpp"
#include "context/node_pools.hpp"
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

using namespace std::chrono_literals;

struct lagging_device final : writeback::device {
  duration charge(writeback::writer kind, std::uint64_t) override { return delays[kind]; }
  bool must_copies_wait() override { return is_full; }

  std::map<writeback::writer, duration> delays;
  bool is_full = false;
};

lagging_device& replace_device(broker::shard_state& shard) {
  auto device = std::make_shared<lagging_device>();
  shard.pools().devices[0] = device;
  return *device;
}

using disk_throttle = broker_test;

TEST_F(disk_throttle, producers_are_acknowledged_and_then_muted) {
  test_broker b(2);
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  const auto throttle_ms = [&](broker::connection_id from) {
    const auto sent = send_produce(b, from, "t", 0, batch(b, {"x"}, {}));
    EXPECT_EQ(b.decode<protocol::produce_response>(sent, produce_version).throttle_time_ms, sent->muted_ms);
    return sent->muted_ms;
  };
  EXPECT_EQ(throttle_ms(b.connection()), 0);
  replace_device(b.state(0)).delays[writeback::writer::producer] = 1200ms;
  EXPECT_EQ(throttle_ms(b.connection()), 1200);
  EXPECT_EQ(throttle_ms(b.connection()), 2400) << "pipelined requests add up";
  EXPECT_EQ(throttle_ms(b.connection()), 3000);
  EXPECT_EQ(throttle_ms(b.connect(1)), 1200);
  EXPECT_EQ(send_produce(b, b.connect(0), "t", 0, batch(b, {"x"}, {}), 0)->muted_ms, 1200) << "acks=0";
  EXPECT_EQ(read_all(b, "t", 0).size(), 6U);
}

TEST_F(disk_throttle, logs_that_roll_together_are_synced_one_at_a_time) {
  test_broker b(1);
  ASSERT_EQ(create_topic(b, "t", 5, {{"segment.ms", "1000"}}), error_code::none);
  ASSERT_EQ(create_topic(b, "synced", 1, {{"flush.messages", "1"}}), error_code::none);
  produce(b, "synced", 0, {"first"});
  for (int p = 0; p < 5; ++p) produce(b, "t", p, {"old"});
  b.advance(2000);
  b.hold_workers(0);
  const auto before = b.waiting_jobs(0);
  for (int p = 0; p < 5; ++p) produce(b, "t", p, {"new"});
  EXPECT_EQ(b.waiting_jobs(0), before + 1);
  send_produce(b, b.connection(), "synced", 0, batch(b, {"second"}, {}));
  EXPECT_EQ(b.waiting_jobs(0), before + 2) << "a sync that a request waits for does not queue behind them";
  b.release_workers();
  b.crash(crash_kind::worst);
  b.start();
  for (int p = 0; p < 5; ++p) EXPECT_EQ(read_all(b, "t", p), (std::vector<std::string>{"0:old", "1:new"}));
}

TEST_F(disk_throttle, a_worker_reads_an_evicted_last_page_and_appends_wait_in_order) {
  test_broker b(1);
  ASSERT_EQ(create_topic(b, "t", 2), error_code::none);
  produce(b, "t", 0, {"first"});
  b.advance(3000);
  produce(b, "t", 1, {"recent"});
  b.disk->set_cached(false);
  b.hold_reads();
  const auto second = send_produce(b, b.connect(0), "t", 0, batch(b, {"second"}, {}));
  const auto third = send_produce(b, b.connect(0), "t", 0, batch(b, {"third"}, {}));
  EXPECT_EQ(produce(b, "t", 1, {"not delayed"}).error_code, error_code::none);
  EXPECT_FALSE(second->arrived || third->arrived);
  b.release_workers();
  EXPECT_EQ(read_all(b, "t", 0), (std::vector<std::string>{"0:first", "1:second", "2:third"}));
}

class follower_disk_throttle : public replication_test {
 protected:
  follower_disk_throttle() : replication_test({"replica.fetch.max.bytes=100"}) {}

  void SetUp() override {
    start_all();
    make_topic(1);
    ASSERT_TRUE(cluster.run_until([&] { return leads(n1); }));
    ASSERT_EQ(write(n1, "first").error_code, error_code::none);
  }
};

TEST_P(follower_disk_throttle, an_in_sync_follower_waits_once_and_stays_in_the_isr) {
  auto& device = replace_device(cluster.state(n3));
  device.delays[writeback::writer::follower] = 2s;
  device.is_full = true;
  const auto sent = send(n1, "second");
  cluster.run_for(1s);
  EXPECT_FALSE(sent->arrived);
  cluster.run_for(1500ms);
  EXPECT_EQ(row_of(sent).error_code, error_code::none);
  EXPECT_TRUE(has_isr(n1, {n1, n2, n3}));
}

TEST_P(follower_disk_throttle, a_replica_that_catches_up_waits_until_its_disk_does) {
  kill(n3);
  ASSERT_TRUE(cluster.run_until([&] { return has_isr(n1, {n1, n2}); }));
  for (int i = 0; i < 10; ++i) ASSERT_EQ(write(n1, std::string(100, 'x')).error_code, error_code::none);
  cluster.start(n3);
  auto& device = replace_device(cluster.state(n3));
  device.delays[writeback::writer::copy] = 10ms;
  device.is_full = true;
  ASSERT_TRUE(cluster.run_until([&] { return end_at(n3) > offset{1}; }));
  cluster.run_for(3s);
  EXPECT_EQ(end_at(n3), offset{2});
  device.is_full = false;
  ASSERT_TRUE(cluster.run_until([&] { return has_isr(n1, {n1, n2, n3}); }));
  EXPECT_EQ(content_at(n3), content_at(n1));
}

TEST_P(follower_disk_throttle, a_follower_reads_an_evicted_last_page_before_it_appends) {
  cluster.run_for(3s);
  auto& disk = cluster.disk(n3);
  disk.set_cached(false);
  std::vector<disk_operation> seen;
  disk.set_fault_hook([&](disk_operation what, const std::string& path) {
    if (path.ends_with("t-0/00000000000000000000.log")) seen.push_back(what);
    return std::optional<errc>();
  });
  EXPECT_EQ(write(n1, "second").error_code, error_code::none);
  disk.set_fault_hook(nullptr);
  ASSERT_GE(seen.size(), 2U);
  EXPECT_EQ(std::vector(seen.end() - 2, seen.end()), (std::vector{disk_operation::read, disk_operation::write}));
  EXPECT_EQ(content_at(n3), content_at(n1));
}

INSTANTIATE_TEST_SUITE_P(seeds, follower_disk_throttle, ::testing::Values(1U, 2U));

}  // namespace
}  // namespace jackdaw::testing
