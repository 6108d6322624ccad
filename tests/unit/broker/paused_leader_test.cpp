// A process stands still (SIGSTOP, a suspended machine) while others take over what it led, and goes on with clients
// that know nothing of it.
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class paused_leader : public replication_test {
 protected:
  static constexpr auto words_of_pause = "Process paused";
  paused_leader() : replication_test({"replica.lag.time.max.ms=3000", "broker.session.timeout.ms=2000"}) {}

  void start() {
    ASSERT_NO_FATAL_FAILURE(start_all());
    make_topic(1);
    ASSERT_TRUE(cluster.run_until([this] { return leads(n1); }));
  }
  // The node that leads the partition in its place.
  broker_id pause_until_replaced() {
    cluster.pause(n1);
    broker_id next{};
    EXPECT_TRUE(cluster.run_until([&] {
      for (const auto id : {n2, n3}) {
        if (leads(id)) next = id;
      }
      return next != broker_id{};
    }));
    return next;
  }
  std::size_t pauses_told_by(broker_id id) {
    const auto& said = cluster.said(id);
    return static_cast<std::size_t>(std::count_if(
        said.begin(), said.end(), [](const auto& line) { return line.find(words_of_pause) != std::string::npos; }));
  }
};

TEST_P(paused_leader, answers_an_idempotent_producer_by_what_was_decided_meanwhile) {
  ASSERT_NO_FATAL_FAILURE(start());
  const auto sequence = [](std::int32_t n) { return written_by{producer_id{1}, producer_epoch{0}, n}; };
  ASSERT_EQ(write(n1, "a", -1, sequence(0)).error_code, error_code::none);
  const auto next = pause_until_replaced();
  ASSERT_EQ(write(next, "b", -1, sequence(1)).error_code, error_code::none);
  cluster.go_on(n1);
  EXPECT_EQ(write(n1, "c", -1, sequence(2)).error_code, error_code::not_leader_or_follower)
      << "OUT_OF_ORDER_SEQUENCE_NUMBER would end the producer";
  EXPECT_EQ(pauses_told_by(n1), 1u);
}

TEST_P(paused_leader, acknowledges_no_record_that_the_next_leader_never_gets) {
  ASSERT_NO_FATAL_FAILURE(start());
  const auto next = pause_until_replaced();
  cluster.go_on(n1);
  EXPECT_EQ(write(n1, "lost", 1).error_code, error_code::not_leader_or_follower);
  EXPECT_EQ(write(next, "kept", 1).error_code, error_code::none);
}

TEST_P(paused_leader, serves_clients_also_where_no_controller_answers_any_more) {
  ASSERT_NO_FATAL_FAILURE(start());
  cluster.pause(n1);
  cluster.run_for(seconds(3));
  kill(n2);
  kill(n3);
  cluster.go_on(n1);
  const auto answer = send(n1, "alone", 1);
  EXPECT_TRUE(cluster.run_until([&] { return answer->arrived; }, seconds(7)));
}

// After a pause, it would also hold authentication.
TEST_P(paused_leader, an_idle_shard_does_not_take_a_partition_for_a_pause) {
  ASSERT_NO_FATAL_FAILURE(start());
  cluster.cut_off(n1);
  ASSERT_TRUE(cluster.run_until([this] { return cluster.state(n1).held.is_holding(); }));
  cluster.run_for(seconds(2));
  cluster.connect(n1, 1);
  EXPECT_TRUE(cluster.state(n1, 1).held.is_holding());
  EXPECT_FALSE(cluster.state(n1, 1).held.follows_pause());
}

TEST_P(paused_leader, who_has_little_to_do_doesnt_stand_still) {
  ASSERT_NO_FATAL_FAILURE(start());
  cluster.run_for(seconds(60));
  cluster.pause(n1);
  cluster.run_for(milliseconds(300));
  cluster.go_on(n1);
  EXPECT_EQ(write(n1, "a", 1).error_code, error_code::none);
  for (const auto id : cluster.ids()) EXPECT_EQ(pauses_told_by(id), 0u) << id.value();
}

INSTANTIATE_TEST_SUITE_P(seeds, paused_leader, ::testing::Range(std::uint64_t{1}, replication_seeds() + 1));

}  // namespace
}  // namespace jackdaw::testing
