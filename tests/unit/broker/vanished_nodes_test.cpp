// Machines that vanish: nothing passes to or from them, and nobody is told. Others take over what they led, long before
// the cluster takes them for dead.
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class vanished_node : public replication_test {
 protected:
  void start() {
    ASSERT_NO_FATAL_FAILURE(start_all());
    make_topic(1);
    ASSERT_TRUE(cluster.run_until([this] { return controller().has_value() && all_have(offset{0}); }));
  }
  // Whether the controller is to lead the partition, too.
  broker_id let_lead(bool is_controller) {
    const auto chosen = is_controller ? *controller() : *controller() == n1 ? n2 : n1;
    elect(chosen);
    EXPECT_TRUE(cluster.run_until([&] {
      return leads(chosen) && !leader_beside(chosen) && has_isr(chosen, {n1, n2, n3});
    }));
    return chosen;
  }
  std::optional<broker_id> leader_beside(broker_id gone) {
    for (const auto id : cluster.ids()) {
      if (id != gone && leads(id)) return id;
    }
    return std::nullopt;
  }
  error_code fetch_error(broker_id from, offset position) {
    protocol::fetch_request fetch;
    fetch.session_epoch = -1;
    auto& t = fetch.topics.emplace_back();
    t.topic = "t";
    t.partitions.emplace_back().fetch_offset = position;
    const auto response = client.send<protocol::fetch_response>(from, 0, 11, fetch);
    EXPECT_TRUE(cluster.run_until([&] { return response->arrived; }));
    return response->body.responses.at(0).partitions.at(0).error_code;
  }
  const metadata::broker_registered& as_known(broker_id by, broker_id id) {
    return *cluster.state(by).image->find_broker(id);
  }
};

TEST_P(vanished_node, others_lead_within_a_second_and_it_is_fenced_when_its_session_ends) {
  ASSERT_NO_FATAL_FAILURE(start());
  const auto gone = let_lead(false);
  const auto at = *controller();
  cluster.cut_off(gone);
  ASSERT_TRUE(cluster.run_until([&] { return leader_beside(gone).has_value(); }, seconds(1)));
  const auto next = *leader_beside(gone);
  EXPECT_EQ(write(next, "a").error_code, error_code::none);
  EXPECT_EQ(*controller(), at);
  cluster.run_for(seconds(7));
  EXPECT_FALSE(as_known(at, gone).fenced);
  EXPECT_TRUE(cluster.run_until([&] { return as_known(at, gone).fenced; }, seconds(5)));
  cluster.cut_off(gone, false);
  EXPECT_TRUE(cluster.run_until([&] { return has_isr(next, {n1, n2, n3}); }));
}

TEST_P(vanished_node, another_controller_takes_over_its_partitions_at_once) {
  ASSERT_NO_FATAL_FAILURE(start());
  const auto gone = let_lead(true);
  cluster.cut_off(gone);
  ASSERT_TRUE(cluster.run_until([&] { return leader_beside(gone).has_value(); }, seconds(1)));
  const auto next = *leader_beside(gone);
  EXPECT_EQ(write(next, "a").error_code, error_code::none);
  cluster.run_for(seconds(2));
  EXPECT_FALSE(as_known(next, gone).fenced);
  cluster.cut_off(gone, false);
  EXPECT_TRUE(cluster.run_until([&] { return has_isr(next, {n1, n2, n3}) && !as_known(next, gone).shutting_down; }));
}

TEST_P(vanished_node, who_was_cut_off_answers_nobody_before_it_knows_its_successor) {
  ASSERT_NO_FATAL_FAILURE(start());
  for (const bool is_controller : {false, true}) {
    const auto gone = let_lead(is_controller);
    cluster.cut_off(gone);
    ASSERT_TRUE(cluster.run_until([&] { return leader_beside(gone).has_value(); }, seconds(1)));
    const auto answer = send(gone, "lost", 1);
    cluster.run_for(seconds(2));
    EXPECT_FALSE(answer->arrived);
    cluster.cut_off(gone, false);
    EXPECT_TRUE(cluster.run_until([&] { return answer->arrived; }));
    EXPECT_EQ(row_of(answer).error_code, error_code::not_leader_or_follower);
    cluster.run_for(std::chrono::minutes(6));  // until the acks=1 write no longer prevents fast failover
    EXPECT_TRUE(cluster.run_until([&] { return has_isr(*controller(), {n1, n2, n3}); }));
  }
}

TEST_P(vanished_node, who_is_left_alone_serves_on_after_a_while) {
  ASSERT_NO_FATAL_FAILURE(start());
  const auto alone = let_lead(false);
  for (const auto id : cluster.ids()) {
    if (id != alone) cluster.cut_off(id);
  }
  cluster.run_for(seconds(1));
  const auto answer = send(alone, "alone", 1);
  EXPECT_TRUE(cluster.run_until([&] { return answer->arrived; }, seconds(15)));
  EXPECT_EQ(row_of(answer).error_code, error_code::none);
}

