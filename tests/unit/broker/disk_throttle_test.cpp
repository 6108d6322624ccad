// What producers and followers do while a disk is behind, or has to read a page back.
#include "broker_fixture.hpp"
#include "context/node_pools.hpp"
#include "jackdaw/protocol/messages/heartbeat.hpp"
#include "log_moves_fixture.hpp"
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

TEST_F(disk_throttle, a_connection_with_group_heartbeats_is_muted_only_briefly) {
  test_broker b(1);
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  replace_device(b.state(0)).delays[writeback::writer::producer] = 3s;
  protocol::heartbeat_request heartbeat;
  heartbeat.group_id = "g";
  b.call<protocol::heartbeat_response>(4, heartbeat);
  EXPECT_EQ(send_produce(b, b.connection(), "t", 0, batch(b, {"x"}, {}))->muted_ms, 300);
}

TEST_F(disk_throttle, appends_wait_in_order_for_an_evicted_last_page_but_not_for_long) {
  for (const bool is_read : {true, false}) {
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
    b.disk->set_cached(is_read);
    for (int ms = 0; ms < (is_read ? 2 : 520); ++ms) b.advance(1);
    EXPECT_TRUE(second->arrived && third->arrived);
    b.release_workers();
    EXPECT_EQ(read_all(b, "t", 0), (std::vector<std::string>{"0:first", "1:second", "2:third"}));
  }
}

TEST_F(log_moves, a_moved_log_writes_through_its_new_path) {
  test_broker b(1, settings());
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  fill(b, 1);
  const auto to = other(where(b, "t").now.directory);
  ASSERT_EQ(move(b, to, "t", 0, 2), error_code::none);
  std::set<std::string> written;
  b.disk->set_fault_hook([&](disk_operation what, const std::string& path) {
    if (what == disk_operation::write && path.ends_with(".log")) written.insert(log::parent_directory(path));
    return std::optional<errc>();
  });
  fill(b, 1, 100);
  b.disk->set_fault_hook(nullptr);
  EXPECT_EQ(written, std::set{to + "/t-0"}) << "a writeback error is recorded there";
}

class follower_disk_throttle : public replication_test {
 protected:
  follower_disk_throttle()
      : replication_test({"replica.fetch.max.bytes=100", "jackdaw.slow.follower.timeout.ms=3000"}) {}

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
  bool is_prefetched = false;
  disk.set_prefetch_watch([&](const std::string&, std::uint64_t, std::uint64_t) { is_prefetched = true; });
  const auto sent = send(n1, "second");
  ASSERT_TRUE(cluster.run_until([&] { return is_prefetched; }));
  disk.set_prefetch_watch(nullptr);
  EXPECT_EQ(end_at(n3), offset{1});
  disk.set_cached(true);
  ASSERT_TRUE(cluster.run_until([&] { return sent->arrived; }));
  EXPECT_EQ(content_at(n3), content_at(n1));
}

INSTANTIATE_TEST_SUITE_P(seeds, follower_disk_throttle, ::testing::Values(1U, 2U));

}  // namespace
}  // namespace jackdaw::testing
