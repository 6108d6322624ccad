// What a user may do by the ACLs, and how the others are refused.
#include <set>

#include "broker_fixture.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/create_acls.hpp"
#include "jackdaw/protocol/messages/create_delegation_token.hpp"
#include "jackdaw/protocol/messages/delete_acls.hpp"
#include "jackdaw/protocol/messages/describe_acls.hpp"
#include "jackdaw/protocol/messages/describe_configs.hpp"
#include "jackdaw/protocol/messages/envelope.hpp"
#include "jackdaw/protocol/messages/find_coordinator.hpp"
#include "jackdaw/protocol/messages/heartbeat.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "jackdaw/protocol/messages/list_groups.hpp"
#include "jackdaw/protocol/messages/renew_delegation_token.hpp"
#include "jackdaw/protocol/messages/sasl_authenticate.hpp"
#include "jackdaw/protocol/messages/sasl_handshake.hpp"
#include "jackdaw/protocol/messages/write_txn_markers.hpp"
#include "node/supported_apis.hpp"

namespace jackdaw::testing {
namespace {

using metadata::acl_operation;
using metadata::resource_type;
using protocol::api_key;

TEST(api_table, every_request_needs_something_but_those_that_kafka_answers_to_anybody) {
  const std::set<api_key> open = {api_key::api_versions, api_key::get_telemetry_subscriptions, api_key::push_telemetry,
                                  api_key::sasl_handshake, api_key::sasl_authenticate, api_key::describe_cluster,
                                  // The owner of a token needs no other right.
                                  api_key::create_delegation_token, api_key::renew_delegation_token,
                                  api_key::expire_delegation_token, api_key::describe_delegation_token,
                                  // The registry asks by the subject that is meant, which may be another one's alias.
                                  api_key::call_schema_registry};
  for (const auto& entry : broker::answered_apis()) {
    EXPECT_EQ(entry.needs.empty(), open.contains(entry.key)) << static_cast<int>(entry.key);
  }
}

// The open listener's users are super users; alice logs in.
class authorization : public broker_test {
 protected:
  authorization()
      : b(2, {"listeners=PLAINTEXT://:9092,INTERNAL://:9093",
              "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,INTERNAL:SASL_PLAINTEXT",
              "sasl.enabled.mechanisms=PLAIN",
              "listener.name.internal.plain.sasl.jaas.config=PlainLoginModule required user_alice=\"a\";",
              "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
              "super.users=User:admin;User:ANONYMOUS", "delegation.token.secret.key=secret"}) {
    alice = log_in_alice(1);
  }

  broker::connection_id log_in_alice(std::uint32_t shard) {
    const auto c = b.connect(shard, "INTERNAL");
    protocol::sasl_handshake_request hello;
    hello.mechanism = "PLAIN";
    b.send(c, 1, hello);
    protocol::sasl_authenticate_request login;
    login.auth_bytes = as_bytes(std::string_view("\0alice\0a", 8));
    const auto answer = b.decode<protocol::sasl_authenticate_response>(b.send(c, 2, login), 2);
    EXPECT_EQ(answer.error_code, error_code::none);
    return c;
  }

  template <class Response, class Request>
  Response as_alice(std::int16_t version, const Request& asked) {
    return b.decode<Response>(b.send(alice, version, asked), version);
  }

  void allow(acl_operation what, resource_type type, std::string_view name, std::int8_t permission = 3) {
    protocol::create_acls_request asked;
    auto& c = asked.creations.emplace_back();
    c.resource_type = static_cast<std::int8_t>(type);
    c.resource_name = name;
    c.principal = "User:alice";
    c.host = "*";
    c.operation = static_cast<std::int8_t>(what);
    c.permission_type = permission;
    EXPECT_EQ(b.call<protocol::create_acls_response>(3, asked).results.at(0).error_code, error_code::none);
  }
  static protocol::describe_acls_request everything() {
    protocol::describe_acls_request all;
    all.resource_type_filter = all.pattern_type_filter = all.operation = all.permission_type = 1;
    all.resource_name_filter.reset();
    all.principal_filter.reset();
    all.host_filter.reset();
    return all;
  }
  std::size_t forbid_everything() {
    protocol::delete_acls_request asked;
    auto& f = asked.filters.emplace_back();
    f.resource_type_filter = f.pattern_type_filter = f.operation = f.permission_type = 1;
    f.resource_name_filter.reset();
    f.principal_filter.reset();
    f.host_filter.reset();
    return b.call<protocol::delete_acls_response>(3, asked).filter_results.at(0).matching_acls.size();
  }

