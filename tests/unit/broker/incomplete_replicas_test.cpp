// A replica that lacks segments, and has no disk space to restore them, does not lead while another one can.
#include "damaged_replicas.hpp"
#include "jackdaw/protocol/messages/elect_leaders.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::seconds;

// Broker 1 is the preferred replica, and has lost its first segment.
class incomplete_replicas : public damaged_replicas {
 protected:
  void lose_segment() {
    ASSERT_NO_FATAL_FAILURE(begin());
    write(n1, "a");
    ASSERT_TRUE(log_at(n1).roll(cluster.wall_clock(n1)));
    write(n1, "b");
    stop(n1);
    ASSERT_TRUE(cluster.disk(n1).remove("/data/t-0/00000000000000000000.log"));
    cluster.disk(n1).set_fault_hook([](disk_operation, const std::string& path) {
      return path.ends_with(".log.cleaned") ? std::optional(errc::no_space) : std::nullopt;
    });
    start(n1);
  }
  void stop(broker_id id) {
    cluster.shut_down(id);
    client.forget(id);
  }
  void start(broker_id id) {
    cluster.start(id);
    cluster.run_for(seconds(10));
  }
  error_code elect_preferred() {
    protocol::elect_leaders_request request;
    request.topic_partitions.emplace().push_back({"t", {partition_id{0}}, {}});
    const auto response = client.send<protocol::elect_leaders_response>(n2, 0, 2, request);
    EXPECT_TRUE(cluster.run_until([&] { return response->arrived; }));
    return response->body.replica_election_results.at(0).partition_result.at(0).error_code;
  }
};

TEST_P(incomplete_replicas, stay_in_sync_but_are_not_elected_until_they_are_repaired) {
  ASSERT_NO_FATAL_FAILURE(lose_segment());
  EXPECT_EQ(elect_preferred(), error_code::preferred_leader_not_available);
  stop(n1);
  cluster.start(n1);
  EXPECT_FALSE(cluster.run_until([this] { return leads(n1); }, std::chrono::minutes(6)));
  EXPECT_TRUE(is_whole());
  cluster.disk(n1).set_fault_hook({});
  EXPECT_TRUE(cluster.run_until([this] { return leads(n1); }, std::chrono::minutes(10)));
  expect_equal();
}

TEST_P(incomplete_replicas, are_the_last_choice_in_a_failover) {
  ASSERT_NO_FATAL_FAILURE(lose_segment());
  stop(n2);
  ASSERT_TRUE(cluster.run_until([this] { return leads(n1) || leads(n3); }, seconds(1)));
  EXPECT_TRUE(leads(n3));
  stop(n3);
  EXPECT_TRUE(cluster.run_until([this] { return leads(n1); }, seconds(1)));
  start(n3);
  EXPECT_TRUE(cluster.run_until([this] { return leads(n3); }, seconds(30)));
}

INSTANTIATE_TEST_SUITE_P(seeds, incomplete_replicas, ::testing::Range<std::uint64_t>(1, 1 + replication_seeds()));

}  // namespace
}  // namespace jackdaw::testing
