#include "jackdaw/base/deletion_protection.hpp"
#include "link_support.hpp"
#include "tiered_support.hpp"

namespace jackdaw::controller {
namespace {

class protected_topics : public tiered_cluster_test {
 protected:
  using kind = metadata::config_resource;
  struct resource_change {
    kind type;
    std::string name;
    std::map<std::string, std::optional<std::string>> configs;  // null deletes the config
  };

  // Returns the verdict on the last resource.
  verdict change(const std::vector<resource_change>& changes, bool validate_only = false) {
    protocol::incremental_alter_configs_request request;
    request.validate_only = validate_only;
    for (const auto& c : changes) {
      auto& resource = request.resources.emplace_back();
      resource.resource_type = static_cast<std::int8_t>(c.type);
      resource.resource_name = c.name;
      for (const auto& [key, value] : c.configs) {
        auto& entry = resource.configs.emplace_back();
        entry.name = key;
        entry.config_operation = value ? 0 : 1;
        if (value) entry.value = *value;
      }
    }
    return commit(incremental_alter_configs(c_.image(), request, config_)).back().outcome;
  }
  verdict replace(const config_map& configs) {
    protocol::alter_configs_request request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = static_cast<std::int8_t>(kind::topic);
    resource.resource_name = "t";
    for (const auto& [key, value] : configs) resource.configs.push_back({key, value, {}});
    return commit(alter_configs(c_.image(), request, config_)).at(0).outcome;
  }
  verdict delete_topic() {
    protocol::delete_topics_request request;
    request.topics.emplace_back().topic_id = c_.id_of("t");
    return commit(delete_topics(c_.image(), request, config_)).at(0).outcome;
  }
  void expect_violation(const verdict& outcome, const std::string& message) const {
    EXPECT_EQ(outcome.code, protocol::error_code::policy_violation) << message;
    EXPECT_THAT(text(outcome), ::testing::HasSubstr(message));
    EXPECT_TRUE(records_.empty()) << message;
  }

