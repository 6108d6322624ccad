// Network partitions shorter than the broker session timeout must not lose acks=0 or acks=1 records.
#include "liveness/failover_exclusions.hpp"
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

TEST(failover_exclusions, topic_stays_excluded_until_every_shard_has_removed_it) {
  broker::failover_exclusions exclusions(true);
  const uuid a{1, 1}, b{1, 2};
  const auto version = exclusions.add(a);
  EXPECT_GT(exclusions.add(b), version);
  EXPECT_EQ(exclusions.add(a), version);
  exclusions.remove(a);
  EXPECT_EQ(exclusions.policy().excluded_topics, (std::vector{a, b}));
  exclusions.remove(a);
  EXPECT_EQ(exclusions.policy().excluded_topics, std::vector{b});
  EXPECT_EQ(exclusions.add(a), version + 3);
}

TEST(failover_exclusions, too_many_topics_disable_fast_failover) {
  broker::failover_exclusions exclusions(true);
  for (std::uint64_t i = 0; i < exclusions.listed_topics_max; ++i) exclusions.add({1, i});
  const auto version = exclusions.add({2, 1});
  EXPECT_EQ(exclusions.add({2, 2}), version);
  EXPECT_FALSE(exclusions.policy().enabled);
  exclusions.remove({1, 0});
  exclusions.remove({1, 1});
  EXPECT_TRUE(exclusions.policy().enabled);
  EXPECT_EQ(exclusions.policy().excluded_topics.back(), (uuid{2, 2}));
}

class short_partition : public replication_test {
 protected:
  void start(bool controller_leads, const std::string& mode = "safe") {
    for (const auto id : cluster.ids())
      cluster.set(id, {"jackdaw.fast.failover=" + mode, "auto.leader.rebalance.enable=false"});
    ASSERT_NO_FATAL_FAILURE(start_all());
    make_topic(1);
    ASSERT_TRUE(cluster.run_until([this] { return controller().has_value() && all_have(offset{0}); }));
    leader = controller_leads ? *controller() : *controller() == n1 ? n2 : n1;
    other = leader == n3 ? n1 : n3;
    elect(leader);
    cluster.run_for(seconds(1));
  }
  bool is_replaced_within(duration time) {
    return cluster.run_until([this] { return state_at(other)->leader != leader; }, time);
  }
  void expect_everywhere(const std::vector<std::string>& written) {
    ASSERT_TRUE(cluster.run_until([&] { return all_have(offset{std::ssize(written)}); }));
    for (const auto id : cluster.ids()) {
      auto found = content_at(id);
      for (auto& record : found) record.erase(0, record.find(':') + 1);
      EXPECT_EQ(found, written);
    }
  }
  void write_through_repeated_cuts() {
    std::vector<std::string> written;
    const auto write_for = [&](duration time) {
      for (const auto end = cluster.now() + time; cluster.now() < end; cluster.run_for(milliseconds(100))) {
        written.push_back(std::to_string(written.size()));
        const auto response = send(leader, written.back(), 1);
        ASSERT_TRUE(cluster.run_until([&] { return response->arrived; }, seconds(2)));
        EXPECT_EQ(row_of(response).error_code, error_code::none);
      }
    };
    for (const int ms : {1500, 700, 8950}) {
      write_for(seconds(2));
      cluster.cut_off(leader);
      write_for(milliseconds(ms));
      cluster.cut_off(leader, false);
    }
    expect_everywhere(written);
  }

  broker_id leader;
  broker_id other;
};

TEST_P(short_partition, loses_no_acks_1_records) {
  ASSERT_NO_FATAL_FAILURE(start(false));
  write_through_repeated_cuts();
}

TEST_P(short_partition, loses_no_acks_1_records_of_the_active_controller) {
  ASSERT_NO_FATAL_FAILURE(start(true));
  write_through_repeated_cuts();
}