  // The errors of writing to each topic, in the order of the answer.
  std::map<std::string, error_code> write_to(const std::vector<std::string>& topics, std::int16_t acks = -1) {
    const auto records = batch(b, {"v"}, {});
    protocol::produce_request asked;
    asked.acks = acks;
    asked.timeout_ms = 1000;
    for (const auto& name : topics) {
      auto& t = asked.topic_data.emplace_back();
      t.name = name;
      auto& p = t.partition_data.emplace_back();
      p.records = protocol::records_view{records.data(), records.size()};
    }
    std::map<std::string, error_code> errors;
    const auto answer = as_alice<protocol::produce_response>(produce_version, asked);
    for (const auto& t : answer.responses) errors[std::string(t.name)] = t.partition_responses.at(0).error_code;
    return errors;
  }

  static void expect_refusal(const protocol::fetch_response& answer) {
    ASSERT_EQ(answer.responses.size(), 1U);
    const auto& row = answer.responses[0].partitions.at(0);
    EXPECT_EQ(row.error_code, error_code::topic_authorization_failed);
    EXPECT_TRUE(!row.records || row.records->size == 0);
  }

  test_broker b;
  broker::connection_id alice;
};

TEST_F(authorization, who_may_nothing_is_refused_row_by_row_and_nothing_is_written) {
  create_topic(b, "mine");
  create_topic(b, "theirs");
  EXPECT_EQ(write_to({"mine", "theirs"})["mine"], error_code::topic_authorization_failed);
  allow(acl_operation::write, resource_type::topic, "mine");
  const auto errors = write_to({"theirs", "mine"});
  EXPECT_EQ(errors.at("mine"), error_code::none);
  EXPECT_EQ(errors.at("theirs"), error_code::topic_authorization_failed);
  EXPECT_EQ(read_all(b, "mine", 0).size(), 1U);
  EXPECT_TRUE(read_all(b, "theirs", 0).empty());
}

TEST_F(authorization, a_right_that_is_taken_away_ends_an_open_fetch_session) {
  create_topic(b, "t");
  produce(b, "t", 0, {"one"});
  allow(acl_operation::read, resource_type::topic, "t");
  auto asked = fetch_request("t", 0, 0);
  asked.session_epoch = 0;
  const auto first = as_alice<protocol::fetch_response>(fetch_version, asked);
  EXPECT_EQ(values_of(first), (std::vector<std::string>{"0:one"}));
  ASSERT_NE(first.session_id, 0);
  EXPECT_EQ(forbid_everything(), 1U);
  produce(b, "t", 0, {"two"});
  protocol::fetch_request next;
  next.session_id = first.session_id;
  next.session_epoch = 1;
  next.max_wait_ms = 0;
  expect_refusal(as_alice<protocol::fetch_response>(fetch_version, next));
}

TEST_F(authorization, a_fetch_that_waits_gives_nothing_once_the_right_is_gone) {
  create_topic(b, "t");
  allow(acl_operation::read, resource_type::topic, "t");
  const auto waiting = b.send(alice, fetch_version, fetch_request("t", 0, 0, 10'000));
  EXPECT_FALSE(waiting->arrived);
  EXPECT_EQ(forbid_everything(), 1U);
  produce(b, "t", 0, {"secret"});
  expect_refusal(b.decode<protocol::fetch_response>(waiting, fetch_version));
}

TEST_F(authorization, only_what_may_be_seen_is_listed) {
  create_topic(b, "mine");
  create_topic(b, "theirs");
  protocol::metadata_request all;
  all.topics.reset();
  EXPECT_TRUE(as_alice<protocol::metadata_response>(12, all).topics.empty());
  allow(acl_operation::read, resource_type::topic, "mine");
  all.include_topic_authorized_operations = true;
  const auto told = as_alice<protocol::metadata_response>(12, all);
  ASSERT_EQ(told.topics.size(), 1U);
  EXPECT_EQ(told.topics[0].name, "mine");
  EXPECT_EQ(told.topics[0].topic_authorized_operations, (1 << 3) | (1 << 8)) << "READ, and DESCRIBE with it";
  protocol::metadata_request one;
  one.topics.emplace().emplace_back().name = "theirs";
  const auto refused = as_alice<protocol::metadata_response>(12, one);
  EXPECT_EQ(refused.topics.at(0).error_code, error_code::topic_authorization_failed);
  EXPECT_TRUE(as_alice<protocol::metadata_response>(0, one).topics.at(0).partitions.empty());
}

TEST_F(authorization, nobody_creates_a_topic_by_asking_for_it_who_may_not_create_it) {
  const auto ask_for = [this](std::string_view name) {
    protocol::metadata_request one;
    one.topics.emplace().emplace_back().name = name;
    return as_alice<protocol::metadata_response>(12, one).topics.at(0).error_code;
  };
  allow(acl_operation::describe, resource_type::topic, "new");
  EXPECT_EQ(ask_for("new"), error_code::topic_authorization_failed);
  EXPECT_EQ(topic_id_of(b, "new"), uuid());
  allow(acl_operation::create, resource_type::topic, "new");
  EXPECT_EQ(ask_for("new"), error_code::none);
}

TEST_F(authorization, groups_settings_and_ids) {
  protocol::heartbeat_request beat;
  beat.group_id = "g";
  EXPECT_EQ(as_alice<protocol::heartbeat_response>(4, beat).error_code, error_code::group_authorization_failed);
  allow(acl_operation::read, resource_type::group, "g");
  EXPECT_EQ(as_alice<protocol::heartbeat_response>(4, beat).error_code, error_code::unknown_member_id);

  protocol::describe_configs_request settings;
  auto& of_broker = settings.resources.emplace_back();
  of_broker.resource_type = broker_type;
  of_broker.resource_name = "1";
  of_broker.configuration_keys.reset();
  const auto told = as_alice<protocol::describe_configs_response>(4, settings);
  EXPECT_EQ(told.results.at(0).error_code, error_code::cluster_authorization_failed);

  protocol::init_producer_id_request id;
  id.transactional_id.reset();
  EXPECT_EQ(as_alice<protocol::init_producer_id_response>(4, id).error_code, error_code::cluster_authorization_failed);
  allow(acl_operation::write, resource_type::topic, "any");
  EXPECT_EQ(as_alice<protocol::init_producer_id_response>(4, id).error_code, error_code::none);
}

TEST_F(authorization, only_who_may_alter_the_cluster_changes_acls) {
  protocol::create_acls_request asked;
  asked.creations.emplace_back();
  EXPECT_EQ(as_alice<protocol::create_acls_response>(3, asked).results.at(0).error_code,
            error_code::cluster_authorization_failed);
  const auto all = everything();
  EXPECT_EQ(as_alice<protocol::describe_acls_response>(3, all).error_code, error_code::cluster_authorization_failed);
  allow(acl_operation::describe, resource_type::cluster, "kafka-cluster");
  EXPECT_EQ(as_alice<protocol::describe_acls_response>(3, all).resources.size(), 1U);
}

TEST_F(authorization, refusals_are_told_once_whatever_they_are_about_and_on_whichever_shard) {
  create_topic(b, "t");
  b.take_log();
  protocol::init_producer_id_request id;
  id.transactional_id.reset();
  for (const std::uint32_t shard : {1U, 0U, 1U}) {
    alice = log_in_alice(shard);
    write_to({"t"});
    for (const auto& [type, name] : {std::pair(std::int8_t{0}, "g"), {std::int8_t{1}, "x"}}) {
      protocol::find_coordinator_request whose;
      whose.key_type = type;
      whose.coordinator_keys = {name};
      as_alice<protocol::find_coordinator_response>(4, whose);
    }
    as_alice<protocol::init_producer_id_response>(4, id);
  }
  std::set<std::string> told;
  for (const auto& line : b.take_log()) {
    const auto at = line.find(" denied ");
    if (at == std::string::npos) continue;
    EXPECT_TRUE(told.insert(line.substr(at + 8, line.find(" (", at) - at - 8)).second) << line;
  }
  EXPECT_EQ(told, (std::set<std::string>{"WRITE on TOPIC t", "DESCRIBE on GROUP g", "DESCRIBE on TRANSACTIONAL_ID x",
                                         "IDEMPOTENT_WRITE on CLUSTER kafka-cluster"}));
}

TEST_F(authorization, names_that_somebody_invents_hide_no_refusal_of_others) {
  b.take_log();
  auto& denials = b.state(0).denials;
  for (int i = 0; i < 2000; ++i) {
    for (const char* name : {"mallory", "eve"})
      denials.tell(broker::caller{{"User", name}}, acl_operation::write, resource_type::topic, std::to_string(i));
  }
  EXPECT_EQ(b.take_log().size(), 200U);
  denials.tell(broker::caller{{"User", "bob"}}, acl_operation::read, resource_type::group, std::string(20'000, 'x'));
  const auto told = b.take_log();
  ASSERT_EQ(told.size(), 1U);
  EXPECT_LT(told[0].size(), 1000U) << "a long name fills no log either";
}

TEST_F(authorization, a_token_is_for_users_and_for_who_proved_to_be_one) {
  protocol::create_delegation_token_request asked;
  asked.owner_principal_type = asked.owner_principal_name = std::nullopt;
  asked.max_lifetime_ms = 60'000;
  EXPECT_EQ(b.call<protocol::create_delegation_token_response>(3, asked).error_code,
            error_code::delegation_token_request_not_allowed);
  const auto made = as_alice<protocol::create_delegation_token_response>(3, asked);
  ASSERT_EQ(made.error_code, error_code::none);
  EXPECT_EQ(made.principal_name, "alice");
  EXPECT_EQ(made.max_timestamp_ms - made.issue_timestamp_ms, 60'000);

  allow(acl_operation::create_tokens, resource_type::user, "*");
  asked.owner_principal_type = "Node";
  asked.owner_principal_name = "self";
  EXPECT_EQ(as_alice<protocol::create_delegation_token_response>(3, asked).error_code,
            error_code::invalid_principal_type)
      << "a node may do everything";
  asked.owner_principal_type = "User";
  asked.owner_principal_name = "bob";
  EXPECT_EQ(as_alice<protocol::create_delegation_token_response>(3, asked).error_code, error_code::none);

  protocol::renew_delegation_token_request more;
  more.hmac = made.hmac;
  more.renew_period_ms = 1'000;
  EXPECT_EQ(as_alice<protocol::renew_delegation_token_response>(2, more).expiry_timestamp_ms,
            made.issue_timestamp_ms + 1'000);
  b.advance(2'000);
  EXPECT_EQ(as_alice<protocol::renew_delegation_token_response>(2, more).error_code,
            error_code::delegation_token_expired);
}

TEST_F(authorization, nobody_speaks_for_the_cluster_who_may_not) {
  protocol::write_txn_markers_request markers;
  markers.markers.emplace_back().topics.emplace_back().partition_indexes.push_back(partition_id{0});
  const auto told = as_alice<protocol::write_txn_markers_response>(1, markers);
  EXPECT_EQ(told.markers.at(0).topics.at(0).partitions.at(0).error_code, error_code::cluster_authorization_failed);
  // What only nodes send isn't even heard where they don't listen.
  EXPECT_NE(b.send(alice, 0, protocol::envelope_request())->closed, "");
}

TEST_F(authorization, they_hold_after_a_restart) {
  create_topic(b, "t");
  allow(acl_operation::write, resource_type::topic, "t");
  b.stop();
  b.start();
  const auto all = everything();
  const auto told = b.call<protocol::describe_acls_response>(3, all);
  ASSERT_EQ(told.resources.size(), 1U);
  EXPECT_EQ(told.resources[0].acls.at(0).principal, "User:alice");
}

TEST(no_authorization, acls_cant_be_set_where_nobody_asks_them) {
  test_broker b;
  protocol::create_acls_request asked;
  asked.creations.emplace_back();
  const auto told = b.call<protocol::create_acls_response>(3, asked);
  EXPECT_EQ(told.results.at(0).error_code, protocol::error_code::security_disabled);
  EXPECT_EQ(told.results.at(0).error_message, "No Authorizer is configured.");
}

TEST_F(authorization, cluster_action_permits_the_fetch_of_a_repair_but_not_of_a_consumer) {
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  const auto fetch_as = [this](std::int32_t replica) {
    auto request = fetch_request("t", 0, 0);
    request.replica_id = broker_id{replica};
    return as_alice<protocol::fetch_response>(fetch_version, request).responses.at(0).partitions.at(0).error_code;
  };
  EXPECT_EQ(fetch_as(-2), error_code::topic_authorization_failed);
  allow(acl_operation::cluster_action, resource_type::cluster, metadata::cluster_resource);
  EXPECT_EQ(fetch_as(-2), error_code::none);
  EXPECT_EQ(fetch_as(-1), error_code::topic_authorization_failed);
}

}  // namespace
}  // namespace jackdaw::testing
