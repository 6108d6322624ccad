#include "jackdaw/controller/metadata_upgrade.hpp"

#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/controller/configs.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/metadata/format_version.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "support.hpp"

namespace jackdaw::controller::metadata_upgrade_test {
namespace {

using metadata::cluster_created;
using metadata::config_resource;
using metadata::feature_level_set;

constexpr const char* backup_setting = "jackdaw.log.remote.backup";
constexpr const char* undo_setting = "jackdaw.remote.storage.undo.ms";

class metadata_upgrade : public ::testing::Test {
 protected:
  void upgrade() {
    c_.apply(upgrade_metadata(c_.image(), "new key"));
    EXPECT_EQ(c_.image().feature_level(metadata::format_feature), 4);
    EXPECT_TRUE(upgrade_metadata(c_.image(), "another key").empty());
  }
  void upgrade_tiered_cluster() {
    c_.apply({cluster_created{"c", 3}, feature_level_set{"jackdaw.metadata.version", 2},
              metadata::remote_root_added{"root"}});
    upgrade();
  }
  const config_map& cluster_configs() const { return c_.image().configs(config_resource::broker, ""); }
  // What a topic without configs gets on a broker with this file.
  std::string backups(const config_map& file = {}) const {
    return setting<std::string>(config_scope::topic, "jackdaw.remote.backup",
                                {.dynamic_default = &cluster_configs(), .static_broker = &file});
  }
  template <class Request>
  static Request request_to_set(std::string_view key, std::string_view value) {
    Request request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = static_cast<std::int8_t>(config_resource::broker);
    auto& entry = resource.configs.emplace_back();
    entry.name = key;
    entry.value = value;
    return request;
  }
  void set(std::string_view key, std::string_view value) {
    const auto request = request_to_set<protocol::incremental_alter_configs_request>(key, value);
    c_.apply(incremental_alter_configs(c_.image(), request, {}).records);
  }

  cluster c_;
};

TEST_F(metadata_upgrade, changes_neither_a_missing_nor_a_new_cluster) {
  EXPECT_TRUE(upgrade_metadata(c_.image(), "key").empty());
  c_.apply(records_of_new_cluster("c", {}, "key"));
  EXPECT_TRUE(upgrade_metadata(c_.image(), "another key").empty());
  EXPECT_EQ(backups(), "compacted");
}

TEST_F(metadata_upgrade, enables_transactions_and_sessions_despite_an_old_registration) {
  c_.apply({cluster_created{"c"}, feature_level_set{"metadata.version", 30}}).brokers(1);
  auto old = *c_.image().find_broker(broker_id{1});
  old.features.clear();
  c_.apply({old});
  upgrade();
  EXPECT_EQ(c_.image().feature_level("metadata.version"), 33);
  EXPECT_EQ(c_.image().feature_level("transaction.version"), 2);
  EXPECT_EQ(c_.image().session_key(), "new key");
}

TEST_F(metadata_upgrade, keeps_the_session_key_and_the_levels_that_an_operator_lowered) {
  c_.apply({cluster_created{"c", 4, "old key"}, feature_level_set{"transaction.version", 1}});
  upgrade();
  EXPECT_EQ(c_.image().feature_level("transaction.version"), 1);
  EXPECT_EQ(c_.image().feature_level("group.version"), 0);
  EXPECT_EQ(c_.image().session_key(), "old key");
}

TEST_F(metadata_upgrade, an_imported_cluster_keeps_kafkas_levels) {
  c_.apply({cluster_created{"c", 4, {}, 103}, feature_level_set{"metadata.version", 21}});
  upgrade();
  EXPECT_EQ(c_.image().feature_level("metadata.version"), 21);
  EXPECT_EQ(c_.image().feature_level("transaction.version"), 0);
  EXPECT_EQ(c_.image().import_index(), 103);
  EXPECT_TRUE(cluster_configs().empty());
}

TEST_F(metadata_upgrade, starts_no_backups_unless_a_first_object_store_would_have) {
  metadata::broker_registered with_store;
  with_store.id = broker_id{1};
  with_store.features.push_back({std::string(metadata::remote_store_feature), 0, 1});
  const std::pair<std::vector<metadata::record>, std::string> cases[] = {
      {{cluster_created{"c", 0}}, "none"},
      {{cluster_created{"c", 3}}, "none"},
      {{cluster_created{"c", 4}, with_store}, "none"},
      {{cluster_created{"c", 4}, metadata::remote_root_added{"root"}}, "none"},
      {{cluster_created{"c", 4}}, "compacted"},
      {{cluster_created{"c", 3}, with_store, feature_level_set{"jackdaw.metadata.version", 4}}, "compacted"}};
  for (const auto& [records, expected] : cases) {
    c_ = {};
    c_.apply(records);
    upgrade();
    EXPECT_EQ(backups(), expected) << "the last record is " << metadata::name_of(records.back());
  }
}

TEST_F(metadata_upgrade, keeps_a_dynamic_selection_of_backups) {
  c_.config(config_resource::broker, "", backup_setting, "none");
  upgrade_tiered_cluster();
  EXPECT_EQ(backups({{undo_setting, "1000"}}), "none");
}

TEST_F(metadata_upgrade, a_static_setting_or_an_undo_period_starts_backups) {
  upgrade_tiered_cluster();
  const auto* key = find_key(config_scope::broker, backup_setting);
  EXPECT_EQ(canonical(*key, cluster_configs().at(backup_setting)), "none") << "as 0.5.0 reads it";
  EXPECT_EQ(backups({{backup_setting, "compacted"}}), "compacted");
  EXPECT_EQ(backups({{undo_setting, "1000"}}), "all");
  set(undo_setting, "1000");
  EXPECT_EQ(backups(), "all");
  EXPECT_EQ(backups({{backup_setting, "none"}}), "none");
  set(undo_setting, "0");
  EXPECT_EQ(backups(), "none");
}

TEST_F(metadata_upgrade, an_explicit_none_overrides_an_undo_period) {
  upgrade_tiered_cluster();
  set(backup_setting, "none");
  EXPECT_EQ(backups({{undo_setting, "1000"}}), "none");
}

TEST_F(metadata_upgrade, replacing_all_configs_starts_no_backups) {
  upgrade_tiered_cluster();
  const auto request = request_to_set<protocol::alter_configs_request>("log.retention.ms", "5");
  c_.apply(alter_configs(c_.image(), request, {}).records);
  EXPECT_EQ(cluster_configs().at("log.retention.ms"), "5");
  EXPECT_EQ(backups(), "none");
}

}  // namespace
}  // namespace jackdaw::controller::metadata_upgrade_test
