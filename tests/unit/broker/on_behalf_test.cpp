// What a broker does or tells for a client beyond Kafka's answers needs that client's right, or the owner's word.
#include <gmock/gmock.h>

#include "broker_fixture.hpp"
#include "entry/rights.hpp"
#include "jackdaw/protocol/messages/alter_configs.hpp"
#include "jackdaw/protocol/messages/consumer_group_heartbeat.hpp"
#include "jackdaw/protocol/messages/create_acls.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"
#include "jackdaw/protocol/messages/describe_groups.hpp"
#include "jackdaw/protocol/messages/share_group_heartbeat.hpp"

namespace jackdaw::testing {
namespace {

using metadata::acl_operation;
using metadata::resource_type;

class on_behalf : public broker_test {
 protected:
  // Denies it to everybody; the client here has no name.
  void deny(acl_operation what, resource_type on, std::string_view name) {
    protocol::create_acls_request asked;
    for (const auto permission : {metadata::acl_permission::deny, metadata::acl_permission::allow}) {
      auto& row = asked.creations.emplace_back();
      row.resource_type = static_cast<std::int8_t>(on);
      row.resource_name = name;
      row.principal = "User:*";
      row.host = "*";
      row.operation =
          static_cast<std::int8_t>(permission == metadata::acl_permission::deny ? what : acl_operation::all);
      row.permission_type = static_cast<std::int8_t>(permission);
    }
    ASSERT_EQ(b.call<protocol::create_acls_response>(3, asked).results.at(0).error_code, error_code::none);
  }
  bool is_history_told() {
    protocol::describe_groups_request asked;
    asked.groups.emplace_back("g");
    asked.unknown_tags.add({broker::addition_tag, {}});
    const auto told = b.call<protocol::describe_groups_response>(6, asked);
    return told.groups.at(0).unknown_tags.find(broker::addition_tag) != nullptr;
  }

  test_broker b{2,
                {"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                 "allow.everyone.if.no.acl.found=true"}};
};

TEST_F(on_behalf, refused_records_go_only_into_a_queue_whose_owner_allows_it) {
  ASSERT_EQ(create_topic(b, "dlq.closed"), error_code::none);
  ASSERT_EQ(create_topic(b, "dlq.open", 1, {{"errors.deadletterqueue.group.enable", "true"}}), error_code::none);
  for (const std::string name : {"closed", "open"}) {
    const auto queue = "dlq." + name;
    create_topic(b, name, 1,
                 {{"confluent.value.schema.validation", "true"}, {"errors.deadletterqueue.topic.name", queue}});
    const bool is_open = name == "open";
    EXPECT_EQ(produce(b, name, 0, {"no schema"}).error_code, is_open ? error_code::none : error_code::invalid_record);
    EXPECT_EQ(read_all(b, queue, 0).size(), is_open ? 1U : 0U);
  }
}

TEST_F(on_behalf, only_who_may_read_a_topic_names_its_queue) {
  constexpr std::string_view key = "errors.deadletterqueue.topic.name";
  ASSERT_EQ(create_topic(b, "secret", 1, {{key, "dlq.owner"}}), error_code::none);
  for (const auto* topic : {"secret", "new"}) deny(acl_operation::read, resource_type::topic, topic);
  EXPECT_EQ(alter(b, topic_type, "secret", key, "dlq.mine"), error_code::topic_authorization_failed);
  EXPECT_EQ(alter(b, topic_type, "secret", key, "dlq.owner"), error_code::none) << "tools send what is set already";
  EXPECT_EQ(alter(b, topic_type, "secret", "confluent.value.schema.validation", "true"),
            error_code::topic_authorization_failed);
  EXPECT_EQ(alter(b, topic_type, "secret", "retention.ms", "1000"), error_code::none);
  EXPECT_EQ(create_topic(b, "new", 1, {{key, "dlq.mine"}}), error_code::topic_authorization_failed);
}

TEST_F(on_behalf, the_older_request_for_all_settings_names_no_queue_without_that_right) {
  ASSERT_EQ(create_topic(b, "secret"), error_code::none);
  deny(acl_operation::read, resource_type::topic, "secret");
  protocol::alter_configs_request asked;
  auto& resource = asked.resources.emplace_back();
  resource.resource_type = topic_type;
  resource.resource_name = "secret";
  resource.configs.push_back({"errors.deadletterqueue.topic.name", "dlq.mine", {}});
  EXPECT_EQ(b.call<protocol::alter_configs_response>(2, asked).responses.at(0).error_code,
            error_code::topic_authorization_failed);
}

TEST_F(on_behalf, the_activity_is_told_to_who_may_describe_the_cluster) {
  const auto is_told = [this] {
    protocol::describe_cluster_request asked;
    asked.unknown_tags.add({broker::addition_tag, {}});
    return b.call<protocol::describe_cluster_response>(1, asked).unknown_tags.find(broker::addition_tag) != nullptr;
  };
  EXPECT_TRUE(is_told());
  deny(acl_operation::describe, resource_type::cluster, metadata::cluster_resource);
  EXPECT_FALSE(is_told());
}

TEST_F(on_behalf, a_groups_history_is_told_to_who_may_describe_its_topics) {
  const std::string topic = "t;touch${IFS}x";
  protocol::consumer_group_heartbeat_request join;
  join.group_id = "g";
  join.member_id = "m";
  join.rebalance_timeout_ms = 1000;
  join.subscribed_topic_names.emplace().push_back(topic);
  join.topic_partitions.emplace();
  ASSERT_EQ(b.call<protocol::consumer_group_heartbeat_response>(1, join).error_code, error_code::none);
  EXPECT_TRUE(is_history_told());
  deny(acl_operation::describe, resource_type::topic, topic);
  EXPECT_FALSE(is_history_told());
  EXPECT_THAT(test_broker::take_log(), ::testing::Contains(::testing::HasSubstr(" 't;touch${IFS}x'`")));
  join.member_epoch = -1;
  join.subscribed_topic_names.reset();
  ASSERT_EQ(b.call<protocol::consumer_group_heartbeat_response>(1, join).error_code, error_code::none);
  deny(acl_operation::describe, resource_type::cluster, metadata::cluster_resource);
  EXPECT_FALSE(is_history_told()) << "the member has left";
}

TEST_F(on_behalf, a_share_groups_history_is_guarded_by_its_topics_too) {
  protocol::share_group_heartbeat_request join;
  join.group_id = "g";
  join.member_id = "m";
  join.subscribed_topic_names.emplace().push_back("t");
  ASSERT_EQ(b.call<protocol::share_group_heartbeat_response>(1, join).error_code, error_code::none);
  EXPECT_TRUE(is_history_told());
  deny(acl_operation::describe, resource_type::topic, "t");
  EXPECT_FALSE(is_history_told());
}

}  // namespace
}  // namespace jackdaw::testing
