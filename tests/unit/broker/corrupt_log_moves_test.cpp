// A broker keeps one pending AssignReplicasToDirs report per partition. A move between log directories must not replace
// the report of a corrupt replica, or the controller never learns about the corruption.
#include "damaged_replicas.hpp"
#include "jackdaw/metadata/replica_directories.hpp"
#include "log_moves_fixture.hpp"

namespace jackdaw::testing {
namespace {

// Broker 3 is an in-sync follower with two log directories.
class corrupt_log_moves : public damaged_replicas {
 protected:
  void SetUp() override {
    cluster.set(n3, {"log.dirs=/data,/second"});
    ASSERT_NO_FATAL_FAILURE(begin());
    ASSERT_EQ(write(n1, "a").error_code, error_code::none);
    ASSERT_TRUE(cluster.run_until([this] {
      return is_whole() && all_have(offset{1}) && metadata::is_a_directory(state_at(n3)->directories.of(n3));
    }));
    source_ = at(n3)->directory();
    destination_ = 1 - source_;
  }

  broker::partition_store& store() { return cluster.state(n3, shard_of(0)).partitions; }
  void move_to(std::size_t directory) { EXPECT_EQ(store().move(*at(n3), directory), error_code::none); }
  void report_corruption() { EXPECT_TRUE(store().report_lost_records(*at(n3))); }
  void end_batch() { cluster.shard(n3, shard_of(0)).end_of_batch({cluster.now(), cluster.wall_clock(n3)}); }

  void expect_report_and_repair_in(std::size_t directory) {
    ASSERT_TRUE(cluster.run_until([this] { return state_at(n3)->lost_replicas.contains(n3); }))
        << "the controller did not record the corrupt replica";
    ASSERT_TRUE(cluster.run_until([&] {
      const auto* p = at(n3);
      return p != nullptr && !p->health().missing().has(replica::missing_range::cause::refetch) &&
             p->directory() == directory && is_whole() && all_have(offset{1});
    }));
    EXPECT_EQ(content_at(n3), std::vector<std::string>{"0/0:a"});
    expect_equal();
  }

  std::size_t source_ = 0;
  std::size_t destination_ = 0;
};

TEST_P(corrupt_log_moves, starting_a_move_keeps_the_corruption_report) {
  report_corruption();
  move_to(destination_);
  end_batch();
  expect_report_and_repair_in(destination_);
}

TEST_P(corrupt_log_moves, cancelling_a_move_keeps_the_corruption_report) {
  move_to(destination_);
  ASSERT_TRUE(cluster.run_until([this] { return at(n3)->health().is_move_announced(); }));
  report_corruption();
  move_to(source_);
  end_batch();
  expect_report_and_repair_in(source_);
}

TEST_P(corrupt_log_moves, completing_a_move_keeps_the_corruption_report) {
  move_to(destination_);
  end_batch();
  // Appends are held while a worker copies the last records. The move completes when that worker returns.
  ASSERT_TRUE(cluster.run_until(
      [this] { return at(n3)->health().is_move_announced() && !at(n3)->may_start(broker::operation::append); }));
  report_corruption();
  expect_report_and_repair_in(destination_);
}

INSTANTIATE_TEST_SUITE_P(seeds, corrupt_log_moves, ::testing::Range(std::uint64_t{1}, replication_seeds() + 1));

TEST_F(log_moves, a_missing_segment_before_an_empty_one_is_not_skipped) {
  test_broker b(1, settings());
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  for (int base = 0; base < 2; ++base) {
    fill(b, 1, base);
    auto* p = b.state(0).partitions.find_open({topic_id_of(b, "t"), partition_id{0}});
    ASSERT_TRUE(p->maintain([&](log::partition_log& log) { return log.roll(b.now().wall); }));
  }
  const auto source = where(b, "t").now.directory;
  b.stop();
  for (const auto& name : names(b, source + "/t-0", "00000000000000000001."))
    ASSERT_TRUE(b.disk->remove(source + "/t-0/" + name));
  b.start();
  const auto fetch = [&](std::int64_t from) {
    return b.call<protocol::fetch_response>(fetch_version, fetch_request("t", 0, from));
  };
  EXPECT_EQ(values_of(fetch(0)).size(), 1U);
  ASSERT_EQ(move(b, other(source), "t"), error_code::none);
  for (int i = 0; i < 5; ++i) b.advance(1000);
  EXPECT_EQ(where(b, "t").now.directory, source);
  EXPECT_EQ(fetch(1).responses.at(0).partitions.at(0).error_code, error_code::corrupt_message);
}

}  // namespace
}  // namespace jackdaw::testing
