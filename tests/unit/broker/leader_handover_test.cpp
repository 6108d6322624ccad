// Planned leader moves while a producer writes.
#include "jackdaw/protocol/messages/alter_partition_reassignments.hpp"
#include "jackdaw/protocol/messages/create_acls.hpp"
#include "jackdaw/protocol/messages/elect_leaders.hpp"
#include "jackdaw/protocol/messages/prepare_handover.hpp"
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class leader_handover : public replication_test {
 protected:
  leader_handover() : replication_test({"auto.leader.rebalance.enable=false"}) {}
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(start_all());
    ASSERT_NO_FATAL_FAILURE(make_topic(1));
    ASSERT_TRUE(cluster.run_until([this] { return leads(n1) && at(n2) != nullptr && at(n3) != nullptr; }));
    ASSERT_EQ(write(n1, "first", 1).error_code, error_code::none);
  }
  void elect_preferred(broker_id leader) {
    decide([leader](auto& s) { s.replicas = leader == n2 ? broker_list{n2, n1, n3} : broker_list{n3, n1, n2}; });
    protocol::elect_leaders_request request;
    request.topic_partitions.reset();
    client.send<protocol::elect_leaders_response>(*controller(), 0, 2, request);
  }
  void reassign(std::vector<broker_id> replicas) {
    protocol::alter_partition_reassignments_request request;
    auto& t = request.topics.emplace_back();
    t.name = "t";
    t.partitions.emplace_back().replicas = std::move(replicas);
    client.send<protocol::alter_partition_reassignments_response>(*controller(), 0, 0, request);
  }
  void prepare_handover() {
    protocol::prepare_handover_request request;
    auto& t = request.topics.emplace_back();
    t.topic_id = topic;
    t.partitions.emplace_back().leader_epoch = at(n1)->epoch();
    const auto prepared = client.send<protocol::prepare_handover_response>(n1, 0, 0, request);
    ASSERT_TRUE(cluster.run_until([&] { return prepared->arrived; }));
    EXPECT_EQ(prepared->body.error_code, error_code::none);
  }
  // Exactly the acknowledged records must be in the new leader's log: none is lost, and a retry writes no duplicate.
  void write_until_moved(std::int16_t acks) {
    std::vector<produced> responses;
    for (int i = 0; i < 20'000 && !leads(n2); ++i) {
      responses.push_back(send(n1, std::to_string(i), acks));
      cluster.run_for(std::chrono::microseconds(200));
    }
    ASSERT_TRUE(leads(n2));
    ASSERT_TRUE(cluster.run_until([&] { return responses.back()->arrived; }));
    cluster.run_for(seconds(1));
    std::vector<std::string> acknowledged{"first"};
    for (std::size_t i = 0; i < responses.size(); ++i) {
      const auto error = row_of(responses[i]).error_code;
      if (error == error_code::none) acknowledged.push_back(std::to_string(i));
      ASSERT_TRUE(error == error_code::none || error == error_code::not_leader_or_follower) << name_of(error);
    }
    auto stored = content_at(n2);
    for (auto& record : stored) record.erase(0, record.find(':') + 1);
    EXPECT_EQ(stored, acknowledged);
  }
};

TEST_P(leader_handover, an_election_keeps_records_with_acks_1) {
  elect_preferred(n2);
  write_until_moved(1);
}

TEST_P(leader_handover, an_election_rejects_no_appended_batch) {
  elect_preferred(n2);
  write_until_moved(-1);
}

TEST_P(leader_handover, a_reassignment_that_removes_the_leader_keeps_records) {
  reassign({n2, n3});
  write_until_moved(1);
}

TEST_P(leader_handover, a_reassignment_that_ends_with_an_isr_change_keeps_records) {
  reassign({n1, n3});
  ASSERT_TRUE(cluster.run_until([this] { return at(n2) == nullptr; }));
  reassign({n2, n3});
  write_until_moved(1);
}

TEST_P(leader_handover, a_graceful_shutdown_keeps_records) {
  cluster.hand_over(n1, [] {});
  write_until_moved(1);
}

