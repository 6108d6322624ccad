// Changing feature levels.
#include "jackdaw/controller/features.hpp"

#include "jackdaw/controller/brokers.hpp"
#include "jackdaw/metadata/format_version.hpp"
#include "support.hpp"

namespace jackdaw::controller {
namespace {

using protocol::error_code;

class features : public ::testing::Test {
 protected:
  features() { c_.apply({metadata::feature_level_set{"metadata.version", 20}}); }

  verdict update(std::string_view name, std::int16_t level, std::int8_t type = 1, std::int16_t version = 2,
                 bool validate_only = false) {
    protocol::update_features_request asked;
    asked.validate_only = validate_only;
    auto& f = asked.feature_updates.emplace_back();
    f.feature = name;
    f.max_version_level = level;
    if (version == 0) {
      f.allow_downgrade = type != 1;
    } else {
      f.upgrade_type = type;
    }
    auto decided = update_features(c_.image(), asked, version, broker_config{});
    c_.apply(decided.records);
    return decided.reply.outcome;
  }
  int level() const { return c_.image().features().at("metadata.version"); }

  cluster c_;
};

TEST_F(features, a_level_rises_within_what_is_supported) {
  EXPECT_TRUE(update("metadata.version", 25).ok());
  EXPECT_EQ(level(), 25);
  EXPECT_EQ(update("metadata.version", 34).code, error_code::invalid_update_version);
  EXPECT_EQ(update("metadata.version", 6).code, error_code::invalid_update_version);
  EXPECT_TRUE(update("metadata.version", 30).ok());
  EXPECT_TRUE(update("metadata.version", 30).ok()) << "the level that it has";
  EXPECT_EQ(level(), 30);
}

TEST_F(features, validating_changes_nothing) {
  EXPECT_TRUE(update("metadata.version", 30, 1, 1, true).ok());
  EXPECT_EQ(level(), 20);
}

TEST_F(features, there_is_no_way_back) {
  for (const std::int8_t type : {1, 2, 3}) {
    for (const std::int16_t version : {0, 1, 2})
      EXPECT_EQ(update("metadata.version", 19, type, version).code, error_code::invalid_update_version);
  }
  EXPECT_EQ(level(), 20);
}

TEST_F(features, what_is_not_there_can_not_be_set) {
  EXPECT_EQ(update("no.version", 1).code, error_code::invalid_update_version);
  EXPECT_EQ(update("", 1).code, error_code::invalid_update_version);
  EXPECT_EQ(update("metadata.version", -1).code, error_code::invalid_update_version);
  EXPECT_EQ(update("metadata.version", 25, 7).code, error_code::invalid_update_version);
}

TEST_F(features, a_cluster_may_stop_to_keep_eligible_replicas) {
  constexpr std::string_view feature = "eligible.leader.replicas.version";
  EXPECT_TRUE(update(feature, 1).ok());
  EXPECT_TRUE(keeps_eligible_replicas(c_.image()));
  EXPECT_EQ(update(feature, 0).code, error_code::invalid_update_version) << "a downgrade must be meant";
  EXPECT_TRUE(update(feature, 0, 2).ok());
  EXPECT_FALSE(keeps_eligible_replicas(c_.image()));
  EXPECT_EQ(update(feature, 2).code, error_code::invalid_update_version);
}

TEST_F(features, voters_that_can_change_stay_so) {
  EXPECT_TRUE(update("kraft.version", 1).ok());
  EXPECT_TRUE(update("kraft.version", 1).ok()) << "the level that it has";
  for (const std::int8_t type : {1, 2, 3})
    EXPECT_EQ(update("kraft.version", 0, type).code, error_code::invalid_update_version);
  EXPECT_EQ(update("kraft.version", 2).code, error_code::invalid_update_version);
}

TEST_F(features, eligible_replicas_need_one_min_insync_replicas_for_all_brokers) {
  using metadata::config_resource;
  c_.config(config_resource::broker, "1", "min.insync.replicas", "3");
  c_.config(config_resource::broker, "1", "log.retention.ms", "5");
  protocol::update_features_request asked;
  auto& f = asked.feature_updates.emplace_back();
  f.feature = "eligible.leader.replicas.version";
  f.max_version_level = 1;
  f.upgrade_type = 1;
  broker_config config;
  config.settings["min.insync.replicas"] = "2";
  c_.apply(update_features(c_.image(), asked, 2, config).records);
  EXPECT_EQ(c_.image().configs(config_resource::broker, "1"), (config_map{{"log.retention.ms", "5"}}));
  EXPECT_EQ(c_.image().configs(config_resource::broker, ""), (config_map{{"min.insync.replicas", "2"}}));
}

TEST_F(features, a_new_cluster_has_the_highest_levels) {
  cluster fresh;
  fresh.apply(records_of_new_cluster("abc", broker_config{}));
  EXPECT_EQ(fresh.image().cluster_id(), "abc");
  for (const auto& f : supported_features()) EXPECT_EQ(fresh.image().feature_level(f.name), f.max);
  EXPECT_TRUE(keeps_eligible_replicas(fresh.image()));
  EXPECT_EQ(fresh.image().configs(metadata::config_resource::broker, ""), (config_map{{"min.insync.replicas", "1"}}));
}

TEST_F(features, a_level_waits_for_the_last_broker_that_does_not_know_it) {
  constexpr std::string_view feature = "transaction.version";
  c_.brokers(2);
  for (const auto id : {1, 2}) {
    auto older = *c_.image().find_broker(broker_id{id});
    older.features.clear();
    c_.apply({older});
  }
  EXPECT_EQ(update(feature, 2).code, error_code::invalid_update_version);
  for (const auto id : {1, 2}) {
    auto now = *c_.image().find_broker(broker_id{id});
    now.features = features_of_registration();
    c_.apply({now});
    EXPECT_EQ(update(feature, 2).ok(), id == 2);
  }
  EXPECT_EQ(c_.image().feature_level(feature), 2);
}

TEST_F(features, jackdaws_own_level_cannot_be_changed) {
  c_.apply(records_of_new_cluster("abc", broker_config{}));
  for (const std::int8_t type : {1, 2, 3}) {
    for (const std::int16_t other : {0, 3, 5})
      EXPECT_EQ(update(metadata::format_feature, other, type).code, error_code::invalid_update_version);
  }
  EXPECT_TRUE(update(metadata::format_feature, 4).ok());
}

TEST_F(features, transactions_stay_once_they_are_there) {
  constexpr std::string_view feature = "transaction.version";
  ASSERT_TRUE(update(feature, 2).ok());
  EXPECT_TRUE(update(feature, 1, 2).ok());
  EXPECT_EQ(update(feature, 0, 3).code, error_code::invalid_update_version);
}

TEST_F(features, a_broker_that_is_too_old_does_not_get_in) {
  ASSERT_TRUE(update("transaction.version", 2).ok());
  registration who;
  who.id = broker_id{1};
  EXPECT_EQ(register_broker(c_.image(), who, broker_epoch{5}, false).reply.outcome.code,
            error_code::unsupported_version);
  who.features = features_of_registration();
  EXPECT_TRUE(register_broker(c_.image(), who, broker_epoch{5}, false).reply.outcome.ok());
}

TEST_F(features, one_bad_feature_spoils_all) {
  protocol::update_features_request asked;
  asked.feature_updates.resize(2);
  asked.feature_updates[0].feature = "metadata.version";
  asked.feature_updates[0].max_version_level = 30;
  asked.feature_updates[1].feature = "none";
  const auto decided = update_features(c_.image(), asked, 2, broker_config{});
  EXPECT_FALSE(decided.reply.outcome.ok());
  EXPECT_TRUE(decided.records.empty());
}

}  // namespace
}  // namespace jackdaw::controller
