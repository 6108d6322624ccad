#include "jackdaw/controller/replication_defaults.hpp"

#include "jackdaw/controller/configs.hpp"
#include "jackdaw/controller/topics.hpp"
#include "walk_support.hpp"

namespace jackdaw::controller {
namespace {

using metadata::config_resource;

class replication_defaults : public ::testing::Test {
 protected:
  void bootstrap() {
    c_.config_.controller_listeners.emplace_back();
    c_.apply(records_of_new_cluster("abc", c_.config_));
  }

  // As release 0.5.0 and Kafka leave it.
  void bootstrap_with_stored_min_isr(const char* value) {
    c_.eligible_replicas().config(config_resource::broker, "", "min.insync.replicas", value);
  }

  void join(std::int32_t id, config_map file = {}) {
    auto broker = *c_.broker(id).image().find_broker(broker_id{id});
    broker_config config;
    config.settings = file;
    broker.coordinator_settings = std::move(file);
    register_static_min_isr(config, *broker.coordinator_settings);
    c_.apply({broker});
    c_.apply(reconcile_min_isr(c_.image(), c_.config_));
    c_.apply(continue_cluster_formation(c_.image(), c_.config_, false));
  }

  void join_three_with_topics() {
    for (const auto id : {1, 2, 3}) join(id);
    c_.topic("three", 1, {broker_id{1}, broker_id{2}, broker_id{3}}).topic("two", 1, {broker_id{1}, broker_id{2}});
  }

  void create(const char* name, std::int16_t replication_factor = -1) {
    protocol::create_topics_request request;
    auto& topic = request.topics.emplace_back();
    topic.name = name;
    topic.num_partitions = 1;
    topic.replication_factor = replication_factor;
    c_.apply(create_topics(c_.image(), request, c_.config_, random_).records);
  }

  void set_cluster_min_isr(const char* value) {
    protocol::incremental_alter_configs_request request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = static_cast<std::int8_t>(config_resource::broker);
    auto& config = resource.configs.emplace_back();
    config.name = "min.insync.replicas";
    config.value = value;
    c_.apply(incremental_alter_configs(c_.image(), request, c_.config_).records);
    c_.apply(reconcile_min_isr(c_.image(), c_.config_));
  }

  std::size_t replicas(const char* topic) const { return c_.state(topic).replicas.size(); }

  std::size_t min_isr(const char* topic) const {
    const config_layers layers{.resource = &c_.image().configs(config_resource::topic, topic),
                               .dynamic_default = &c_.image().configs(config_resource::broker, "")};
    return required_isr(c_.state(topic), min_isr_setting(c_.image(), layers));
  }

  walking_cluster c_;
  random_source random_{1};
};

TEST_F(replication_defaults, fenced_and_cordoned_brokers_count) {
  c_.brokers(4).config(config_resource::broker, "4", "cordoned.log.dirs", "*");
  c_.fence(3);
  create("fenced");
  c_.config(config_resource::broker, "3", "cordoned.log.dirs", "*");
  create("cordoned");
  EXPECT_EQ(replicas("fenced"), 3U);
  EXPECT_EQ(c_.image().find_topic("cordoned"), nullptr);
}

TEST_F(replication_defaults, a_factor_that_a_broker_sets_applies_literally) {
  bootstrap();
  join(1, {{"default.replication.factor", "1"}});
  create("t");
  join(2);
  EXPECT_EQ(replicas("t"), 1U);
}

TEST_F(replication_defaults, topics_of_a_forming_cluster_gain_replicas_unless_they_chose_a_factor) {
  bootstrap();
  join(1);
  create("first");
  create("chosen", 1);
  join(2);
  create("second");
  join(3);
  EXPECT_EQ(replicas("first"), 3U);
  EXPECT_EQ(replicas("second"), 3U);
  EXPECT_EQ(replicas("chosen"), 1U);
  EXPECT_TRUE(c_.image().configs(controller_state_resource, to_string(c_.id_of("first"))).empty());
}

TEST_F(replication_defaults, topics_of_a_forming_cluster_spread_their_preferred_leaders) {
  bootstrap();
  join(1);
  const auto names = {"a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l"};
  for (const char* name : names) create(name);
  join(2);
  join(3);
  std::set<broker_id> preferred;
  for (const char* name : names) preferred.insert(c_.state(name).replicas[0]);
  EXPECT_EQ(preferred.size(), 3U);
}

TEST_F(replication_defaults, a_broker_that_joins_later_changes_no_topic) {
  bootstrap();
  join(1);
  create("early");
  c_.apply(continue_cluster_formation(c_.image(), c_.config_, true));
  create("late");
  join(2);
  EXPECT_EQ(replicas("early"), 1U);
  EXPECT_EQ(replicas("late"), 1U);
}

TEST_F(replication_defaults, an_upgrade_raises_a_stored_1_for_three_replicas) {
  bootstrap_with_stored_min_isr("1");
  join_three_with_topics();
  EXPECT_EQ(min_isr("three"), 2U);
  EXPECT_EQ(min_isr("two"), 1U);
  c_.config(config_resource::topic, "three", "min.insync.replicas", "1");
  EXPECT_EQ(min_isr("three"), 1U);
}

TEST_F(replication_defaults, an_upgrade_replaces_a_stored_1_with_the_value_in_the_file) {
  c_.config_.settings["min.insync.replicas"] = "2";
  bootstrap_with_stored_min_isr("1");
  join_three_with_topics();
  EXPECT_EQ(min_isr("three"), 2U);
  EXPECT_EQ(min_isr("two"), 2U);
}

TEST_F(replication_defaults, an_upgrade_keeps_a_1_that_the_file_sets) {
  c_.config_.settings["min.insync.replicas"] = "1";
  bootstrap_with_stored_min_isr("1");
  join_three_with_topics();
  EXPECT_EQ(min_isr("three"), 1U);
}

TEST_F(replication_defaults, the_file_of_any_broker_replaces_the_default) {
  bootstrap();
  join_three_with_topics();
  c_.fence(3).fence(2);
  join(4, {{"min.insync.replicas", "1"}});
  EXPECT_EQ(min_isr("three"), 1U);
  EXPECT_EQ(text(c_.state("three")), "leader 1 isr 1");
}

TEST_F(replication_defaults, setting_1_ends_the_default_and_the_eligibility) {
  bootstrap();
  join_three_with_topics();
  c_.fence(3).fence(2);
  EXPECT_EQ(text(c_.state("three")), "leader 1 isr 1 elr 2");
  set_cluster_min_isr("1");
  EXPECT_EQ(min_isr("three"), 1U);
  EXPECT_EQ(text(c_.state("three")), "leader 1 isr 1");
}

TEST_F(replication_defaults, a_broker_of_an_earlier_release_suspends_the_default_and_the_eligibility) {
  bootstrap();
  join_three_with_topics();
  c_.fence(3).fence(2);
  registration earlier;
  earlier.id = broker_id{4};
  earlier.features = features_of_registration();
  c_.apply(register_broker(c_.image(), earlier, broker_epoch{500}, false).records);
  EXPECT_EQ(min_isr("three"), 1U);
  EXPECT_EQ(text(c_.state("three")), "leader 1 isr 1");
  join(4);
  EXPECT_EQ(min_isr("three"), 2U);
}

}  // namespace
}  // namespace jackdaw::controller
