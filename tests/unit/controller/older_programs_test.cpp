// A rolling upgrade: what the controller writes is read by the programs of older releases that are still there.
#include "jackdaw/controller/partitions.hpp"
#include "jackdaw/metadata/compact_records.hpp"
#include "jackdaw/metadata/group_changes.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/metadata/registry_changes.hpp"
#include "support/formats/older_readers.hpp"
#include "walk_support.hpp"

namespace jackdaw::controller {
namespace {

using older_releases::why_first_stops;
using protocol::error_code;

class older_programs : public ::testing::Test {
 protected:
  older_programs() {
    c_.brokers(3).topic("t", 1, {broker_id(1), broker_id(2), broker_id(3)});
    register_without_features(3);
  }

  void register_without_features(int id) {
    auto b = *c_.image().find_broker(broker_id(id));
    b.features.clear();
    c_.apply({b});
  }
  void upgrade(int id) {
    auto b = *c_.image().find_broker(broker_id(id));
    b.features = features_of_registration();
    c_.apply({b});
  }
  // How many records that took.
  std::size_t report(int broker, bool is_lost) {
    protocol::assign_replicas_to_dirs_request asked;
    asked.broker_id = broker_id(broker);
    asked.broker_epoch = c_.epoch_of(broker);
    auto& d = asked.directories.emplace_back();
    d.id = is_lost ? lost_directory : uuid{7, 7};
    auto& t = d.topics.emplace_back();
    t.topic_id = c_.id_of("t");
    t.partitions.emplace_back().partition_index = partition_id(0);
    const auto decided = assign_replicas(c_.image(), asked, c_.config_);
    EXPECT_EQ(why_first_stops(metadata::encode(decided.records)), "");
    c_.apply(decided.records);
    return decided.records.size();
  }
  error_code raise(std::string_view feature, std::int16_t level) {
    protocol::update_features_request asked;
    auto& f = asked.feature_updates.emplace_back();
    f.feature = feature;
    f.max_version_level = level;
    f.upgrade_type = 1;
    return update_features(c_.image(), asked, 1, c_.config_).reply.outcome.code;
  }
  std::string now() const { return text(c_.state("t")); }

  walking_cluster c_;
};

TEST_F(older_programs, follow_what_becomes_of_lost_replicas) {
  EXPECT_EQ(report(1, true), 1U);
  EXPECT_EQ(now(), "leader 2 isr 2,3");
  EXPECT_TRUE(c_.state("t").lost_replicas.empty()) << "their snapshots would be without it";
  EXPECT_EQ(report(1, true), 0U) << "it is out already";
  EXPECT_EQ(report(1, false), 0U);
}

TEST_F(older_programs, are_not_waited_for_once_they_are_gone) {
  report(1, true);
  upgrade(3);
  EXPECT_EQ(report(1, true), 1U);
  EXPECT_EQ(c_.state("t").lost_replicas, metadata::broker_list{broker_id(1)});
  EXPECT_EQ(now(), "leader 2 isr 2,3");
}

TEST_F(older_programs, read_on_where_losses_were_noted_before_they_came) {
  upgrade(3);
  report(1, true);
  ASSERT_FALSE(c_.state("t").lost_replicas.empty());
  register_without_features(3);
  EXPECT_EQ(report(2, true), 1U) << "and report() has looked at what that was";
  EXPECT_EQ(c_.state("t").lost_replicas, metadata::broker_list{broker_id(1)});
}

// ---- kinds of records

template <std::size_t... I>
std::vector<metadata::record> one_of_each(std::index_sequence<I...>) {
  return {metadata::record(std::in_place_index<I>)...};
}

// Each kind of record that the first release doesn't know, and the feature without which it isn't written. That can't
// be raised while such a program is registered.
const std::map<std::string, std::string_view> needs{
    {"transaction_stored", transactions_feature},
    {"transaction_removed", transactions_feature},
    {"offsets_pending", transactions_feature},
    {"offsets_settled", transactions_feature},
    {"group_changed", groups_feature},
    {"scram_credential_changed", credentials_feature},
    {"acl_changed", credentials_feature},
    {"delegation_token_changed", credentials_feature},
    {"registry_changed", schemas_feature},
    {"partitions_stored", metadata::format_feature},
    {"remote_root_added", metadata::format_feature},
    {"remote_topic_changed", metadata::format_feature},
    {"remote_log_changed", metadata::format_feature},
    {"remote_deletion_changed", metadata::format_feature},
    {"link_changed", metadata::format_feature},
    {"mirror_changed", metadata::format_feature},
    {"producer_ids_skipped", metadata::format_feature},
    {"remote_claim", metadata::format_feature},
    {"restored_tail_changed", metadata::format_feature},
    {"sessions_revoked", metadata::format_feature},
};

// Every supported release can read the records of the other features.
bool has_level(std::string_view feature) { return feature != credentials_feature && feature != schemas_feature; }

TEST_F(older_programs, know_every_kind_of_record_that_no_feature_stands_for) {
  constexpr auto kinds = std::variant_size_v<metadata::record_kinds>;
  for (auto& r : one_of_each(std::make_index_sequence<kinds>())) {
    const std::string name = metadata::name_of(r);
    if (auto* g = std::get_if<metadata::group_changed>(&r)) g->change = std::make_shared<metadata::group_change>();
    if (auto* s = std::get_if<metadata::registry_changed>(&r))
      s->change = std::make_shared<metadata::registry_change>();
    if (auto* m = std::get_if<metadata::mirror_changed>(&r)) m->mirror = std::make_shared<metadata::mirror_topic>();
    if (auto* c = std::get_if<metadata::config_changed>(&r)) c->name = "t";
    const auto why = why_first_stops(metadata::encode({&r, 1}));
    const auto feature = needs.find(name);
    EXPECT_EQ(why.empty(), feature == needs.end()) << name << ": " << why;
    if (feature == needs.end() || !has_level(feature->second)) continue;
    EXPECT_EQ(raise(feature->second, 1), error_code::invalid_update_version) << name;
  }
  // Their groups are changed by the same kind of record.
  for (const auto feature : {share_groups_feature, streams_feature})
    EXPECT_EQ(raise(feature, 1), error_code::invalid_update_version) << feature;
  upgrade(3);
  for (const auto& [name, feature] : needs)
    EXPECT_EQ(raise(feature, 1) == error_code::none, has_level(feature)) << feature;
}

TEST_F(older_programs, are_refused_by_a_cluster_that_has_what_they_dont_know) {
  c_.apply({metadata::feature_level_set{std::string(transactions_feature), 2}});
  registration r;
  r.id = broker_id(4);
  r.incarnation = uuid{5, 5};
  EXPECT_EQ(register_broker(c_.image(), r, broker_epoch(500), false).reply.outcome.code,
            error_code::unsupported_version);
}

}  // namespace
}  // namespace jackdaw::controller
