// What controllers answer on a listener of their own (KIP-919).
#include "forwarding_fixture.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"
#include "jackdaw/protocol/messages/describe_quorum.hpp"
#include "node/supported_apis.hpp"

namespace jackdaw::testing {
namespace {

class controller_listener : public ::testing::Test, protected forwarding_nodes {
 protected:
  controller_listener() : forwarding_nodes(9), admin(cluster, "CONTROLLER", "10.0.0.9:1") {}
  void SetUp() override { ASSERT_NO_FATAL_FAILURE(start_all()); }

  template <class Response, class Request>
  std::shared_ptr<cluster_answer<Response>> send(broker_id to, std::int16_t version, const Request& request) {
    auto a = admin.send<Response>(to, 1, version, request);
    EXPECT_TRUE(cluster.run_until([&a] { return a->times != 0; }));
    return a;
  }

  cluster_client admin;
};

TEST_F(controller_listener, api_versions_lists_what_is_answered_there_and_the_rest_closes_the_connection) {
  protocol::api_versions_request asked;
  asked.client_software_name = "test";
  asked.client_software_version = "1";
  const auto a = send<protocol::api_versions_response>(broker_id{1}, 4, asked);
  std::set<std::int16_t> told;
  for (const auto& row : a->body.api_keys) told.insert(row.api_key);
  for (const auto& row : broker::answered_apis()) {
    const bool is_expected = row.is_for_controllers || row.callers == broker::audience::nodes;
    EXPECT_EQ(told.count(static_cast<std::int16_t>(row.key)) != 0, is_expected) << static_cast<int>(row.key);
  }
  // As Kafka's controllers: what changes the cluster, and what nodes ask; nothing of records and groups.
  for (const std::int16_t key : {18, 19, 20, 32, 33, 37, 43, 44, 45, 46, 49, 50, 55, 57, 58, 60, 62, 63, 64, 67})
    EXPECT_EQ(told.count(key), 1U) << key;
  for (const std::int16_t key : {0, 1, 2, 3, 8, 9, 10, 11, 22, 48, 75}) EXPECT_EQ(told.count(key), 0U) << key;
  const auto closed = send<protocol::metadata_response>(broker_id{1}, 12, protocol::metadata_request{});
  EXPECT_FALSE(closed->arrived);
  EXPECT_NE(closed->closed.find("Metadata"), std::string::npos) << closed->closed;
}

TEST_F(controller_listener, describe_cluster_tells_of_controllers_there_and_of_brokers_elsewhere) {
  protocol::describe_cluster_request asked;
  for (const auto id : cluster.ids()) {
    asked.endpoint_type = 2;
    const auto controllers = send<protocol::describe_cluster_response>(id, 2, asked);
    EXPECT_EQ(controllers->body.error_code, error_code::none);
    EXPECT_EQ(controllers->body.endpoint_type, 2);
    EXPECT_EQ(controllers->body.controller_id, *leader());
    ASSERT_EQ(controllers->body.brokers.size(), 3U);
    for (const auto& b : controllers->body.brokers) {
      EXPECT_EQ(b.host, "node" + std::to_string(b.broker_id.value()));
      EXPECT_EQ(b.port, 9093);
    }
    EXPECT_EQ(ask<protocol::describe_cluster_response>(id, 1, 2, asked)->body.error_code,
              error_code::mismatched_endpoint_type);
    asked.endpoint_type = 1;
    EXPECT_EQ(send<protocol::describe_cluster_response>(id, 2, asked)->body.error_code,
              error_code::mismatched_endpoint_type);
    ASSERT_TRUE(cluster.run_until([&] {
      const auto& all = cluster.state(id, 1).image->brokers();
      return all.size() == 3 && std::none_of(all.begin(), all.end(), [](const auto& b) { return b.value->fenced; });
    }));
    const auto brokers = ask<protocol::describe_cluster_response>(id, 1, 2, asked);
    EXPECT_EQ(brokers->body.error_code, error_code::none);
    ASSERT_EQ(brokers->body.brokers.size(), 3U);
    EXPECT_EQ(brokers->body.brokers[0].port, 9092);
    asked.endpoint_type = 7;
    EXPECT_EQ(send<protocol::describe_cluster_response>(id, 2, asked)->body.error_code,
              error_code::unsupported_endpoint_type);
  }
}

TEST_F(controller_listener, only_the_active_controller_changes_anything_and_nobody_passes_it_on) {
  for (const auto id : others()) {
    const auto a = send<protocol::create_topics_response>(id, 7, create("t"));
    EXPECT_EQ(a->body.topics.at(0).error_code, error_code::not_controller);
  }
  const auto a = send<protocol::create_topics_response>(*leader(), 7, create("t"));
  EXPECT_EQ(a->body.topics.at(0).error_code, error_code::none);
  protocol::describe_quorum_request quorum;
  auto& t = quorum.topics.emplace_back();
  t.topic_name = "__cluster_metadata";
  t.partitions.emplace_back();
  for (const auto id : cluster.ids()) {
    const auto q = send<protocol::describe_quorum_response>(id, 2, quorum);
    EXPECT_EQ(q->body.topics.at(0).partitions.at(0).error_code,
              id == *leader() ? error_code::none : error_code::not_leader_or_follower);
  }
}

}  // namespace
}  // namespace jackdaw::testing
