// One node is running but useless. Node N leads partition N - 1.
#include "jackdaw/protocol/messages/api_versions.hpp"
#include "jackdaw/protocol/messages/metadata.hpp"
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

using namespace std::chrono_literals;

class slow_broker : public replication_test {
 protected:
  slow_broker() : replication_test({"min.insync.replicas=2"}) {}

  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(start_all());
    make_topic(3);
    for (const auto& replicas : {broker_list{n2, n3, n1}, broker_list{n3, n1, n2}}) {
      decide([replicas](auto& s) { s.replicas = replicas; }, led_by(replicas[0]));
      elect(replicas[0], led_by(replicas[0]));
    }
    cluster.run_for(1s);
    for (const auto id : cluster.ids()) ASSERT_TRUE(is_acknowledged(send_to(id), 1s));
    active = controller().value_or(n1);
    other = active == n1 ? n2 : n1;
    third = broker_id{6 - active.value() - other.value()};
  }
  static std::int32_t led_by(broker_id id) { return id.value() - 1; }
  produced send_to(broker_id id, std::int16_t acks = -1) { return send(id, "v", acks, {}, led_by(id)); }
  bool is_acknowledged(const produced& response, duration within) {
    return cluster.run_until([&] { return response->arrived; }, within) &&
           row_of(response).error_code == error_code::none;
  }
  bool is_listed(broker_id id, broker_id by) { return !host_of(id, by).empty(); }
  std::string host_of(broker_id id, broker_id by) {
    const auto response = client.send<protocol::metadata_response>(by, 0, 12, protocol::metadata_request{});
    EXPECT_TRUE(cluster.run_until([&] { return response->arrived; }));
    for (const auto& b : response->body.brokers) {
      if (b.node_id == id) return std::string(b.host);
    }
    return {};
  }
  // Pauses `other`, while the two healthy brokers have writes.
  void exclude_other() {
    cluster.pause(other);
    const auto first = send_to(active);
    ASSERT_TRUE(is_acknowledged(send_to(third), 1500ms));
    ASSERT_TRUE(is_acknowledged(first, 200ms));
    cluster.run_for(300ms);
  }
  void introduce(cluster_client& c, broker_id to, std::uint32_t shard, std::string_view software = "librdkafka") {
    protocol::api_versions_request request;
    request.client_software_name = software;
    request.client_software_version = "2";
    c.send<protocol::api_versions_response>(to, shard, 3, request);
    cluster.run_for(10ms);
  }

  broker_id active, other, third;
};

TEST_P(slow_broker, loses_its_partitions_and_gets_them_back) {
  ASSERT_NO_FATAL_FAILURE(exclude_other());
  const auto successor = state_at(active, led_by(other))->leader;
  ASSERT_NE(successor, other);
  EXPECT_TRUE(is_acknowledged(send(successor, "moved", -1, {}, led_by(other)), 100ms));
  EXPECT_FALSE(is_listed(other, third));

  cluster.go_on(other);
  cluster.run_for(9s);
  EXPECT_FALSE(state_at(active, led_by(active))->isr.contains(other));
  EXPECT_TRUE(cluster.run_until([&] { return leads(other, led_by(other)); }, 20s));
  EXPECT_TRUE(is_listed(other, third));
  EXPECT_EQ(content_at(other, led_by(other)), content_at(successor, led_by(other)));
}

TEST_P(slow_broker, is_replaced_as_the_controller) {
  cluster.pause(active);
  const auto first = send_to(other);
  EXPECT_TRUE(is_acknowledged(send_to(third), 3s));
  EXPECT_TRUE(is_acknowledged(first, 200ms));
  EXPECT_TRUE(cluster.run_until([&] { return state_at(other, led_by(active))->leader != active; }, 1s));
}

TEST_P(slow_broker, keeps_a_partition_with_acks_1_writes_until_it_is_fenced) {
  ASSERT_TRUE(is_acknowledged(send_to(other, 1), 1s));
  ASSERT_NO_FATAL_FAILURE(exclude_other());
  cluster.run_for(8s);
  EXPECT_EQ(state_at(active, led_by(other))->leader, other);
  EXPECT_TRUE(is_listed(other, third));
}

