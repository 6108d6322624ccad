// Links, and the ACLs and quotas that they copy.
#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/controller/acls.hpp"
#include "link_support.hpp"

namespace jackdaw::controller::cluster_links_test {
namespace {

using link::action;
using link::mirror_change;

class cluster_links : public linked_cluster_test {
 protected:
  static metadata::acl acl_on(metadata::resource_type type, const char* name) {
    using namespace metadata;
    return {type, pattern_type::literal, name, "User:ann", acl_permission::allow, acl_operation::all, "*"};
  }
  std::vector<std::string> copy_acls(const std::vector<metadata::acl>& acls) {
    auto request = request_for(action::update_access);
    request.acls.emplace();
    for (const auto& a : acls) {
      request.acls->push_back({static_cast<std::int8_t>(a.type),
                               a.name,
                               static_cast<std::int8_t>(a.pattern),
                               a.principal,
                               a.host,
                               static_cast<std::int8_t>(a.operation),
                               static_cast<std::int8_t>(a.permission),
                               {}});
    }
    EXPECT_TRUE(send(request).ok());
    std::vector<std::string> names;
    for (const auto& [entry, present] : c_.image().acls()) names.push_back(entry.name);
    return names;
  }
  // Returns the local value, or 0.
  double copy_quota(std::optional<double> value) {
    auto request = request_for(action::update_access);
    request.quotas.emplace();
    if (value) request.quotas->push_back({{{"user", "ann", {}}}, "producer_byte_rate", *value, {}});
    EXPECT_TRUE(send(request).ok());
    const auto* stored = c_.image().quotas().find(ann_);
    return stored != nullptr ? (*stored)->at("producer_byte_rate") : 0;
  }

