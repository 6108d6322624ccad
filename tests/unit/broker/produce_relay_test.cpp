// Produce requests that wait for replication when their leader starts a controlled shutdown.
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

class relayed_produce : public replication_test {
 protected:
  // The errors of a request that is interrupted by the shutdown, and of the producer's next request.
  std::vector<error_code> interrupt(std::size_t payload_bytes) {
    const auto sequence = [](std::int32_t n) { return written_by{producer_id{7}, producer_epoch{0}, n}; };
    start_all();
    make_topic(1);
    // A broker rejects relayed batches until it learns that it leads. The controller learns that first.
    const auto successor = controller().value();
    const auto leader = successor == n1 ? n2 : n1;
    const auto third = successor == n3 ? n2 : n3;
    decide([=](auto& s) { s.replicas = s.isr = broker_list{leader, successor, third}; });
    elect(leader);
    cluster.run_for(std::chrono::seconds(1));
    EXPECT_EQ(write(leader, "first", -1, sequence(0)).error_code, error_code::none);
    for (const auto follower : {successor, third}) cluster.deafen(follower, leader);
    const auto waiting = send(leader, std::string(payload_bytes, 'x'), -1, sequence(1));
    const auto next = send(leader, "next", -1, sequence(2));
    cluster.run_for(std::chrono::milliseconds(150));
    cluster.hand_over(leader, [] {});
    EXPECT_TRUE(cluster.run_until([&] { return waiting->arrived && next->arrived; }));
    return {row_of(waiting).error_code, row_of(next).error_code};
  }
};

TEST_P(relayed_produce, retained_payloads_reach_the_new_leader_in_order) {
  EXPECT_EQ(interrupt(100), std::vector(2, error_code::none));
}

TEST_P(relayed_produce, later_request_does_not_overtake_a_released_payload) {
  EXPECT_EQ(interrupt(50'000), std::vector(2, error_code::not_leader_or_follower));
}

TEST_P(relayed_produce, later_request_does_not_overtake_a_rejected_first_batch) {
  const auto sequence = [](std::int32_t n) { return written_by{producer_id{7}, producer_epoch{0}, n}; };
  start_all();
  make_topic(1);
  const auto leaving = controller() == n2 ? n3 : n2;
  cluster.run_for(std::chrono::seconds(1));
  EXPECT_EQ(write(leaving, "first", -1, sequence(0)).error_code, error_code::not_leader_or_follower);
  cluster.hand_over(leaving, [] {});
  cluster.run_for(std::chrono::milliseconds(150));
  EXPECT_EQ(write(leaving, "second", -1, sequence(1)).error_code, error_code::not_leader_or_follower);
  client.disconnect(leaving, shard_of(0));
  EXPECT_EQ(write(leaving, "first", -1, sequence(0)).error_code, error_code::none);
  EXPECT_EQ(end_at(n1), offset{1});
}

TEST_P(relayed_produce, kafkajs_stays_exempt_from_the_sequence_gap_rule) {
  start_all();
  make_topic(1);
  const auto leaving = controller() == n2 ? n3 : n2;
  cluster.run_for(std::chrono::seconds(1));
  cluster.hand_over(leaving, [] {});
  cluster.run_for(std::chrono::milliseconds(150));
  const auto earlier = send(leaving, "earlier");
  const auto later = send(leaving, "later", -1, {producer_id{7}, producer_epoch{0}, 5}, 0, 7);
  ASSERT_TRUE(cluster.run_until([&] { return earlier->arrived && later->arrived; }));
  EXPECT_EQ(row_of(later).error_code, error_code::none);
  EXPECT_EQ(end_at(n1), offset{2});
}

TEST_P(relayed_produce, kafkajs_is_relayed_after_an_earlier_error) {
  start_all();
  make_topic(1);
  const auto leaving = controller() == n2 ? n3 : n2;
  cluster.run_for(std::chrono::seconds(1));
  const auto write_first_batch = [&] {
    const auto response = send(leaving, "first", -1, {producer_id{7}, producer_epoch{0}, 0}, 0, 7);
    EXPECT_TRUE(cluster.run_until([&] { return response->arrived; }));
    return row_of(response).error_code;
  };
  EXPECT_EQ(write_first_batch(), error_code::not_leader_or_follower);
  cluster.hand_over(leaving, [] {});
  cluster.run_for(std::chrono::milliseconds(150));
  EXPECT_EQ(write_first_batch(), error_code::none);
  EXPECT_EQ(end_at(n1), offset{1});
}

// The second leader has seen no rejection, so only the relaying broker can keep the order.
TEST_P(relayed_produce, later_batch_does_not_overtake_through_another_leader) {
  const auto sequence = [](std::int32_t n) { return written_by{producer_id{7}, producer_epoch{0}, n}; };
  start_all();
  make_topic(1);
  const auto successor = controller().value();
  const auto stalled = successor == n1 ? n2 : n1;
  const auto leaving = successor == n3 ? n2 : n3;
  decide([=](auto& s) { s.replicas = s.isr = broker_list{stalled, successor, leaving}; });
  elect(stalled);
  cluster.run_for(std::chrono::seconds(1));
  cluster.hand_over(leaving, [] {});
  cluster.run_for(std::chrono::milliseconds(150));
  cluster.pause(stalled);
  const auto first = send(leaving, "first", -1, sequence(0));
  cluster.run_for(std::chrono::milliseconds(20));
  elect(successor);
  ASSERT_TRUE(cluster.run_until([&] { return leads(successor) && state_at(leaving)->leader == successor; }));
  const auto second = send(leaving, "second", -1, sequence(1));
  cluster.run_for(std::chrono::milliseconds(20));
  kill(stalled);
  ASSERT_TRUE(cluster.run_until([&] { return first->arrived && second->arrived; }));
  EXPECT_EQ(row_of(first).error_code, error_code::not_leader_or_follower);
  EXPECT_EQ(row_of(second).error_code, error_code::not_leader_or_follower);
  EXPECT_EQ(end_at(successor), offset{0});
}

INSTANTIATE_TEST_SUITE_P(seeds, relayed_produce, ::testing::Range<std::uint64_t>(1, 4));

class long_relay_queue : public replication_test {};

// jackdaw.connection.requests.max has no upper limit.
TEST_P(long_relay_queue, does_not_overflow_the_stack) {
  start_all();
  make_topic(1);
  const auto stalled = controller() == n1 ? n2 : n1;
  const auto leaving = controller() == n3 ? n2 : n3;
  elect(stalled);
  cluster.run_for(std::chrono::seconds(1));
  cluster.hand_over(leaving, [] {});
  cluster.run_for(std::chrono::milliseconds(150));
  cluster.pause(stalled);
  std::vector<produced> responses(60'000);
  std::int32_t sequence = 0;
  for (auto& response : responses) response = send(leaving, "v", -1, {producer_id{7}, producer_epoch{0}, sequence++});
  cluster.run_for(std::chrono::milliseconds(100));
  ASSERT_FALSE(responses.front()->arrived);
  kill(stalled);
  ASSERT_TRUE(cluster.run_until([&] { return responses.back()->arrived; }));
  for (const auto& response : responses) ASSERT_EQ(row_of(response).error_code, error_code::not_leader_or_follower);
  EXPECT_EQ(end_at(leaving), offset{0});
}

INSTANTIATE_TEST_SUITE_P(seeds, long_relay_queue, ::testing::Values(std::uint64_t{1}));

}  // namespace
}  // namespace jackdaw::testing
