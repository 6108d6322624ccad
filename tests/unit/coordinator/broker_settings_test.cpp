// One value in the cluster for each setting of groups and transactions, whatever the brokers' files say.
#include "jackdaw/coordinator/broker_settings.hpp"

#include <gtest/gtest.h>

#include <limits>

#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::coordinator {
namespace {

class broker_settings : public ::testing::Test {
 protected:
  // Brokers start in the order of these calls. Nothing: a program that doesn't register its settings.
  void start(std::int32_t id, std::optional<config_map> file) {
    metadata::broker_registered b;
    b.id = broker_id{id};
    b.epoch = broker_epoch{++last_epoch};
    if (file) b.coordinator_settings = settings_to_register(*file);
    ASSERT_TRUE(builder.apply(b));
  }
  const metadata::image& image() const { return builder.current(); }
  coordinator_settings settings() {
    merged = settings_of_brokers(image());
    return settings_from(merged, have_brokers_settings(image()), node);
  }

  metadata::image_builder builder{metadata::image::empty()};
  node_limits node{1 << 20, 0, 0};
  config_map merged;
  std::int64_t last_epoch = 0;
};

TEST_F(broker_settings, a_registration_has_what_the_coordinator_needs_and_no_more) {
  const config_map file{{"offsets.retention.minutes", "525600"},
                        {"group.consumer.max.size", "7"},
                        {"transaction.max.timeout.ms", "3600000"},
                        {"transaction.state.log.min.isr", "1"},
                        {"log.segment.bytes", "1048576"},
                        {"ssl.keystore.password", "secret"},
                        {"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"}};
  const config_map expected{{"offsets.retention.minutes", "525600"},
                            {"group.consumer.max.size", "7"},
                            {"transaction.max.timeout.ms", "3600000"},
                            {"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"}};
  EXPECT_EQ(settings_to_register(file), expected);
}

TEST_F(broker_settings, where_brokers_differ_nothing_expires_or_is_refused_that_one_of_them_allows) {
  start(1, config_map{{"offsets.retention.minutes", "525600"}, {"group.max.session.timeout.ms", "3600000"}});
  start(2, config_map{{"group.min.session.timeout.ms", "100"}, {"transactional.id.expiration.ms", "1000"}});
  const auto s = settings();
  EXPECT_EQ(s.offsets_retention_ms, 525600LL * 60'000);
  EXPECT_EQ(s.session_timeout_max_ms, 3600000);
  EXPECT_EQ(s.session_timeout_min_ms, 100);
  EXPECT_EQ(s.transactions.id_expiration_ms, 604800000) << "broker 1 has the default";
  EXPECT_EQ(s.transactions.timeout_max_ms, 900000) << "nobody sets it";
}

TEST_F(broker_settings, a_setting_without_a_safer_side_is_that_of_the_broker_that_started_last) {
  start(2, config_map{{"group.initial.rebalance.delay.ms", "0"}});
  EXPECT_EQ(settings().classic.initial_rebalance_delay_ms, 0);
  start(1, config_map{{"group.initial.rebalance.delay.ms", "5000"}});
  EXPECT_EQ(settings().classic.initial_rebalance_delay_ms, 5000);
  start(2, config_map{});
  EXPECT_EQ(settings().classic.initial_rebalance_delay_ms, 3000) << "the default counts, too";
}

TEST_F(broker_settings, a_protocol_or_assignor_is_served_while_one_broker_serves_it) {
  start(1, config_map{});
  start(2, config_map{{"group.coordinator.rebalance.protocols", "classic"},
                      {"group.consumer.assignors", "range"},
                      {"group.consumer.migration.policy", "DISABLED"}});
  EXPECT_TRUE(settings().consumer.is_on);
  EXPECT_EQ(settings().consumer.assignors, (std::vector<std::string>{"range", "uniform"}));
  EXPECT_TRUE(settings().consumer.may_upgrade && settings().consumer.may_downgrade);
  start(1, config_map{{"group.coordinator.rebalance.protocols", "classic"},
                      {"group.consumer.migration.policy", "upgrade"}});
  EXPECT_FALSE(settings().consumer.is_on);
  EXPECT_TRUE(settings().consumer.may_upgrade);
  EXPECT_FALSE(settings().consumer.may_downgrade);
}

TEST_F(broker_settings, a_controller_whose_file_keeps_offsets_longer_goes_on_doing_so) {
  start(1, config_map{{"offsets.retention.minutes", "1"}});
  node.offsets_retention_min_ms = 100'000 * 60'000LL;
  EXPECT_EQ(settings().offsets_retention_ms, 100'000 * 60'000LL);
}

TEST_F(broker_settings, members_may_not_see_all_topics_once_one_broker_has_an_authorizer) {
  start(1, config_map{{"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"}});
  start(2, config_map{});
  EXPECT_TRUE(settings().has_acls);
}

TEST_F(broker_settings, nothing_expires_or_is_refused_before_a_broker_has_registered_its_settings) {
  start(1, std::nullopt);
  EXPECT_FALSE(have_brokers_settings(image()));
  EXPECT_EQ(settings().offsets_retention_ms, std::numeric_limits<std::int64_t>::max());
  EXPECT_EQ(settings().transactions.id_expiration_ms, std::numeric_limits<std::int64_t>::max());
  EXPECT_EQ(settings().session_timeout_max_ms, std::numeric_limits<std::int32_t>::max());
  EXPECT_TRUE(settings().has_acls) << "somebody may keep topics from members";
  start(2, config_map{});
  EXPECT_FALSE(settings().has_acls);
  EXPECT_EQ(settings().offsets_retention_ms, 604800000) << "older programs have no say";
}

TEST_F(broker_settings, differences_are_named_with_the_value_that_counts) {
  start(1, config_map{{"offsets.retention.minutes", " 525600 "}, {"group.max.size", "9"}});
  start(2, config_map{{"group.max.size", "9"}});
  start(3, std::nullopt);
  const auto found = differing_settings(image());
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].key, "offsets.retention.minutes");
  EXPECT_EQ(found[0].used, "525600");
  const std::map<broker_id, std::string> expected{{broker_id{1}, "525600"}, {broker_id{2}, "10080"}};
  EXPECT_EQ(found[0].by_broker, expected);
}

TEST_F(broker_settings, a_key_of_a_later_release_is_left_alone) {
  metadata::broker_registered b;
  b.id = broker_id{1};
  b.coordinator_settings = config_map{{"group.of.tomorrow", "1"}, {"group.max.size", "9"}};
  ASSERT_TRUE(builder.apply(b));
  EXPECT_EQ(settings().classic.max_size, 9);
  EXPECT_EQ(merged.size(), 1U);
}

}  // namespace
}  // namespace jackdaw::coordinator