TEST_P(vanished_node, one_way_on_which_nothing_passes_moves_nobody) {
  ASSERT_NO_FATAL_FAILURE(start());
  const auto leader = let_lead(false);
  const auto at = *controller();
  cluster.cut_between(at, leader);
  cluster.run_for(seconds(4));
  EXPECT_TRUE(leads(leader));
  EXPECT_EQ(state_at(at)->leader, leader);
  EXPECT_EQ(*controller(), at);
}

TEST_P(vanished_node, a_witness_that_stands_still_is_waited_for) {
  ASSERT_NO_FATAL_FAILURE(start());
  const auto leader = let_lead(false);
  const auto at = *controller();
  const broker_id witness{n1.value() + n2.value() + n3.value() - leader.value() - at.value()};
  const auto epoch = state_at(at)->leader_epoch;
  cluster.cut_between(at, leader);
  cluster.run_for(milliseconds(150));
  cluster.pause(witness);
  cluster.run_for(milliseconds(450));
  cluster.go_on(witness);
  cluster.run_for(seconds(2));
  EXPECT_EQ(state_at(at)->leader_epoch, epoch);
}

TEST_P(vanished_node, a_process_that_stands_still_has_not_vanished) {
  ASSERT_NO_FATAL_FAILURE(start());
  const auto at = *controller();
  for (const auto paused : {let_lead(false), at}) {
    const auto leader = state_at(at)->leader;
    cluster.pause(paused);
    cluster.run_for(milliseconds(850));
    cluster.go_on(paused);
    cluster.run_for(seconds(1));
    EXPECT_EQ(state_at(at)->leader, leader);
    EXPECT_EQ(*controller(), at);
  }
}

TEST_P(vanished_node, a_replaced_leader_does_not_reset_a_consumer_that_is_ahead_of_it) {
  ASSERT_NO_FATAL_FAILURE(start());
  const auto gone = let_lead(false);
  cluster.cut_off(gone);
  ASSERT_TRUE(cluster.run_until([&] { return leader_beside(gone).has_value(); }, seconds(1)));
  const auto next = *leader_beside(gone);
  ASSERT_EQ(write(next, "a").error_code, error_code::none);
  EXPECT_EQ(fetch_error(gone, offset{1}), error_code::not_leader_or_follower);
  cluster.cut_off(gone, false);
  const auto is_replaced = [&] { return state_at(gone)->leader != gone; };
  while (!is_replaced() && !HasFailure()) {
    EXPECT_NE(fetch_error(gone, offset{1}), error_code::offset_out_of_range);
    cluster.run_until([&] { return cluster.state(gone).controller.elsewhere.has_value(); }, seconds(5));
    if (!is_replaced()) cluster.run_for(std::chrono::microseconds(50));
  }
  EXPECT_EQ(fetch_error(next, offset{2}), error_code::offset_out_of_range);
}

// As after a firewall has reset its connections, the broker does not consider itself cut off and holds no requests.
TEST_P(vanished_node, a_replaced_leader_does_not_reset_a_consumer_before_its_metadata_has_caught_up) {
  ASSERT_NO_FATAL_FAILURE(start());
  const auto stale = let_lead(false);
  cluster.cut_between(*controller(), stale);
  ASSERT_TRUE(cluster.run_until([&] { return leader_beside(stale).has_value(); }));
  const auto next = *leader_beside(stale);
  ASSERT_EQ(write(next, "a").error_code, error_code::none);
  ASSERT_FALSE(cluster.state(stale).controller.is_known());
  cluster.end_cuts_between_nodes();
  ASSERT_TRUE(cluster.run_until([&] { return cluster.state(stale).controller.is_known(); }));
  ASSERT_EQ(state_at(stale)->leader, stale);
  EXPECT_EQ(fetch_error(stale, offset{1}), error_code::not_leader_or_follower);
  ASSERT_TRUE(cluster.run_until([&] { return has_isr(next, {n1, n2, n3}); }));
  cluster.run_for(seconds(1));
  EXPECT_EQ(fetch_error(stale, offset{2}), error_code::offset_out_of_range);
}

// The consumer sends no leader epoch, and may still take this broker for the leader.
TEST_P(vanished_node, an_out_of_sync_follower_does_not_reset_a_consumer_that_is_ahead_of_it) {
  ASSERT_NO_FATAL_FAILURE(start());
  const auto leader = let_lead(false);
  const auto lagging = *controller() == n3 ? n2 : n3;
  cluster.cut_between(leader, lagging);
  ASSERT_EQ(write(leader, "a", 1).error_code, error_code::none);
  ASSERT_TRUE(cluster.run_until([&] { return state_at(lagging)->isr.size() == 2; }, seconds(60)));
  EXPECT_EQ(fetch_error(lagging, offset{1}), error_code::not_leader_or_follower);
  EXPECT_EQ(fetch_error(leader, offset{2}), error_code::offset_out_of_range);
}

INSTANTIATE_TEST_SUITE_P(seeds, vanished_node, ::testing::Range(std::uint64_t{1}, replication_seeds() + 1));

}  // namespace
}  // namespace jackdaw::testing