TEST_P(short_partition, first_acks_1_write_is_not_acknowledged_by_a_replaced_leader) {
  ASSERT_NO_FATAL_FAILURE(start(GetParam() % 2 == 0));
  cluster.cut_off(leader);
  const auto response = send(leader, "a", 1);
  ASSERT_TRUE(is_replaced_within(seconds(2)));
  cluster.run_for(seconds(5));
  EXPECT_FALSE(response->arrived);
  cluster.cut_off(leader, false);
  ASSERT_TRUE(cluster.run_until([&] { return response->arrived; }));
  if (row_of(response).error_code != error_code::none) write(state_at(other)->leader, "a", 1);
  expect_everywhere({"a"});
}

TEST_P(short_partition, loses_no_records_of_a_running_acks_0_producer) {
  ASSERT_NO_FATAL_FAILURE(start(GetParam() % 2 == 0));
  send(leader, "a", 0);
  expect_everywhere({"a"});
  cluster.cut_off(leader);
  send(leader, "b", 0);
  EXPECT_FALSE(is_replaced_within(seconds(3)));
  cluster.cut_off(leader, false);
  cluster.run_for(seconds(3));
  send(leader, "c", 0);
  expect_everywhere({"a", "b", "c"});
}

TEST_P(short_partition, leader_is_replaced_when_its_session_expires) {
  ASSERT_NO_FATAL_FAILURE(start(false));
  write(leader, "a", 1);
  cluster.cut_off(leader);
  EXPECT_FALSE(is_replaced_within(milliseconds(10500)));
  EXPECT_TRUE(is_replaced_within(seconds(1)));
}

TEST_P(short_partition, leader_has_time_to_reconnect_after_its_host_responds_again) {
  ASSERT_NO_FATAL_FAILURE(start(false));
  write(leader, "a", 1);
  cluster.cut_off(leader);
  write(leader, "b", 1);
  cluster.run_for(seconds(6));
  cluster.pause(leader);
  cluster.cut_off(leader, false);
  EXPECT_FALSE(is_replaced_within(seconds(4)));
  cluster.go_on(leader);
  expect_everywhere({"a", "b"});
}

TEST_P(short_partition, crashed_leader_is_replaced_immediately) {
  ASSERT_NO_FATAL_FAILURE(start(false));
  write(leader, "a", 1);
  kill(leader);
  EXPECT_TRUE(is_replaced_within(milliseconds(400)));
}

TEST_P(short_partition, fast_failover_resumes_after_the_last_acks_1_write) {
  ASSERT_NO_FATAL_FAILURE(start(false));
  write(leader, "a", 1);
  cluster.run_for(minutes(5) + seconds(2));
  cluster.cut_off(leader);
  EXPECT_TRUE(is_replaced_within(seconds(2)));
}

TEST_P(short_partition, first_acks_1_write_does_not_wait_for_a_dead_quorum) {
  ASSERT_NO_FATAL_FAILURE(start(GetParam() % 2 == 0));
  for (const auto id : cluster.ids()) {
    if (id != leader) kill(id);
  }
  const auto response = send(leader, "a", 1);
  ASSERT_TRUE(cluster.run_until([&] { return response->arrived; }, seconds(1)));
  EXPECT_EQ(row_of(response).error_code, error_code::none);
}

TEST_P(short_partition, mode_always_replaces_an_acks_1_leader) {
  ASSERT_NO_FATAL_FAILURE(start(false, "always"));
  write(leader, "a", 1);
  cluster.cut_off(leader);
  EXPECT_TRUE(is_replaced_within(seconds(2)));
}

TEST_P(short_partition, mode_never_keeps_every_leader) {
  ASSERT_NO_FATAL_FAILURE(start(false, "never"));
  cluster.cut_off(leader);
  EXPECT_FALSE(is_replaced_within(seconds(10)));
  EXPECT_TRUE(is_replaced_within(seconds(2)));
}

INSTANTIATE_TEST_SUITE_P(seeds, short_partition, ::testing::Range(std::uint64_t{1}, replication_seeds() + 1));

}  // namespace
}  // namespace jackdaw::testing