TEST_P(slow_broker, is_not_blamed_by_a_leader_that_was_paused_itself) {
  const auto response = send_to(other);
  cluster.run_until([&] { return end_at(third, led_by(other)) == offset{2}; });
  cluster.pause(other);
  cluster.run_for(5s);
  cluster.go_on(other);
  EXPECT_TRUE(is_acknowledged(response, 1s));
  cluster.run_for(2s);
  EXPECT_EQ(state_at(active, led_by(other))->isr.size(), 3U);
}

TEST_P(slow_broker, a_cut_link_shrinks_only_the_isrs_that_wait) {
  cluster.cut_between(other, third);
  const auto first = send_to(other);
  EXPECT_TRUE(is_acknowledged(send_to(third), 1500ms));
  EXPECT_TRUE(is_acknowledged(first, 200ms));
  cluster.run_for(5s);
  for (const auto id : cluster.ids()) {
    EXPECT_EQ(state_at(active, led_by(id))->leader, id);
    EXPECT_EQ(state_at(active, led_by(id))->isr.size(), id == active ? 3U : 2U);
  }
}

TEST_P(slow_broker, stops_leading_if_only_its_peers_have_a_controller) {
  ASSERT_TRUE(is_acknowledged(send_to(other, 1), 1s));
  cluster.cut_between(other, active);
  const auto waiting = send_to(other);
  ASSERT_TRUE(cluster.run_until([&] { return state_at(third, led_by(other))->leader != other; }, 12s));
  EXPECT_EQ(row_of(waiting).error_code, error_code::not_leader_or_follower);
  client.forget(other);
  EXPECT_FALSE(is_acknowledged(send_to(other, 1), 10s));
  cluster.end_cuts_between_nodes();
  EXPECT_TRUE(cluster.run_until(
      [&] { return leads(other, led_by(other)) && !cluster.state(other).monitor().self_fenced_since(); }, 6min));
}

TEST_P(slow_broker, its_clients_are_released_by_the_healthy_brokers_in_turn) {
  cluster_client unacknowledged(cluster);
  cluster_client java(cluster);
  introduce(java, active, 0, "apache-kafka-java");
  for (const auto id : {active, third}) introduce(client, id, 0);
  introduce(unacknowledged, active, 0);
  protocol::produce_request without_acks;
  without_acks.acks = 0;
  unacknowledged.send<protocol::produce_response>(active, 0, 12, without_acks);
  ASSERT_NO_FATAL_FAILURE(exclude_other());
  EXPECT_EQ(cluster.closed_when_idle, 1U);
  cluster.run_for(5s);
  EXPECT_EQ(cluster.closed_when_idle, 2U);
}

TEST_P(slow_broker, a_transactional_producer_keeps_one_connection) {
  cluster_client producer(cluster);
  protocol::produce_request transactional;
  transactional.acks = -1;
  transactional.transactional_id = "t";
  for (const auto id : {active, third}) {
    introduce(producer, id, 0);
    producer.send<protocol::produce_response>(id, 0, 12, transactional);
  }
  ASSERT_NO_FATAL_FAILURE(exclude_other());
  cluster.run_for(5s);
  EXPECT_EQ(cluster.closed_when_idle, 1U);
}

TEST_P(slow_broker, a_client_that_knows_of_the_omission_is_not_disconnected) {
  const auto second = std::max(active, third);
  introduce(client, second, 0);
  ASSERT_NO_FATAL_FAILURE(exclude_other());
  EXPECT_EQ(host_of(other, second), "0.0.0.0");
  cluster.run_for(5s);
  EXPECT_EQ(cluster.closed_when_idle, 0U);
}

TEST_P(slow_broker, has_an_invalid_address_for_librdkafka_until_a_session_timeout_after_its_fencing) {
  introduce(client, third, 0);
  ASSERT_NO_FATAL_FAILURE(exclude_other());
  cluster.run_for(15s);
  EXPECT_EQ(host_of(other, third), "0.0.0.0");
  cluster.run_for(5s);
  EXPECT_EQ(host_of(other, third), "");
}

TEST_P(slow_broker, a_controller_without_a_witness_leaves_an_unreachable_broker_alone) {
  cluster.cut_between(active, other);
  cluster.pause(third);
  cluster.run_for(950ms);
  cluster.go_on(third);
  cluster.run_for(2s);
  EXPECT_EQ(state_at(third, led_by(other))->leader, other);
}

INSTANTIATE_TEST_SUITE_P(seeds, slow_broker, ::testing::Range<std::uint64_t>(0, 3));

}  // namespace
}  // namespace jackdaw::testing
