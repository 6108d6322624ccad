// A limit is the same whether one shard or many use it.
#include "context/node_pools.hpp"
#include "entry/shard_state.hpp"
#include "log_moves_fixture.hpp"

namespace jackdaw::testing {
namespace {

class node_limits : public log_moves {
 protected:
  using responses = std::vector<std::shared_ptr<test_broker::answer>>;
  static constexpr std::uint32_t shards = 17;
  static constexpr int data_shards = 16;  // partitions this far apart have the same owner

  static void hold_all_workers(test_broker& b) {
    for (std::uint32_t i = 1; i < shards; ++i) b.hold_workers(i);
  }
  static std::size_t jobs(const test_broker& b) {
    std::size_t count = 0;
    for (std::uint32_t i = 1; i < shards; ++i) count += b.waiting_jobs(i);
    return count;
  }
  responses write(test_broker& b, int count, int stride = 1, std::size_t bytes = 1) {
    responses all;
    for (int p = 0; p < count * stride; p += stride)
      all.push_back(send_produce(b, b.connect(0), "t", p, batch(b, {std::string(bytes, 'x')}, {}), 1));
    return all;
  }
  static void expect_written(test_broker& b, const responses& all) {
    for (const auto& one : all) {
      const auto response = b.decode<protocol::produce_response>(one, produce_version);
      EXPECT_EQ(response.responses.at(0).partition_responses.at(0).error_code, error_code::none);
    }
  }
  static void move_all(test_broker& b, int count) {
    std::vector<std::string> targets(static_cast<std::size_t>(count));
    int p = 0;
    for (auto& target : targets) target = other(where(b, "t", p++).now.directory);
    p = 0;
    for (const auto& target : targets) ASSERT_EQ(move(b, target, "t", p++), error_code::none);
  }
  static int moving(test_broker& b, int count) {
    int found = 0;
    for (int p = 0; p < count; ++p) found += where(b, "t", p).future.directory.empty() ? 0 : 1;
    return found;
  }
};

TEST_F(node_limits, a_disk_runs_eight_syncs) {
  test_broker b(shards);
  ASSERT_EQ(create_topic(b, "t", 12 * data_shards, {{"flush.messages", "1"}}), error_code::none);
  for (const int stride : {1, data_shards}) {
    hold_all_workers(b);
    const auto all = write(b, 12, stride);
    EXPECT_EQ(jobs(b), 8U) << stride;
    b.release_workers();
    expect_written(b, all);
  }
}

TEST_F(node_limits, shutdown_completes_queued_syncs) {
  test_broker b(shards, {"jackdaw.disk.threads=2"});
  ASSERT_EQ(create_topic(b, "t", 32, {{"flush.messages", "1"}}), error_code::none);
  hold_all_workers(b);
  write(b, 32);
  b.stop();
  b.disk->crash(crash_kind::worst);
  b.start();
  for (int p = 0; p < 32; ++p) EXPECT_EQ(read_all(b, "t", p).size(), 1U) << p;
}

TEST_F(node_limits, a_stalled_shard_loses_its_sync_slot) {
  test_broker b(shards, {"jackdaw.disk.threads=2"});
  ASSERT_EQ(create_topic(b, "t", 3, {{"flush.messages", "1"}}), error_code::none);
  const auto stalled = b.state(0).owner_of(topic_id_of(b, "t"), partition_id{1}).value();
  hold_all_workers(b);
  const auto all = write(b, 3);
  b.stall(stalled);
  b.release_workers();
  for (int i = 0; i < 4; ++i) b.advance(1'000);
  EXPECT_TRUE(all[2]->arrived);
  b.resume(stalled);
  expect_written(b, all);
}

TEST_F(node_limits, recovery_threads_limit_log_openings_and_are_dynamic) {
  for (const int stride : {1, data_shards}) {
    test_broker b(shards);
    ASSERT_EQ(create_topic(b, "t", 12 * stride), error_code::none);
    write(b, 12, stride);
    b.stop();
    b.start();
    hold_all_workers(b);
    const auto all = write(b, 12, stride);
    EXPECT_EQ(jobs(b), 8U) << stride;
    constexpr std::int8_t broker_resource = 4;
    ASSERT_EQ(alter(b, broker_resource, "", "num.recovery.threads.per.data.dir", "10"), error_code::none);
    EXPECT_EQ(jobs(b), 10U) << stride;
    b.release_workers();
    expect_written(b, all);
  }
}

TEST_F(node_limits, an_explicit_recovery_thread_count_is_exact) {
  test_broker b(shards, {"num.recovery.threads.per.data.dir=2"});
  ASSERT_EQ(create_topic(b, "t", 8), error_code::none);
  write(b, 8);
  b.stop();
  b.start();
  hold_all_workers(b);
  write(b, 8);
  EXPECT_EQ(jobs(b), 2U);
  b.release_workers();
}

TEST_F(node_limits, one_move_or_many_get_the_configured_rate) {
  for (const int count : {1, 30}) {
    test_broker b(shards, settings({"replica.alter.log.dirs.io.max.bytes.per.second=1000000",
                                    "num.replica.alter.log.dirs.threads=2"}));
    ASSERT_EQ(create_topic(b, "t", count), error_code::none);
    for (int i = 0; i < 60 / count; ++i) write(b, count, 1, 100'000);
    move_all(b, count);
    EXPECT_LE(b.server().pools->moves.used(), 2U);
    for (int i = 0; i < 35; ++i) b.advance(100);
    EXPECT_GT(moving(b, count), 0) << count;
    for (int i = 0; i < 35; ++i) b.advance(100);
    EXPECT_EQ(moving(b, count), 0) << count;
  }
}

TEST_F(node_limits, one_shard_may_use_all_descriptors_until_others_need_them) {
  test_broker b(shards);
  b.stop();
  b.open_files_max = 40;
  b.start();
  b.idle_shards_sleep = true;
  ASSERT_EQ(create_topic(b, "t", 10 * data_shards), error_code::none);
  const auto& logs = b.server().pools->logs_with_files;
  write(b, 10, data_shards);
  EXPECT_EQ(logs.used(), 10U);
  produce(b, "t", 1, {"x"});
  EXPECT_LE(logs.used(), 6U) << "the idle shard closes files too";
  for (int p = 0; p < 100; ++p) {
    EXPECT_EQ(produce(b, "t", p, {"x"}).error_code, error_code::none);
    EXPECT_LE(b.disk->open_files(), 40U) << p;
  }
  ASSERT_EQ(delete_topic(b, "t"), error_code::none);
  EXPECT_EQ(logs.used(), 0U);
}

}  // namespace
}  // namespace jackdaw::testing
