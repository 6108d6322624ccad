#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "export/export_checks.hpp"
#include "export/saved_copy.hpp"
#include "export_fixture.hpp"
#include "jackdaw/metadata/format_version.hpp"

namespace jackdaw::migration::exporting {
namespace {

export_plan plan_of(std::int32_t node, const stored_cluster& stored, const cluster_copy* shared = nullptr,
                    bool is_clean = true) {
  return plan_export({node_config(node), stored, shared, is_clean}).value();
}

metadata::partition_state offsets_state(const export_plan& plan) { return *plan.image->find_partition(offsets_id, p0); }

metadata::transaction_stored transaction_in(metadata::transaction_state state) {
  metadata::transaction_stored t;
  t.transactional_id = "payments";
  t.producer_id = producer_id{5};
  t.producer_epoch = producer_epoch{1};
  t.timeout_ms = 1000;
  t.state = state;
  t.partitions = {{"orders", orders_id, p0}};
  return t;
}

TEST(export_plan, metadata_epochs_are_unique_and_ordered_like_raft_logs) {
  auto stored = stopped_cluster({1, 2, 3});
  std::optional<leader_epoch> previous;
  // The third log is a former leader's, with the longest uncommitted tail that is accepted.
  for (const auto& [term, index] : {std::pair{3, 5000}, {3, 5001}, {3, 6023}, {4, 5001}, {4, 5002}}) {
    stored = stopped_cluster({1, 2, 3});
    apply_at(stored, term, index);
    stored.committed = raft_index{5000};
    for (const auto node : {1, 2, 3}) {
      const auto plan = plan_of(node, stored);
      EXPECT_EQ(blocker_codes(plan.found), "");
      EXPECT_TRUE(previous < plan.metadata_epoch && plan.metadata_epoch < plan.quorum_epoch);
      EXPECT_EQ(plan_of(node, stored, &stored.copy).metadata_epoch, plan.metadata_epoch);
      previous = plan.metadata_epoch;
    }
  }
  apply_at(stored, 4, std::int64_t{1} << 40U);
  const auto shared = plan_of(1, stored, &stored.copy);
  EXPECT_TRUE(previous < shared.metadata_epoch);
  EXPECT_FALSE(is_elected_epoch(shared.metadata_epoch.value_or(leader_epoch{})));
  EXPECT_TRUE(is_elected_epoch(shared.quorum_epoch + 1));
}

TEST(export_plan, requires_shared_metadata_if_epochs_cannot_order_the_logs) {
  for (const auto& [index, committed] : {std::pair{6024, 5000}, {1 << 27, 1 << 27}}) {
    auto stored = stopped_cluster({1, 2, 3});
    apply_at(stored, 3, index);
    stored.committed = raft_index{committed};
    EXPECT_EQ(blocker_codes(plan_of(1, stored).found), "needs_shared_metadata");
    EXPECT_EQ(blocker_codes(plan_of(1, stored, &stored.copy).found), "");
    stored.copy.voters.resize(1);
    EXPECT_EQ(blocker_codes(plan_of(1, stored).found), "");
  }
}

TEST(export_plan, a_voter_with_a_replaced_disk_requires_shared_metadata) {
  auto stored = stopped_cluster({1, 2, 3});
  stored.is_voter = false;
  EXPECT_EQ(blocker_codes(plan_of(1, stored).found), "needs_shared_metadata");
}

TEST(export_plan, a_combined_node_leads_with_its_own_copy) {
  const auto stored = stopped_cluster({1, 2, 3});
  const auto replica = plan_of(2, stored);
  const auto other = plan_of(3, stored);
  EXPECT_THAT(offsets_state(replica).isr.all(), ::testing::ElementsAre(b2));
  EXPECT_TRUE(offsets_state(replica).removing_replicas.empty());
  EXPECT_THAT(offsets_state(other).isr.all(), ::testing::ElementsAre(b3));
  EXPECT_THAT(offsets_state(other).removing_replicas.all(), ::testing::ElementsAre(b3));
  EXPECT_EQ(offsets_state(plan_of(2, stored, &stored.copy)), offsets_state(replica));
  EXPECT_NE(replica.state_epoch, other.state_epoch);
  EXPECT_GT(offsets_state(replica).leader_epoch, other.state_epoch);
}

TEST(export_plan, a_dedicated_controller_selects_a_settled_broker_that_is_not_a_voter) {
  auto stored = stopped_cluster({1, 10});
  stored.settled_brokers = {b1, b3};
  EXPECT_EQ(blocker_codes(plan_of(10, stored).found), "needs_shared_metadata");
  stored.settled_brokers = {b1, b2};
  EXPECT_EQ(blocker_codes(plan_of(10, stored).found), "");
  EXPECT_THAT(offsets_state(plan_of(10, stored)).isr.all(), ::testing::ElementsAre(b2));
}

TEST(export_plan, a_broker_of_a_dedicated_controller_needs_its_shutdown_record) {
  auto stored = stopped_cluster({10});
  EXPECT_EQ(blocker_codes(plan_of(1, stored).found), "needs_shared_metadata");
  apply_at(stored, 3, 5001,
           {metadata::broker_changed{b1, broker_epoch{1}, false, true},
            metadata::broker_changed{b2, broker_epoch{1}, false, true}});
  EXPECT_EQ(blocker_codes(plan_of(1, stored).found), "");
  EXPECT_EQ(blocker_codes(plan_of(3, stored).found), "");
  EXPECT_EQ(blocker_codes(plan_of(1, stored, nullptr, false).found), "needs_shared_metadata");
  EXPECT_FALSE(plan_of(1, stored).metadata_epoch);
}

// Brokers 1 and 3 have shut down, at the feature level that has partial copies.
stored_cluster cluster_with_partial_copies() {
  auto stored = stopped_cluster({10});
  apply_at(stored, 3, 5001,
           {metadata::feature_level_set{std::string(metadata::format_feature), metadata::format_level},
            metadata::broker_changed{b1, broker_epoch{1}, false, true},
            metadata::broker_changed{b3, broker_epoch{1}, false, true}});
  return stored;
}

TEST(export_plan, a_broker_with_a_full_copy_leads_partitions_of_which_it_is_no_replica) {
  auto stored = cluster_with_partial_copies();
  EXPECT_EQ(blocker_codes(plan_of(10, stored).found), "needs_shared_metadata");
  stored.settled_brokers = {b3};
  const auto controller = plan_of(10, stored);
  EXPECT_EQ(blocker_codes(controller.found), "");
  EXPECT_THAT(offsets_state(controller).isr.all(), ::testing::ElementsAre(b3));
  EXPECT_THAT(offsets_state(controller).removing_replicas.all(), ::testing::ElementsAre(b3));
  EXPECT_TRUE(offsets_state(plan_of(3, stored)).replicas.contains(b3)) << "the broker must write the partition";
}

TEST(export_plan, a_partial_copy_requires_shared_metadata_if_it_may_be_selected) {
  const auto full = cluster_with_partial_copies();
  auto stored = cluster_with_partial_copies();
  stored.copy.groups = stored.copy.groups.partial_copy();
  EXPECT_EQ(blocker_codes(plan_of(1, stored).found), "needs_shared_metadata");
  EXPECT_EQ(blocker_codes(plan_of(10, stored).found), "needs_shared_metadata");
  EXPECT_EQ(blocker_codes(plan_of(1, stored, &full.copy).found), "");
  stored.ineligible_brokers = {b1};
  EXPECT_EQ(blocker_codes(plan_of(1, stored).found), "");
}

TEST(export_plan, all_nodes_create_the_same_missing_topics_and_markers) {
  auto stored = stopped_cluster({1, 2, 3});
  apply_at(stored, 7000, 5001, {transaction_in(metadata::transaction_state::prepare_commit)});
  EXPECT_EQ(blocker_codes(plan_of(1, stored).found), "needs_shared_metadata");
  stored.copy.voters.resize(1);
  const auto plan = plan_of(2, stored, &stored.copy);
  EXPECT_TRUE(*plan.image == *plan_of(3, stored, &stored.copy).image);
  EXPECT_EQ(plan.markers.size(), 1U);
  EXPECT_GT(plan.image->find_partition(orders_id, p0)->leader_epoch, leader_epoch{2});
  const auto* topic = plan.image->find_topic("__transaction_state");
  ASSERT_NE(topic, nullptr);
  EXPECT_GT(topic->partition(partition_id{49}).leader_epoch, leader_epoch{7000});
}

TEST(export_checks, rejects_stale_and_foreign_metadata) {
  auto stored = stopped_cluster({1, 2, 3});
  auto saved = stopped_cluster({1, 2, 3});
  const auto code = [&](const char* cluster) {
    return check_source({node_config(1), stored, &saved.copy}, cluster).value_or(finding{}).code;
  };
  EXPECT_EQ(code("cluster"), "");
  EXPECT_EQ(code("another"), "foreign_metadata");
  apply_at(stored, 3, 5009);
  EXPECT_EQ(code("cluster"), "stale_metadata");
  apply_at(saved, 4, 5001);
  EXPECT_EQ(code("cluster"), "");
}

TEST(export_checks, names_the_quorum_settings_that_kafka_needs) {
  auto stored = stopped_cluster({1, 2});
  auto config = node_config(1);
  const auto check = [&] { return check_quorum({config, stored}, uuid{9, 1}); };
  EXPECT_TRUE(check().empty());
  stored.copy.voters[1].directory = {};
  EXPECT_THAT(check().at(0).fix, ::testing::HasSubstr("controller.quorum.voters=1@localhost:9093,2@localhost:9093"));
  config.controller_quorum_voters = {{b2, "localhost", 9093}, {b3, "localhost", 9093}};
  EXPECT_EQ(blocker_codes(check()), "quorum_settings");
  config.controller_quorum_voters[1].id = b1;
  EXPECT_TRUE(check().empty());
}

TEST(export_checks, rejects_a_missing_directory_with_an_in_sync_replica) {
  auto stored = stopped_cluster({1});
  auto state = *stored.copy.image->find_partition(orders_id, p0);
  state.directories.set(b1, uuid{9, 5});
  state.directories.set(b2, uuid{9, 6});
  state.isr = {b1};
  apply_at(stored, 3, 5001, {metadata::partition_changed{orders_id, p0, state}});
  EXPECT_TRUE(check_directories(*stored.copy.image, b1, {uuid{9, 1}}));
  EXPECT_FALSE(check_directories(*stored.copy.image, b1, {uuid{9, 5}}));
  EXPECT_FALSE(check_directories(*stored.copy.image, b2, {uuid{9, 2}}));
}

TEST(saved_copy, omits_the_credentials_of_links) {
  auto stored = stopped_cluster({1});
  auto link = std::make_shared<metadata::cluster_link>();
  link->settings = {{"sasl.password", "link-secret"}};
  apply_at(stored, 3, 5001, {metadata::link_changed{"dr", link}});
  const auto file = encode_saved_copy(stored.copy, timestamp_ms{99});
  EXPECT_EQ(as_text(file).find("link-secret"), std::string_view::npos);
  EXPECT_TRUE(decode_saved_copy(file));
}

TEST(saved_copy, round_trips_and_rejects_every_damaged_byte) {
  const auto stored = stopped_cluster({1, 2});
  const auto file = encode_saved_copy(stored.copy, timestamp_ms{99});
  const auto saved = decode_saved_copy(file).value();
  EXPECT_TRUE(*saved.copy.image == *stored.copy.image && saved.copy.groups == stored.copy.groups);
  EXPECT_EQ(to_string(saved.copy.voters), to_string(stored.copy.voters));
  for (std::size_t i = 0; i < file.size(); ++i) {
    auto damaged = file;
    damaged[i] ^= std::byte{1};
    EXPECT_FALSE(decode_saved_copy(damaged));
    EXPECT_FALSE(decode_saved_copy(bytes_view(file).first(i)));
  }
}

}  // namespace
}  // namespace jackdaw::migration::exporting
