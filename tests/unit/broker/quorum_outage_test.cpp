// Group membership while a broker has no active controller.
#include "jackdaw/broker/readiness.hpp"
#include "jackdaw/protocol/messages/create_acls.hpp"
#include "jackdaw/protocol/messages/find_coordinator.hpp"
#include "quorum_outage_fixture.hpp"

namespace jackdaw::testing {
namespace {

TEST_F(groups_without_quorum, members_outlast_their_session_timeout) {
  stop_majority();
  expect_heartbeats(error_code::none, seconds(120));
  EXPECT_FALSE(broker::is_outside_cluster(cluster.shard(home, 0)));
  EXPECT_EQ(commit(), error_code::coordinator_load_in_progress);
  restart_majority();
  EXPECT_EQ(commit(), error_code::none);
  expect_heartbeats(error_code::none, seconds(1));
}

TEST_F(groups_without_quorum, members_outlast_the_loss_of_all_controller_hosts) {
  for (const auto id : voters) cluster.cut_off(id);
  wait_for_outage();
  expect_heartbeats(error_code::none, seconds(120));
  for (const auto id : voters) cluster.cut_off(id, false);
  cluster.run_for(seconds(10));
  expect_heartbeats(error_code::none, seconds(1));
}

TEST_F(groups_without_quorum, paused_controllers_expire_no_session) {
  for (const auto id : voters) cluster.pause(id);
  wait_for_outage();
  expect_heartbeats(error_code::none, seconds(60));
  for (const auto id : voters) cluster.go_on(id);
  cluster.run_for(seconds(5));
  expect_heartbeats(error_code::none, seconds(1));
  cluster.run_for(seconds(46));
  EXPECT_EQ(call(4, classic).error_code, error_code::unknown_member_id) << "sessions still expire";
}

TEST_F(groups_without_quorum, isolated_broker_rejects_heartbeats) {
  cluster.cut_off(home);
  wait_for_outage();
  expect_heartbeats(error_code::not_coordinator, seconds(20));
  EXPECT_EQ(commit(), error_code::coordinator_load_in_progress) << "the heartbeats redirect a member";
  auto without_member = commit_request();
  without_member.member_id = "";
  without_member.generation_id_or_member_epoch = -1;
  EXPECT_EQ(call(8, without_member).topics.at(0).partitions.at(0).error_code, error_code::not_coordinator);
}

TEST_F(groups_without_quorum, confirmation_expires_when_the_broker_becomes_isolated) {
  stop_majority();
  expect_heartbeats(error_code::none, seconds(10));
  cluster.cut_off(home);
  cluster.run_for(seconds(6));
  expect_heartbeats(error_code::not_coordinator, seconds(1));
}

TEST_F(groups_without_quorum, broker_rejects_heartbeats_if_another_broker_has_a_controller) {
  for (const auto id : voters) cluster.cut_between(home, id);
  wait_for_outage();
  expect_heartbeats(error_code::not_coordinator, seconds(1));
  cluster.run_for(seconds(10));
  EXPECT_NE(client.send<protocol::heartbeat_response>(home, 1, 4, classic)->closed, "") << "it has fenced itself";
}

TEST_F(groups_without_quorum, refused_connections_alone_are_trusted_for_a_limited_time) {
  for (const auto id : {voters[0], voters[1], voters[2], other}) cluster.kill(id, crash_kind::process);
  cluster.run_for(std::chrono::minutes(29));
  expect_heartbeats(error_code::none, seconds(1));
  cluster.run_for(seconds(65));
  expect_heartbeats(error_code::not_coordinator, seconds(1));
}

TEST_F(groups_without_quorum, restarted_broker_disconnects_members) {
  stop_majority();
  cluster.kill(other, crash_kind::process);
  cluster.start(other);
  cluster.run_for(seconds(1));
  const auto first = client.send<protocol::offset_commit_response>(other, 1, 8, commit_request());
  client.send<protocol::heartbeat_response>(other, 1, 4, classic);
  EXPECT_TRUE(cluster.run_until([&] { return !first->closed.empty(); }, seconds(1)));
}

TEST_F(groups_without_quorum, heartbeat_interval_follows_commit_latency) {
  const auto usual_ms = call(1, consumer).heartbeat_interval_ms;
  const auto controller = cluster.state(home).controller.id;
  cluster.pause(controller);
  const auto slow = client.send<protocol::offset_commit_response>(home, 1, 8, commit_request());
  cluster.run_for(std::chrono::milliseconds(300));
  cluster.go_on(controller);
  ASSERT_TRUE(cluster.run_until([&] { return slow->arrived; }));
  EXPECT_GE(call(1, consumer).heartbeat_interval_ms, 600);
  cluster.run_for(seconds(31));
  EXPECT_EQ(call(1, consumer).heartbeat_interval_ms, usual_ms);
}

TEST_F(groups_without_quorum, waiting_requests_do_not_delay_a_heartbeat) {
  stop_majority();
  cluster.run_for(seconds(10));
  const auto began = cluster.now();
  EXPECT_EQ(commit(), error_code::coordinator_load_in_progress);
  protocol::offset_fetch_request fetch;
  fetch.group_id = "classic";
  const auto fetched = client.send<protocol::offset_fetch_response>(home, 1, 7, fetch);
  EXPECT_EQ(call(4, classic).error_code, error_code::none);
  EXPECT_TRUE(fetched->arrived);
  EXPECT_LT(cluster.now() - began, seconds(1));
}

TEST_F(groups_without_quorum, rejects_unknown_members_and_epochs_without_fencing) {
  stop_majority();
  for (auto* epoch : {&classic.generation_id, &consumer.member_epoch, &share.member_epoch, &streams.member_epoch})
    ++*epoch;
  expect_heartbeats(error_code::not_coordinator, seconds(1));
  for (auto* epoch : {&classic.generation_id, &consumer.member_epoch, &share.member_epoch, &streams.member_epoch})
    --*epoch;
  classic.member_id = consumer.member_id = share.member_id = streams.member_id = "unknown";
  expect_heartbeats(error_code::not_coordinator, seconds(1));
}

TEST_F(groups_without_quorum, acknowledges_no_change) {
  stop_majority();
  classic.group_instance_id = "new";
  consumer.subscribed_topic_names = share.subscribed_topic_names = std::vector<std::string_view>{"t", "u"};
  streams.shutdown_application = true;
  expect_heartbeats(error_code::not_coordinator, seconds(1));
  auto leave = full_consumer;
  leave.member_epoch = -1;
  EXPECT_EQ(call(1, leave).error_code, error_code::not_coordinator);
  full_consumer.topic_partitions->clear();
  EXPECT_EQ(call(1, full_consumer).error_code, error_code::not_coordinator);
}

TEST_F(groups_without_quorum, full_heartbeat_is_repeated_after_the_outage) {
  stop_majority();
  const auto local = call(1, full_consumer);
  EXPECT_EQ(local.error_code, error_code::none);
  EXPECT_EQ(local.member_epoch, consumer.member_epoch);
  EXPECT_FALSE(local.assignment);
  restart_majority();
  EXPECT_EQ(call(1, consumer).error_code, error_code::not_coordinator);
  EXPECT_TRUE(call(1, full_consumer).assignment);
}

TEST_F(groups_without_quorum, local_heartbeats_require_permission) {
  protocol::create_acls_request request;
  auto& acl = request.creations.emplace_back();
  acl.resource_type = static_cast<std::int8_t>(metadata::resource_type::group);
  acl.resource_name = acl.host = "*";
  acl.principal = "User:alice";
  acl.operation = static_cast<std::int8_t>(metadata::acl_operation::read);
  acl.permission_type = 3;  // ALLOW
  ASSERT_EQ(call(3, request).results.at(0).error_code, error_code::none);
  stop_majority();
  expect_heartbeats(error_code::group_authorization_failed, seconds(1));
}

TEST_F(groups_without_quorum, find_coordinator_skips_a_stopped_broker) {
  const auto coordinators = [this] {
    protocol::find_coordinator_request request;
    request.coordinator_keys = {"a", "b"};
    const auto response = call(4, request);
    return std::set{response.coordinators.at(0).node_id, response.coordinators.at(1).node_id};
  };
  ASSERT_EQ(coordinators(), (std::set{home, other}));
  stop_majority();
  cluster.run_for(seconds(3));
  EXPECT_EQ(coordinators(), (std::set{home, other}));
  cluster.kill(other, crash_kind::process);
  cluster.run_for(seconds(3));
  EXPECT_EQ(coordinators(), std::set{home});
}

}  // namespace
}  // namespace jackdaw::testing