TEST_P(leader_handover, a_stopping_broker_relays_only_for_kafkajs) {
  cluster.hand_over(n1, [] {});
  for (int i = 0; i < 200; ++i) {
    const auto response = send(n1, std::string(10'000, 'x'), -1, {}, 0, 7);
    ASSERT_TRUE(cluster.run_until([&] { return response->arrived; }));
    ASSERT_EQ(row_of(response).error_code, error_code::none);
  }
  ASSERT_TRUE(leads(n2));
  EXPECT_EQ(write(n1, "other client").error_code, error_code::not_leader_or_follower);
  EXPECT_EQ(content_at(n2).size(), 201U);
}

TEST_P(leader_handover, a_stopping_broker_relays_no_request_that_could_overtake) {
  cluster.hand_over(n1, [] {});
  ASSERT_TRUE(cluster.run_until([this] { return leads(n2) && !leads(n1); }));
  const auto first = send(n1, "a", -1, {}, 0, 7);
  const auto second = send(n1, "b", -1, {}, 0, 7);
  ASSERT_TRUE(cluster.run_until([&] { return first->arrived && second->arrived; }));
  EXPECT_EQ(row_of(first).error_code, error_code::none);
  EXPECT_EQ(row_of(second).error_code, error_code::not_leader_or_follower);
  const auto third = send(n1, "c", -1, {}, 0, 7);  // the client may not have read that rejection yet
  ASSERT_TRUE(cluster.run_until([&] { return third->arrived; }));
  EXPECT_EQ(row_of(third).error_code, error_code::not_leader_or_follower);
  EXPECT_EQ(content_at(n2), (std::vector<std::string>{"0/0:first", "1/1:a"}));
}

TEST_P(leader_handover, a_stalled_follower_delays_the_move_for_a_bounded_time) {
  const auto stalled = controller() == n3 ? n2 : n3;
  const auto successor = stalled == n3 ? n2 : n3;
  cluster.pause(stalled);
  ASSERT_EQ(write(n1, "second", 1).error_code, error_code::none);
  elect_preferred(successor);
  cluster.run_for(milliseconds(500));
  EXPECT_TRUE(leads(n1));
  EXPECT_TRUE(cluster.run_until([&] { return leads(successor); }, seconds(1)));
  EXPECT_EQ(end_at(successor), offset{2});
}

TEST_P(leader_handover, an_abandoned_one_appends_the_held_batches_in_order) {
  ASSERT_NO_FATAL_FAILURE(prepare_handover());
  const auto held = send(n1, "a", -1, {producer_id{7}, producer_epoch{0}, 0});
  const auto next = send(n1, "b", -1, {producer_id{7}, producer_epoch{0}, 1});
  cluster.run_for(seconds(4));
  EXPECT_FALSE(held->arrived);
  ASSERT_TRUE(cluster.run_until([&] { return next->arrived; }, seconds(2)));
  EXPECT_EQ(content_at(n3), (std::vector<std::string>{"0/0:first", "1/0:a", "2/0:b"}));
}

TEST_P(leader_handover, a_repeated_one_does_not_hold_a_batch_for_longer) {
  ASSERT_NO_FATAL_FAILURE(prepare_handover());
  const auto held = send(n1, "a");
  cluster.run_for(seconds(3));
  ASSERT_NO_FATAL_FAILURE(prepare_handover());
  ASSERT_TRUE(cluster.run_until([&] { return held->arrived; }, seconds(1)));
  EXPECT_EQ(content_at(n3), (std::vector<std::string>{"0/0:first", "1/0:a"}));
}

TEST_P(leader_handover, ends_early_if_the_intended_leader_crashes) {
  const auto intended = controller() == n3 ? n2 : n3;
  cluster.pause(intended);
  ASSERT_EQ(write(n1, "second", 1).error_code, error_code::none);
  elect_preferred(intended);
  cluster.run_for(milliseconds(200));
  const auto held = send(n1, "held");
  kill(intended);
  ASSERT_TRUE(cluster.run_until([&] { return held->arrived; }, seconds(1)));
  EXPECT_EQ(row_of(held).base_offset, offset{2});
}

TEST_P(leader_handover, does_not_delay_the_failover_if_the_leader_crashes) {
  const auto stalled = controller() == n3 ? n2 : n3;
  const auto successor = stalled == n3 ? n2 : n3;
  const bool needs_election = controller() == n1;
  cluster.deafen(stalled, n1);
  for (const char* value : {"second", "third"}) ASSERT_EQ(write(n1, value, 1).error_code, error_code::none);
  elect_preferred(successor);
  cluster.run_for(milliseconds(100));
  ASSERT_TRUE(leads(n1));
  kill(n1);
  EXPECT_TRUE(cluster.run_until([&] { return leads(successor); }, needs_election ? seconds(5) : milliseconds(300)));
}

INSTANTIATE_TEST_SUITE_P(seeds, leader_handover, ::testing::Range<std::uint64_t>(1, 5));

class relay_with_acls : public replication_test {
 protected:
  relay_with_acls()
      : replication_test({"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                          "allow.everyone.if.no.acl.found=true"}) {}
};

// The new leader puts the topic that it denies last in its response.
TEST_P(relay_with_acls, acknowledges_only_the_topic_that_the_node_may_write) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_NO_FATAL_FAILURE(make_topic(1));
  submit([this](const metadata::image& image, random_source&) {
    const uuid other{33, 44};
    return std::vector<metadata::record>{
        metadata::topic_created{"other", other},
        metadata::partition_created{other, partition_id{0}, *image.find_partition(topic, partition_id{0})}};
  });
  constexpr std::int8_t on_topic = 2, literal = 3, all = 2, allow = 3;
  protocol::create_acls_request grant;
  grant.creations.push_back({on_topic, "t", literal, "User:ANONYMOUS", "client", all, allow, {}});
  const auto granted = client.send<protocol::create_acls_response>(n1, 0, 3, grant);
  ASSERT_TRUE(cluster.run_until([&] { return granted->arrived; }));
  cluster.hand_over(n1, [] {});
  cluster.run_for(seconds(2));

  const auto records = batch(n1, "v");
  protocol::produce_request request;
  request.acks = 1;
  for (const char* name : {"t", "other"}) {
    auto& data = request.topic_data.emplace_back();
    data.name = name;
    data.partition_data.emplace_back().records = protocol::records_view::of(records);
  }
  const auto response = client.send<protocol::produce_response>(n1, 0, 7, request);
  ASSERT_TRUE(cluster.run_until([&] { return response->arrived; }));
  EXPECT_EQ(response->body.responses.at(0).partition_responses.at(0).error_code, error_code::not_leader_or_follower);
  EXPECT_EQ(response->body.responses.at(1).partition_responses.at(0).error_code, error_code::none);
  EXPECT_EQ(end_at(n2), offset{0});
}

INSTANTIATE_TEST_SUITE_P(seeds, relay_with_acls, ::testing::Values(1));

}  // namespace
}  // namespace jackdaw::testing
