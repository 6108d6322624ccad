#include "jackdaw/base/config_topic.hpp"
#include "jackdaw/controller/brokers.hpp"
#include "tiered_support.hpp"

namespace jackdaw::controller {
namespace {

class tiered_topics : public tiered_cluster_test {
 protected:
  verdict create(const config_map& configs) {
    protocol::create_topics_request request;
    auto& topic = request.topics.emplace_back();
    topic.name = "new";
    topic.num_partitions = topic.replication_factor = 1;
    topic.configs.push_back({"remote.storage.enable", " TRUE", {}});
    for (const auto& [key, value] : configs) topic.configs.push_back({key, value, {}});
    random_source random(1);
    return commit(create_topics(c_.image(), request, config_, random)).at(0).outcome;
  }
  void expect_rejected(const verdict& v, const std::string& phrase) const {
    EXPECT_EQ(v.code, protocol::error_code::invalid_config) << phrase;
    EXPECT_NE(text(v).find(phrase), std::string::npos) << text(v);
    EXPECT_TRUE(records_.empty()) << phrase;
  }
};

TEST_F(tiered_topics, a_topic_can_be_created_tiered) {
  config_.lazy_partitions_threshold = 0;
  ASSERT_TRUE(create({}).ok());
  EXPECT_TRUE(c_.image().is_tiered(c_.id_of("new")));
}

TEST_F(tiered_topics, every_registered_broker_needs_a_store) {
  c_.broker(0);
  EXPECT_EQ(metadata::maintenance_broker(c_.image()), broker_id{1});
  expect_rejected(enable(), "on broker 0");
  c_.apply({metadata::broker_removed{broker_id{0}}});
  ASSERT_TRUE(enable().ok());
  registration request;
  request.id = broker_id{3};
  request.features = features_of_registration();
  expect_rejected(commit(register_broker(c_.image(), request, broker_epoch{500}, false)).outcome, "tiered topics");
  ASSERT_TRUE(disable().ok());
  EXPECT_TRUE(register_broker(c_.image(), request, broker_epoch{500}, false).reply.outcome.ok());
}

TEST_F(tiered_topics, conflicting_configs_are_rejected_only_if_tiered) {
  ASSERT_TRUE(enable().ok());
  c_.topic("untiered");
  const std::pair<config_map, std::string> cases[] = {
      {{{"retention.ms", "10"}, {"local.retention.ms", "11"}}, "local.retention.ms"},
      {{{"retention.bytes", "10"}, {"local.retention.bytes", "-1"}}, "local.retention.bytes"},
      {{{"retention.ms", "10"}, {"remote.copy.lag.ms", "11"}}, "remote.copy.lag.ms"},
      {{{"local.retention.bytes", "10"}, {"remote.copy.lag.bytes", "11"}}, "remote.copy.lag.bytes"},
      {{{"local.retention.ms", "10"}, {"remote.log.copy.disable", "true"}}, "local.retention.ms"},
      {{{"cleanup.policy", "delete,compact"}}, "cleanup.policy"}};
  for (const auto& [configs, key] : cases) {
    expect_rejected(create(configs), key);
    expect_rejected(alter(configs), key);
    EXPECT_TRUE(alter(configs, "untiered").ok());
  }
  EXPECT_TRUE(alter({{"cleanup.policy", ""}, {"remote.log.copy.disable", "true"}}).ok());
  c_.topic("__consumer_offsets");
  expect_rejected(enable("__consumer_offsets"), "internal topics");
}

TEST_F(tiered_topics, broker_defaults_cannot_invalidate_a_tiered_topic) {
  constexpr auto broker = metadata::config_resource::broker;
  const config_map compact{{"log.cleanup.policy", "compact"}};
  ASSERT_TRUE(enable().ok());
  expect_rejected(alter(compact, "", broker), "tiered topic t");
  expect_rejected(alter(compact, "2", broker), "tiered topic t");
  const auto& own = c_.image().configs(metadata::config_resource::topic, "t");
  EXPECT_FALSE(effective_topic_config({.resource = &own, .static_broker = &compact}).cleanup_compact);
  ASSERT_TRUE(alter({{"cleanup.policy", "delete"}}).ok());
  EXPECT_TRUE(alter(compact, "2", broker).ok());
  expect_rejected(create({}), "broker 2");
}

TEST_F(tiered_topics, disabling_requires_consent) {
  ASSERT_TRUE(enable().ok());
  expect_rejected(alter({{"remote.storage.enable", "false"}}), "remote.log.delete.on.disable");
  protocol::alter_configs_request replace;
  replace.resources.emplace_back().resource_name = "t";
  replace.resources[0].resource_type = static_cast<std::int8_t>(metadata::config_resource::topic);
  expect_rejected(commit(alter_configs(c_.image(), replace, config_)).at(0).outcome, "remote.log.delete.on.disable");
}

TEST_F(tiered_topics, each_ended_generation_leaves_a_deletion_entry) {
  const auto id = c_.id_of("t");
  ASSERT_TRUE(propose("root").ok() && enable().ok() && disable().ok() && enable().ok());
  protocol::delete_topics_request deletion;
  deletion.topic_names = {"t"};
  commit(delete_topics(c_.image(), deletion, config_));
  EXPECT_TRUE(c_.image().remote_topics().empty());
  EXPECT_EQ(c_.image().remote_deletions().size(), 2U);
  protocol::alter_remote_logs_request request;
  request.completed_deletions.emplace_back().topic_id = id;
  send(request);
  ASSERT_EQ(c_.image().remote_deletions().size(), 1U);
  EXPECT_EQ(c_.image().remote_deletions().begin().key().generation.value(), 1);
}

TEST_F(tiered_topics, first_valid_root_wins) {
  for (const auto* root : {"..", "a/b", "first", "second"}) propose(root);
  EXPECT_EQ(c_.image().remote_roots(), std::vector<std::string>{"first"});
}

}  // namespace
}  // namespace jackdaw::controller
