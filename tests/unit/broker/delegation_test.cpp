// Requests that node 2 sends for a console user. Node 1 leads the partition.
#include <gmock/gmock.h>

#include "jackdaw/broker/delegated_request.hpp"
#include "jackdaw/link/requests.hpp"
#include "jackdaw/protocol/messages/alter_client_quotas.hpp"
#include "jackdaw/protocol/messages/alter_cluster_link.hpp"
#include "jackdaw/protocol/messages/alter_partition.hpp"
#include "jackdaw/protocol/messages/create_acls.hpp"
#include "jackdaw/protocol/messages/find_coordinator.hpp"
#include "jackdaw/protocol/messages/list_groups.hpp"
#include "jackdaw/protocol/messages/metadata.hpp"
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

class delegation : public replication_test {
 protected:
  delegation()
      : replication_test({"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                          "super.users=User:admin;User:ANONYMOUS"}) {}
  void SetUp() override {
    start_all();
    make_topic(1);
    ASSERT_TRUE(cluster.run_until([this] { return state_at(n1) != nullptr && state_at(n2) != nullptr; }));
    ASSERT_EQ(write(n1, std::string(1000, 'v')).error_code, error_code::none);
  }

  template <class Request>
  result<typename Request::response> delegate(broker_id to, std::int16_t version, const Request& request) {
    protocol::request_header header;
    header.api_version = version;
    const auto frame = protocol::encode_request_frame(std::move(header), request);
    auto& outcome = outcomes.emplace_back();
    cluster.state(n2).env.post(shard_id{1}, [&](broker::shard& s) {
      s.ask(
          {user, to, *frame}, [&outcome](auto response) { outcome = std::move(response); }, s.state().now);
    });
    cluster.run_until([&] { return outcome.has_value(); });
    if (!outcome) return fail(errc::timed_out, "no response");
    if (!*outcome) return outcome->error();
    return protocol::decode_response<typename Request::response>((*outcome)->bytes, version).value().body;
  }
  static protocol::fetch_request fetch_all() {
    protocol::fetch_request request;
    auto& t = request.topics.emplace_back();
    t.topic = "t";
    auto& p = t.partitions.emplace_back();
    p.partition = partition_id{0};
    p.fetch_offset = offset{0};
    p.partition_max_bytes = 1 << 20;
    return request;
  }
  auto fetched(const protocol::fetch_request& request = fetch_all()) {
    return delegate(n1, 12, request).value().responses.at(0).partitions.at(0);
  }
  error_code produce_large() {
    const auto records = batch(n1, std::string(100'000, 'v'));
    protocol::produce_request request;
    request.acks = -1;
    request.timeout_ms = 1000;
    auto& t = request.topic_data.emplace_back();
    t.name = "t";
    t.partition_data.push_back({partition_id{0}, protocol::records_view::of(records), {}});
    return delegate(n1, 12, request).value().responses.at(0).partition_responses.at(0).error_code;
  }

  broker::outside_caller user{"User", "admin", "a password", "10.0.0.1:1", ""};
  std::deque<std::optional<result<broker::delegated_response>>> outcomes;  // responses have views of them
};

TEST_P(delegation, leader_authorizes_the_users_principal_and_address) {
  constexpr std::int8_t on_topic = 2, literal = 3, read = 3, allow = 3;
  protocol::create_acls_request grant;
  grant.creations.push_back({on_topic, "t", literal, "User:alice", "10.0.0.1", read, allow, {}});
  ASSERT_EQ(delegate(n1, 3, grant).value().results.at(0).error_code, error_code::none);
  user.name = "bob";
  EXPECT_EQ(fetched().error_code, error_code::topic_authorization_failed);
  user.name = "alice";
  EXPECT_TRUE(std::ranges::equal(fetched().records.value().bytes(), read_at(log_at(n1), offset{0})));
  EXPECT_EQ(produce_large(), error_code::topic_authorization_failed);
  user.address = "10.0.0.2:1";
  EXPECT_EQ(fetched().error_code, error_code::topic_authorization_failed);
}

TEST_P(delegation, super_user_cannot_act_as_a_node) {
  auto as_follower = fetch_all();
  as_follower.replica_id = n3;
  for (const auto to : {n1, n2}) {
    user.type = "User";
    EXPECT_EQ(delegate(to, 12, as_follower).error().code, errc::unsupported);
    EXPECT_EQ(delegate(to, 3, protocol::alter_partition_request{}).error().code, errc::unsupported);
    user.type = "Node";
    EXPECT_THAT(delegate(to, 12, fetch_all()).error().detail, ::testing::HasSubstr("on behalf of a node"));
  }
}

TEST_P(delegation, link_can_only_be_paused_or_resumed) {
  using link::action;
  protocol::alter_cluster_link_request request;
  request.name = "absent";
  for (const auto other : {action::create, action::alter, action::remove, action::sync, action::promote,
                           action::failover, action::failback}) {
    request.action = static_cast<std::int8_t>(other);
    EXPECT_EQ(delegate(n1, 0, request).error().code, errc::unsupported);
  }
  request.action = static_cast<std::int8_t>(action::resume);
  EXPECT_EQ(delegate(n1, 0, request).value().error_code, error_code::resource_not_found);
}

TEST_P(delegation, oversized_batch_is_truncated) {
  auto request = fetch_all();
  request.max_bytes = 100;
  EXPECT_EQ(fetched(request).records.value().bytes().size(), 100U);
}

TEST_P(delegation, creates_no_topic) {
  protocol::metadata_request lookup;
  lookup.allow_auto_topic_creation = true;
  for (const auto* name : {"missing", "__consumer_offsets"}) lookup.topics->emplace_back().name = name;
  protocol::find_coordinator_request find;
  find.key = "g";
  for (const auto to : {n1, n2}) {
    EXPECT_EQ(delegate(to, 12, lookup).value().brokers.size(), 3U);
    EXPECT_EQ(delegate(to, 3, find).value().error_code, error_code::none);
  }
  cluster.run_for(std::chrono::seconds(1));
  EXPECT_EQ(cluster.state(n2).image->names().size(), 1U);
}

TEST_P(delegation, byte_rate_quotas_apply) {
  protocol::alter_client_quotas_request quotas;
  auto& entry = quotas.entries.emplace_back();
  entry.entity.push_back({"user", "admin", {}});
  for (const auto* key : {"producer_byte_rate", "consumer_byte_rate"}) entry.ops.push_back({key, 10, false, {}});
  ASSERT_EQ(delegate(n1, 1, quotas).value().entries.at(0).error_code, error_code::none);
  EXPECT_EQ(produce_large(), error_code::none);
  EXPECT_EQ(produce_large(), error_code::throttling_quota_exceeded);
  EXPECT_EQ(end_at(n1), offset{2});
  EXPECT_GT(fetched().records.value().bytes().size(), 1000U);
  EXPECT_TRUE(delegate(n1, 12, fetch_all()).value().responses.empty());
  EXPECT_GT(outcomes.back().value()->throttle, duration::zero());
}

TEST_P(delegation, responds_promptly_without_a_quorum) {
  kill(n1);
  kill(n3);
  cluster.run_for(std::chrono::seconds(10));
  const auto sent_at = cluster.now();
  protocol::metadata_request all;
  all.topics.reset();
  EXPECT_EQ(delegate(n2, 12, all).value().topics.size(), 1U);
  EXPECT_NE(delegate(n2, 5, protocol::list_groups_request{}).value().error_code, error_code::none);
  EXPECT_EQ(delegate(n1, 12, fetch_all()).error().code, errc::unreachable);
  EXPECT_LT(cluster.now() - sent_at, std::chrono::milliseconds(200));
}

TEST_P(delegation, avoids_shard_zero_unless_the_others_are_stalled) {
  const auto& server = cluster.running_node(n2).info();
  EXPECT_EQ(broker::shard_for_delegated(server, cluster.now()), shard_id{1});
  server.monitor->begin_event(shard_id{1}, cluster.now());
  EXPECT_EQ(broker::shard_for_delegated(server, cluster.now() + std::chrono::seconds(2)), shard_id{0});
}

INSTANTIATE_TEST_SUITE_P(seeds, delegation, ::testing::Values(1, 2, 3));

}  // namespace
}  // namespace jackdaw::testing