  metadata::quota_entity ann_{{{"user", "ann"}}};
};

TEST_F(cluster_links, a_dry_run_creates_no_link) {
  auto dry_run = request_for(action::create);
  dry_run.validate_only = true;
  EXPECT_TRUE(send(dry_run).ok());
  EXPECT_TRUE(records_.empty());
}

TEST_F(cluster_links, producer_ids_are_skipped_once_and_leave_room_for_a_recovery) {
  c_.apply({metadata::producer_ids_allocated{{}, {}, producer_id{3000}}});
  for (int i = 0; i < 200; ++i) {
    const auto decided = update_cluster_link({c_.image(), config_, random_}, request_for(action::create));
    const auto skipped = records_of<metadata::producer_ids_skipped>(decided.records).at(0);
    EXPECT_EQ(skipped.first.value(), 3000);
    EXPECT_GE(skipped.end.value(), std::int64_t{1} << 44);
    EXPECT_LT(skipped.end.value() / recovery_producer_id_step + 100, recovery_generation(link::source_epoch_max));
  }
  ASSERT_TRUE(send(action::create).ok() && send(action::remove).ok() && send(action::create).ok());
  EXPECT_TRUE(records_of<metadata::producer_ids_skipped>(records_).empty());
}

TEST_F(cluster_links, create_rejects_invalid_links) {
  auto request = request_for(action::create);
  request.source_cluster_id = "abc";
  expect_rejected(send(request), error_code::invalid_request, "this cluster's ID");
  request.settings.push_back({"ssl.keystore.location", as_bytes("/a"), {}});
  expect_rejected(send(request), error_code::invalid_config, "ssl.keystore.location");
  request.name = "a b";
  expect_rejected(send(request), error_code::invalid_request, "Invalid link name");
  ASSERT_TRUE(send(action::create).ok());
  expect_rejected(send(action::create), error_code::duplicate_resource, "already exists");
}

TEST_F(cluster_links, stale_requests_and_another_source_are_rejected) {
  ASSERT_TRUE(send(action::create).ok());
  auto request = request_for(action::alter);
  request.source_cluster_id = "other";
  expect_rejected(send(request), error_code::invalid_request, "mirrors cluster source");
  request.coordinator_id = broker_id{2};
  expect_rejected(send(request), error_code::not_coordinator, "Broker 2");
  const auto stale = request_for(action::pause);
  ASSERT_TRUE(send(action::remove).ok() && send(action::create).ok());
  expect_rejected(send(stale), error_code::resource_not_found, "re-created");
}

TEST_F(cluster_links, concurrent_changes_do_not_undo_each_other) {
  ASSERT_TRUE(send(action::create).ok());
  const auto adding = [this](std::string_view key) {
    auto request = request_for(action::alter);
    request.previous_settings.push_back({"bootstrap.servers", as_bytes("a:1"), {}});
    request.settings.push_back({key, as_bytes("orders"), {}});
    return request;
  };
  EXPECT_TRUE(send(adding("topics")).ok());
  EXPECT_TRUE(send(adding("topics")).ok()) << "a retry";
  expect_rejected(send(adding("groups")), error_code::coordinator_not_available, "Another request");
  EXPECT_EQ(c_.image().find_link("dr")->settings, (config_map{{"bootstrap.servers", "a:1"}, {"topics", "orders"}}));
}

TEST_F(cluster_links, resume_restarts_stopped_mirrors_but_requires_credentials) {
  ASSERT_TRUE(send(action::create).ok() && update(mirror_change::create).ok() && stop().ok());
  ASSERT_TRUE(send(action::pause).ok() && send(action::resume).ok());
  EXPECT_FALSE(c_.image().find_link("dr")->is_paused);
  EXPECT_EQ(mirror().state, metadata::mirror_state::mirroring);
  auto restored = std::make_shared<metadata::cluster_link>(*c_.image().find_link("dr"));
  restored->settings["security.protocol"] = "SASL_SSL";
  c_.apply({metadata::link_changed{"dr", restored}});
  expect_rejected(send(action::resume), error_code::invalid_config, "Missing SASL credentials");
  EXPECT_TRUE(update({update_of(mirror_change::fail_over)}, action::failover).ok());
}

TEST_F(cluster_links, a_link_is_deleted_only_without_read_only_mirrors) {
  ASSERT_TRUE(send(action::create).ok() && update(mirror_change::create).ok());
  expect_rejected(send(action::remove), error_code::invalid_request, "1 mirror topic(s): orders");
  ASSERT_TRUE(update(mirror_change::promote).ok() && send(action::remove).ok());
  EXPECT_TRUE(c_.image().links().empty());
  EXPECT_EQ(mirror().source_cluster_id, "source");
}

TEST_F(cluster_links, acls_follow_without_removing_local_ones_or_granting_the_cluster) {
  using enum metadata::resource_type;
  using names = std::vector<std::string>;
  ASSERT_TRUE(send(action::create).ok());
  c_.apply({metadata::acl_changed{acl_on(topic, "local")}});
  const std::vector source{acl_on(topic, "copied"), acl_on(topic, "local"), acl_on(cluster, "kafka-cluster")};
  EXPECT_EQ(copy_acls(source), (names{"copied", "local"}));
  copy_acls(source);
  EXPECT_TRUE(records_.empty());
  EXPECT_EQ(copy_acls({}), names{"local"});
}

TEST_F(cluster_links, a_deleted_local_acl_does_not_return) {
  using names = std::vector<std::string>;
  const auto own = acl_on(metadata::resource_type::group, "billing");
  c_.apply({metadata::acl_changed{own}});
  auto creation = request_for(action::create);
  creation.settings.push_back({"sync.acls", as_bytes("true"), {}});
  ASSERT_TRUE(send(creation).ok());
  EXPECT_EQ(copy_acls({own}), names{"billing"});
  protocol::delete_acls_request deletion;
  deletion.filters.push_back({1, "billing", 1, std::nullopt, std::nullopt, 1, 1, {}});
  commit(delete_acls(c_.image(), deletion));
  EXPECT_EQ(copy_acls({own}), names{});
  c_.apply({metadata::acl_changed{own}});
  EXPECT_EQ(copy_acls({own}), names{"billing"});
  EXPECT_EQ(copy_acls({}), names{"billing"});
}

TEST_F(cluster_links, an_acl_stays_while_another_link_has_it) {
  using names = std::vector<std::string>;
  const auto shared = acl_on(metadata::resource_type::topic, "shared");
  ASSERT_TRUE(send(action::create).ok());
  auto other = std::make_shared<metadata::cluster_link>(*c_.image().find_link("dr"));
  other->id = {5, 5};
  other->mirrored_acls.push_back({shared});
  copy_acls({shared});
  c_.apply({metadata::link_changed{"other", other}});
  EXPECT_EQ(copy_acls({}), names{"shared"});
  copy_acls({shared});
  c_.apply({metadata::link_changed{"other", nullptr}});
  EXPECT_EQ(copy_acls({}), names{});
}

TEST_F(cluster_links, quotas_follow_until_they_are_changed_here) {
  ASSERT_TRUE(send(action::create).ok());
  EXPECT_EQ(copy_quota(100), 100);
  EXPECT_EQ(copy_quota(std::nullopt), 0);
  EXPECT_EQ(copy_quota(-5), 0);
  EXPECT_EQ(copy_quota(100), 100);
  EXPECT_EQ(copy_quota(200), 200);
  c_.apply({metadata::client_quota_changed{ann_, "producer_byte_rate", 50.0}});
  EXPECT_EQ(copy_quota(300), 50);
  EXPECT_EQ(copy_quota(std::nullopt), 50);
}

}  // namespace
}  // namespace jackdaw::controller::cluster_links_test