  const std::string key_{topic_protection_key};
  const std::string default_key_{default_protection_key};
};

TEST_F(protected_topics, cannot_be_deleted_until_the_protection_is_lifted) {
  ASSERT_TRUE(alter({{default_key_, "true"}}, "", kind::broker).ok());
  expect_violation(delete_topic(), "jackdaw config set topic t jackdaw.deletion.protection=false");
  ASSERT_TRUE(alter({{key_, "false"}}).ok());
  EXPECT_TRUE(delete_topic().ok());
  EXPECT_EQ(c_.image().find_topic("t"), nullptr);
}

TEST_F(protected_topics, reject_only_configs_that_discard_records) {
  ASSERT_TRUE(alter({{key_, "true"}, {"retention.ms", "-1"}, {"remote.storage.enable", "true"}}).ok());
  expect_violation(alter({{"retention.ms", "604800"}}), "retention.ms from -1 to 604800");
  expect_violation(alter({{"retention.bytes", "1000"}}), "retention.bytes");
  expect_violation(disable(), "remote.storage.enable");
  expect_violation(change({{kind::topic, "t", {{"retention.ms", std::nullopt}}}}), "from -1 to 604800000");
  expect_violation(change({{kind::topic, "t", {{"retention.ms", "1"}}}}, true), "retention.ms");
  EXPECT_TRUE(alter({{"local.retention.ms", "1000"}, {"max.message.bytes", "1000"}}).ok());
}

TEST_F(protected_topics, reject_more_aggressive_cleanup) {
  ASSERT_TRUE(alter({{key_, "true"}, {"cleanup.policy", "compact"}, {"min.compaction.lag.ms", "10"}}).ok());
  expect_violation(alter({{"cleanup.policy", "compact,delete"}}), "cleanup.policy");
  expect_violation(alter({{"min.compaction.lag.ms", "9"}}), "min.compaction.lag.ms");
  expect_violation(alter({{"delete.retention.ms", "9"}}), "delete.retention.ms");
  EXPECT_TRUE(alter({{"retention.ms", "1"}}).ok());  // has no effect under this policy
  EXPECT_TRUE(alter({{"cleanup.policy", "delete"}, {"retention.ms", "-1"}}).ok());
  expect_violation(alter({{"cleanup.policy", "compact"}}), "cleanup.policy");
}

TEST_F(protected_topics, need_a_separate_and_explicit_request_to_lift_the_protection) {
  ASSERT_TRUE(alter({{key_, "true"}, {"retention.ms", "-1"}}).ok());
  expect_violation(alter({{key_, "false"}, {"retention.ms", "1"}}), "retention.ms");
  expect_violation(replace({{key_, "true"}}), "retention.ms");
  expect_violation(replace({{"retention.ms", "-1"}}), "would remove it");
  expect_violation(change({{kind::topic, "t", {{key_, std::nullopt}}}}), "would remove it");
  EXPECT_TRUE(replace({{key_, "false"}, {"retention.ms", "-1"}}).ok());
  EXPECT_TRUE(alter({{"retention.ms", "1"}}).ok());
}

TEST_F(protected_topics, can_return_to_a_default_that_protects_them) {
  ASSERT_TRUE(alter({{key_, "true"}}).ok());
  ASSERT_TRUE(alter({{default_key_, "true"}}, "", kind::broker).ok());
  EXPECT_TRUE(change({{kind::topic, "t", {{key_, std::nullopt}}}}).ok());
  expect_violation(change({{kind::broker, "", {{default_key_, std::nullopt}}}}), "would remove it");
  expect_violation(delete_topic(), "cannot be deleted");
}

TEST_F(protected_topics, reject_lower_defaults_that_they_inherit) {
  ASSERT_TRUE(alter({{key_, "true"}}).ok());
  expect_violation(alter({{"log.retention.ms", "1000"}}, "", kind::broker), "topic t: changing retention.ms");
  expect_violation(alter({{"log.retention.ms", "1000"}}, "2", kind::broker), "topic t: changing retention.ms");
  expect_violation(alter({{"jackdaw.log.retention.from.arrival", "false"}}, "", kind::broker), "from.arrival");
  ASSERT_TRUE(alter({{"retention.ms", "604800000"}}).ok());
  const resource_change reset{kind::topic, "t", {{"retention.ms", std::nullopt}}};
  const resource_change lower{kind::broker, "", {{"log.retention.ms", "1000"}}};
  expect_violation(change({reset, lower}, true), "to 1000");
  expect_violation(change({lower, reset}, true), "to 1000");
  EXPECT_TRUE(alter({{"log.retention.ms", "1000"}}, "2", kind::broker).ok());
  expect_violation(change({reset}), "to 1000");
}

TEST_F(protected_topics, require_the_same_protection_on_all_brokers) {
  EXPECT_THAT(text(alter({{default_key_, "true"}}, "1", kind::broker)), ::testing::HasSubstr("only for all brokers"));
}

TEST_F(protected_topics, allow_streams_to_purge_only_under_the_cluster_default) {
  const config_map own{{key_, "true"}};
  const config_map defaults{{default_key_, "true"}};
  const config_layers inherited{.dynamic_default = &defaults};
  constexpr auto purge = topic_operation::delete_records;
  EXPECT_TRUE(find_protection_violation("app-counts-changelog", purge, inherited));
  for (const char* name : {"app-counts-repartition", "app-join-subscription-response-topic",
                           "app-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic"}) {
    EXPECT_FALSE(find_protection_violation(name, purge, inherited)) << name;
    EXPECT_TRUE(find_protection_violation(name, purge, {.resource = &own})) << name;
    EXPECT_TRUE(find_protection_violation(name, topic_operation::delete_topic, inherited)) << name;
  }
}

using protected_mirrors = linked_cluster_test;

TEST_F(protected_mirrors, follow_only_the_configs_that_keep_records) {
  constexpr auto topic = metadata::config_resource::topic;
  const std::string key(topic_protection_key);
  ASSERT_TRUE(send(link::action::create).ok());
  ASSERT_TRUE(update(link::mirror_change::create).ok());
  c_.config(topic, "orders", key, "true");
  auto follow = update_of(link::mirror_change::follow);
  follow.configs.emplace().push_back({"retention.ms", "604800", {}});
  follow.configs->push_back({"retention.bytes", "1000", {}});
  follow.configs->push_back({"max.message.bytes", "2000000", {}});
  EXPECT_EQ(update({follow}).code, error_code::policy_violation);
  EXPECT_EQ(c_.image().configs(topic, "orders"), (config_map{{key, "true"}, {"max.message.bytes", "2000000"}}));
  c_.config(topic, "orders", key, "false");
  EXPECT_TRUE(update({follow}).ok());
  EXPECT_EQ(c_.image().configs(topic, "orders").at("retention.ms"), "604800");
}

}  // namespace
}  // namespace jackdaw::controller
