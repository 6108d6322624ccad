// The first write to a replicated partition, with failures.
#include <gmock/gmock.h>

#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::EndsWith;

class first_writes : public replication_test {
 protected:
  void SetUp() override {
    start_all();
    submit([this](const metadata::image&, random_source&) {
      metadata::partition_state state;
      state.replicas = state.isr = broker_list{n1, n2, n3};
      state.leader = n1;
      state.is_unallocated = true;
      return std::vector<metadata::record>{metadata::topic_created{"t", topic},
                                           metadata::partition_created{topic, partition_id{0}, state}};
    });
    cluster.run_for(std::chrono::seconds(1));
  }
  // Shard 0 always has the node's newest image.
  const metadata::partition_state& partition_at(broker_id id) {
    return *cluster.state(id).image->find_partition(topic, partition_id{0});
  }
  void expect_replicated(const std::string& value) {
    ASSERT_TRUE(cluster.run_until([&] { return all_have(offset{1}) && partition_at(n2).isr.size() == 3; }));
    for (const auto id : cluster.ids()) EXPECT_THAT(content_at(id), ElementsAre(EndsWith(value)));
  }
};

TEST_P(first_writes, a_follower_that_was_down_catches_up) {
  kill(n3);
  ASSERT_TRUE(cluster.run_until([&] { return partition_at(n1).isr.size() == 2; }));
  EXPECT_EQ(at(n2), nullptr);
  EXPECT_EQ(write(n1, "a").error_code, error_code::none);
  cluster.start(n3);
  expect_replicated("a");
}

TEST_P(first_writes, the_leader_loses_power_before_it_creates_the_directory) {
  send(n1, "lost");
  ASSERT_TRUE(cluster.run_until([&] { return !partition_at(n1).is_unallocated; }));
  ASSERT_EQ(at(n1), nullptr);
  kill(n1, crash_kind::power);
  ASSERT_TRUE(cluster.run_until([&] { return leads(n2); }));
  EXPECT_EQ(write(n2, "a").error_code, error_code::none);
  cluster.start(n1);
  expect_replicated("a");
}

TEST_P(first_writes, a_later_batch_cannot_overtake_one_that_timed_out) {
  const auto sequence = [](std::int32_t n) { return written_by{producer_id{7}, producer_epoch{0}, n}; };
  kill(n2);
  kill(n3);
  EXPECT_EQ(write(n1, "a", -1, sequence(0)).error_code, error_code::request_timed_out);
  const auto retried_at = cluster.now();
  EXPECT_EQ(write(n1, "a", -1, sequence(0)).error_code, error_code::request_timed_out);
  EXPECT_EQ(cluster.now(), retried_at) << "only the first attempt of an outage waits";
  EXPECT_FALSE(cluster.disk(n1).exists("/data/t-0"));
  cluster.start(n2);
  cluster.start(n3);
  cluster.run_for(std::chrono::seconds(10));
  EXPECT_EQ(write(n1, "b", -1, sequence(1)).error_code, error_code::not_enough_replicas);
  EXPECT_EQ(write(n1, "a", -1, sequence(0)).error_code, error_code::none);
  EXPECT_EQ(write(n1, "b", -1, sequence(1)).base_offset, offset{1});
}

TEST_P(first_writes, a_timeout_is_forgotten_once_another_leader_has_written) {
  kill(n2);
  kill(n3);
  EXPECT_EQ(write(n1, "a", -1, {producer_id{7}, producer_epoch{0}, 0}).error_code, error_code::request_timed_out);
  cluster.start(n2);
  cluster.start(n3);
  cluster.run_for(std::chrono::seconds(10));
  elect(n2);
  cluster.run_for(std::chrono::seconds(1));
  EXPECT_EQ(write(n2, "a").error_code, error_code::none);  // like a retry whose producer state has expired
  elect(n1);
  ASSERT_TRUE(cluster.run_until([&] { return leads(n1); }));
  // Only the retry shows that sequence 0 is no longer pending.
  EXPECT_EQ(write(n1, "b", -1, {producer_id{7}, producer_epoch{0}, 1}).error_code, error_code::not_enough_replicas);
  EXPECT_EQ(write(n1, "b", -1, {producer_id{7}, producer_epoch{0}, 1}).error_code, error_code::none);
}

INSTANTIATE_TEST_SUITE_P(seeds, first_writes, ::testing::Range(std::uint64_t{1}, replication_seeds() + 1));

}  // namespace
}  // namespace jackdaw::testing
