// With default settings, an acknowledged record is on disk.
#include <gmock/gmock.h>

#include "broker_fixture.hpp"
#include "context/round_delay.hpp"
#include "jackdaw/log/journal_format.hpp"

namespace jackdaw::testing {
namespace {

using ::testing::ElementsAre;

class durability : public broker_test {
 protected:
  // Each partition has been flushed once, so that it can use the journal.
  void begin(test_broker& b, int partitions = 1) {
    ASSERT_EQ(create_topic(b, "t", partitions), error_code::none);
    for (int p = 0; p < partitions; ++p) write(b, p, "first");
  }
  void write(test_broker& b, int partition, const std::string& value) {
    const auto sent = send_produce(b, b.connection(), "t", partition, batch(b, {value}, {}), -1);
    ASSERT_TRUE(sent->arrived);
  }
  std::vector<std::string> stored(test_broker& b, int partition) {
    auto values = read_all(b, "t", partition);
    for (auto& value : values) value.erase(0, value.find(':') + 1);
    return values;
  }
  static void lose_power(test_broker& b) {
    b.crash(crash_kind::worst);
    b.start();
  }
  static std::size_t journal_files(test_broker& b) {
    const auto entries = b.disk->list("/data");
    return static_cast<std::size_t>(std::ranges::count_if(
        *entries, [](const log::directory_entry& e) { return log::salt_of_journal_file(e.name).has_value(); }));
  }
};

TEST_F(durability, acknowledged_records_survive_a_power_failure) {
  for (const auto* size : {"1073741824", "0"}) {
    test_broker b(2, {std::string("jackdaw.log.journal.max.bytes=") + size});
    ASSERT_NO_FATAL_FAILURE(begin(b));
    write(b, 0, "a");
    write(b, 0, std::string(200'000, 'x'));
    write(b, 0, "b");
    lose_power(b);
    EXPECT_THAT(stored(b, 0), ElementsAre("first", "a", std::string(200'000, 'x'), "b"));
  }
}

TEST_F(durability, acks_1_responds_before_the_sync_and_consumers_wait_for_it) {
  test_broker b(1);
  ASSERT_NO_FATAL_FAILURE(begin(b));
  b.hold_workers(0);
  const auto one = send_produce(b, b.connect(0), "t", 0, batch(b, {"a"}, {}), 1);
  const auto all = send_produce(b, b.connect(0), "t", 0, batch(b, {"b"}, {}), -1);
  EXPECT_TRUE(one->arrived);
  EXPECT_FALSE(all->arrived);
  EXPECT_THAT(stored(b, 0), ElementsAre("first"));
  b.release_workers();
  EXPECT_TRUE(all->arrived);
  EXPECT_THAT(stored(b, 0), ElementsAre("first", "a", "b"));
}

TEST_F(durability, one_sync_covers_all_partitions) {
  test_broker b(1);
  ASSERT_NO_FATAL_FAILURE(begin(b, 50));
  b.hold_workers(0);
  const auto syncs = b.disk->operations(disk_operation::sync);
  for (int p = 0; p < 50; ++p) send_produce(b, b.connection(), "t", p, batch(b, {"a"}, {}), -1);
  b.release_workers();
  EXPECT_EQ(b.disk->operations(disk_operation::sync), syncs + 1);
  lose_power(b);
  for (int p = 0; p < 50; ++p) EXPECT_THAT(stored(b, p), ElementsAre("first", "a"));
}

TEST_F(durability, write_caching_syncs_nothing_until_it_is_turned_off) {
  test_broker b(1);
  ASSERT_EQ(create_topic(b, "t", 1, {{"jackdaw.write.caching", "true"}}), error_code::none);
  const auto syncs = b.disk->operations(disk_operation::sync);
  write(b, 0, "a");
  EXPECT_EQ(b.disk->operations(disk_operation::sync), syncs);
  EXPECT_EQ(journal_files(b), 0U);
  ASSERT_EQ(alter(b, 2, "t", "jackdaw.write.caching", "false"), error_code::none);
  write(b, 0, "b");
  lose_power(b);
  EXPECT_THAT(stored(b, 0), ElementsAre("a", "b"));
}

TEST_F(durability, a_checkpoint_frees_the_entries_of_an_idle_partition) {
  test_broker b(3, {"jackdaw.log.journal.max.bytes=262144"});
  ASSERT_NO_FATAL_FAILURE(begin(b, 4));
  for (int p = 1; p < 4; ++p) write(b, p, "idle");
  const auto syncs = b.disk->operations(disk_operation::sync_directory);
  for (int i = 0; i < 500; ++i) {
    write(b, 0, "busy");
    b.advance(5);
  }
  EXPECT_LE(journal_files(b), 8U);
  EXPECT_LT(b.disk->operations(disk_operation::sync_directory), syncs + 50);
  lose_power(b);
  EXPECT_EQ(stored(b, 0).size(), 501U);
  for (int p = 1; p < 4; ++p) EXPECT_THAT(stored(b, p), ElementsAre("first", "idle"));
}

TEST_F(durability, a_recreated_topic_gets_no_old_records) {
  test_broker b(1);
  ASSERT_NO_FATAL_FAILURE(begin(b));
  write(b, 0, "old");
  ASSERT_EQ(delete_topic(b, "t"), error_code::none);
  ASSERT_NO_FATAL_FAILURE(begin(b));
  lose_power(b);
  EXPECT_THAT(stored(b, 0), ElementsAre("first"));
}

TEST_F(durability, a_clean_shutdown_leaves_no_journal) {
  test_broker b(1);
  ASSERT_NO_FATAL_FAILURE(begin(b));
  write(b, 0, "a");
  lose_power(b);
  write(b, 0, "b");
  b.stop();
  EXPECT_EQ(journal_files(b), 0U);
  b.start();
  write(b, 0, "c");
  write(b, 0, "d");
  lose_power(b);
  EXPECT_THAT(stored(b, 0), ElementsAre("first", "a", "b", "c", "d"));
}

// Returns how many of 1,000 writes are delayed, if the requests of each arrive within that time.
int delayed_writes(duration spread) {
  broker::round_delay delay;
  time_point now{std::chrono::seconds(1)};
  int delayed = 0;
  for (int i = 0; i < 1000; ++i) {
    const auto due = delay.next_start(now);
    delayed += due ? 1 : 0;
    const auto began = due.value_or(now);
    delay.start(began, due.has_value(), spread);
    now = began + std::chrono::microseconds(200);
  }
  return delayed;
}

TEST(round_delay, gathers_independent_requests_but_spares_a_producer_that_waits) {
  EXPECT_GT(delayed_writes(std::chrono::microseconds(1500)), 990);
  EXPECT_LT(delayed_writes(std::chrono::microseconds(100)), 15);
}

}  // namespace
}  // namespace jackdaw::testing
