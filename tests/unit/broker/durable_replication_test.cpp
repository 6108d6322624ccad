// Replication while the syncs of one broker hang.
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class durable_replication : public replication_test {
 protected:
  void begin() {
    ASSERT_NO_FATAL_FAILURE(start_all());
    ASSERT_NO_FATAL_FAILURE(make_topic(1));
    ASSERT_TRUE(cluster.run_until([this] { return leads(n1); }));
    for (int i = 0; i < 3; ++i) ASSERT_EQ(write(n1, "first").error_code, error_code::none);
  }
  bool is_acknowledged(std::int32_t partition) {
    const auto sent = send(n1, "v", -1, {}, partition);
    return cluster.run_until([&] { return sent->arrived; }) && row_of(sent).error_code == error_code::none;
  }
};

TEST_P(durable_replication, a_follower_keeps_fetching_but_acknowledges_only_what_it_has_synced) {
  ASSERT_NO_FATAL_FAILURE(begin());
  cluster.hang_data_syncs(n2);
  const auto first = send(n1, "a");
  cluster.run_for(milliseconds(50));
  const auto second = send(n1, "b");
  cluster.run_for(milliseconds(50));
  EXPECT_EQ(end_at(n2), offset{5});
  EXPECT_FALSE(first->arrived);
  cluster.hang_data_syncs(n2, 0);
  ASSERT_TRUE(cluster.run_until([&] { return second->arrived; }, milliseconds(50)));
  EXPECT_EQ(row_of(first).error_code, error_code::none);
}

TEST_P(durable_replication, followers_that_stop_before_the_leaders_sync_ends_leave_the_isr) {
  ASSERT_NO_FATAL_FAILURE(begin());
  decide([](auto& s) { s.replicas = s.isr = broker_list{n1, n2}; });
  for (const auto id : {n1, n2}) cluster.hang_data_syncs(id);
  cluster.run_for(seconds(5));
  const auto sent = send(n1, "a");
  cluster.run_for(milliseconds(50));
  cluster.hang_data_syncs(n1, 0);
  ASSERT_TRUE(cluster.run_until([&] { return sent->arrived; }, seconds(10)));
  EXPECT_TRUE(has_isr(n1, {n1}));
}

TEST_P(durable_replication, a_leader_whose_syncs_hang_hands_over_with_all_its_records_and_returns) {
  ASSERT_NO_FATAL_FAILURE(begin());
  ASSERT_EQ(write(n1, "announces acks=1", 1).error_code, error_code::none);
  cluster.run_for(milliseconds(100));
  cluster.hang_data_syncs(n1);
  ASSERT_EQ(write(n1, "a", 1).error_code, error_code::none);
  ASSERT_TRUE(cluster.run_until([this] { return leads(n2) && high_watermark_at(n2) == offset{5}; }, seconds(5)));
  cluster.hang_data_syncs(n1, 0);
  EXPECT_TRUE(cluster.run_until([this] { return has_isr(n2, {n1, n2, n3}); }));
}

TEST_P(durable_replication, a_leader_hands_over_the_partitions_of_one_hung_disk) {
  cluster.set(n1, {"log.dirs=/data,/second"});
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_NO_FATAL_FAILURE(make_topic(2));
  ASSERT_TRUE(cluster.run_until([this] { return leads(n1, 0) && leads(n1, 1); }));
  for (int i = 0; i < 6; ++i) ASSERT_TRUE(is_acknowledged(i % 2));
  ASSERT_NE(at(n1, 0)->directory(), at(n1, 1)->directory());
  cluster.run_for(milliseconds(100));
  cluster.hang_data_syncs(n1, 1);
  send(n1, "a");
  cluster.run_for(milliseconds(50));
  for (int i = 0; i < 30; ++i) {
    ASSERT_TRUE(is_acknowledged(1));
    cluster.run_for(milliseconds(100));
  }
  EXPECT_TRUE(leads(n1, 1));
  ASSERT_TRUE(leads(n2, 0));
  EXPECT_EQ(high_watermark_at(n2), offset{4});
  cluster.hang_data_syncs(n1, 0);
}

TEST_P(durable_replication, a_leader_with_one_hung_disk_still_removes_a_slow_follower) {
  cluster.set(n1, {"log.dirs=/data,/second"});
  ASSERT_NO_FATAL_FAILURE(begin());
  cluster.hang_data_syncs(n2);
  const auto sent = send(n1, "a");
  cluster.run_for(milliseconds(50));
  cluster.hang_data_syncs(n1, 1);
  EXPECT_TRUE(cluster.run_until([&] { return sent->arrived; }, seconds(2)));
  EXPECT_TRUE(has_isr(n1, {n1, n3}));
  for (const auto id : {n1, n2}) cluster.hang_data_syncs(id, 0);
}

TEST_P(durable_replication, a_stall_of_a_shared_volume_removes_no_follower) {
  ASSERT_NO_FATAL_FAILURE(begin());
  cluster.hang_data_syncs(n2);
  const auto sent = send(n1, "a");
  cluster.run_for(milliseconds(100));
  for (const auto id : {n1, n3}) cluster.hang_data_syncs(id);
  cluster.run_for(seconds(2));
  EXPECT_TRUE(has_isr(n1, {n1, n2, n3}));
  for (const auto id : {n1, n2, n3}) cluster.hang_data_syncs(id, 0);
  EXPECT_TRUE(cluster.run_until([&] { return sent->arrived; }));
}

INSTANTIATE_TEST_SUITE_P(seeds, durable_replication, ::testing::Range<std::uint64_t>(0, replication_seeds()));

}  // namespace
}  // namespace jackdaw::testing
