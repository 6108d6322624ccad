// Brokers 1 and 2 with dedicated controllers, and one stable group of each type whose member is connected to broker 1.
#pragma once

#include "forwarding_fixture.hpp"
#include "jackdaw/protocol/messages/consumer_group_heartbeat.hpp"
#include "jackdaw/protocol/messages/heartbeat.hpp"
#include "jackdaw/protocol/messages/share_group_heartbeat.hpp"
#include "jackdaw/protocol/messages/streams_group_heartbeat.hpp"
#include "jackdaw/protocol/messages/sync_group.hpp"

namespace jackdaw::testing {

class groups_without_quorum : public ::testing::Test {
 protected:
  using seconds = std::chrono::seconds;
  static constexpr broker_id home{1}, other{2};
  static constexpr broker_id voters[] = {broker_id{3}, broker_id{4}, broker_id{5}};

  void SetUp() override {
    for (const auto id : voters) cluster.set(id, {"process.roles=controller", "listeners=CONTROLLER://:9093"});
    for (const auto id : {home, other}) cluster.set(id, {"process.roles=broker", "listeners=PLAINTEXT://:9092"});
    for (const auto id : cluster.ids()) cluster.start(id);
    ASSERT_TRUE(cluster.run_until([this] { return cluster.is_ready(home) && cluster.is_ready(other); }));
    protocol::create_topics_request create;
    auto& topic = create.topics.emplace_back();
    topic.name = "t";
    topic.num_partitions = 1;
    topic.replication_factor = 1;
    ASSERT_EQ(call(7, create).topics.at(0).error_code, error_code::none);
    join_classic();
    join_consumer_and_share();
    join_streams();
    expect_heartbeats(error_code::none, seconds(1));
  }

  template <class Request, class Response = typename Request::response>
  Response call(std::int16_t version, const Request& request) {
    const auto response = client.send<Response>(home, 1, version, request);
    EXPECT_TRUE(cluster.run_until([&] { return response->arrived; })) << Request::message_name;
    frames_.push_back(response->frame);
    return response->body;
  }

  void expect_heartbeats(error_code expected, duration period) {
    for (const auto end = cluster.now() + period; cluster.now() < end; cluster.run_for(seconds(3))) {
      ASSERT_EQ(call(4, classic).error_code, expected);
      ASSERT_EQ(call(1, consumer).error_code, expected);
      ASSERT_EQ(call(1, share).error_code, expected);
      ASSERT_EQ(call(1, streams).error_code, expected);
    }
  }

  protocol::offset_commit_request commit_request() const {
    protocol::offset_commit_request request;
    request.group_id = classic.group_id;
    request.member_id = classic.member_id;
    request.generation_id_or_member_epoch = classic.generation_id;
    request.topics.emplace_back().name = "t";
    request.topics.back().partitions.emplace_back().partition_index = partition_id{0};
    return request;
  }
  error_code commit() { return call(8, commit_request()).topics.at(0).partitions.at(0).error_code; }

  void wait_for_outage() {
    ASSERT_TRUE(cluster.run_until([this] { return !cluster.state(home, 1).controller.elsewhere; }));
  }
  void stop_majority() {
    for (const auto id : {voters[0], voters[1]}) cluster.kill(id, crash_kind::process);
    wait_for_outage();
  }
  void restart_majority() {
    for (const auto id : {voters[0], voters[1]}) cluster.start(id);
    cluster.run_for(seconds(5));
  }

  test_cluster cluster{7,
                       5,
                       {"controller.quorum.voters=3@node3:9093,4@node4:9093,5@node5:9093",
                        "group.initial.rebalance.delay.ms=0", "group.streams.initial.rebalance.delay.ms=0",
                        "offsets.topic.num.partitions=2", "offsets.topic.replication.factor=2",
                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "allow.everyone.if.no.acl.found=true"}};
  cluster_client client{cluster};
  protocol::heartbeat_request classic;
  protocol::consumer_group_heartbeat_request consumer;
  protocol::consumer_group_heartbeat_request full_consumer;  // with all fields, as after an error
  protocol::share_group_heartbeat_request share;
  protocol::streams_group_heartbeat_request streams;

 private:
  void join_classic() {
    protocol::join_group_request join;
    join.group_id = "classic";
    join.session_timeout_ms = join.rebalance_timeout_ms = 45'000;
    join.protocol_type = "test";
    join.protocols.emplace_back().name = "range";
    const auto joined = call(3, join);
    protocol::sync_group_request sync;
    classic.group_id = sync.group_id = join.group_id;
    classic.member_id = sync.member_id = joined.member_id;
    classic.generation_id = sync.generation_id = joined.generation_id;
    ASSERT_EQ(call(3, sync).error_code, error_code::none);
  }

  void join_consumer_and_share() {
    consumer.group_id = "consumer";
    share.group_id = "share";
    consumer.member_id = share.member_id = "m";
    full_consumer = consumer;
    full_consumer.rebalance_timeout_ms = 30'000;
    full_consumer.subscribed_topic_names = share.subscribed_topic_names = std::vector<std::string_view>{"t"};
    full_consumer.topic_partitions.emplace();
    const auto joined = call(1, full_consumer);
    consumer.member_epoch = full_consumer.member_epoch = joined.member_epoch;
    const auto& assigned = joined.assignment.value().topic_partitions.at(0);
    full_consumer.topic_partitions->push_back({assigned.topic_id, assigned.partitions, {}});
    share.member_epoch = call(1, share).member_epoch;
  }

  void join_streams() {
    streams.group_id = "streams";
    streams.member_id = "m";
    auto join = streams;
    join.rebalance_timeout_ms = 30'000;
    join.process_id = "p";
    join.standby_tasks = join.warmup_tasks = join.active_tasks.emplace();
    auto& subtopology = join.topology.emplace(decltype(join)::topology_entry{}).subtopologies.emplace_back();
    subtopology.subtopology_id = "0";
    subtopology.source_topics = {"t"};
    streams.member_epoch = call(1, join).member_epoch;
  }

  std::vector<std::shared_ptr<buffer>> frames_;  // that responses have views of
};

}  // namespace jackdaw::testing
