// The first election after an import, by the real controller, and the candidates that an export leaves to Kafka.
#include <set>

#include "jackdaw/controller/brokers.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/controller/longest_logs.hpp"
#include "jackdaw/controller/partitions.hpp"
#include "jackdaw/controller/walks.hpp"
#include "jackdaw/metadata/replica_directories.hpp"
#include "metadata_fixture.hpp"

namespace jackdaw::migration {
namespace {

// The parameter is whether ELR is enabled.
class first_leaders : public metadata_fixture, public ::testing::WithParamInterface<bool> {
 protected:
  first_leaders() {
    if (GetParam()) feature(controller::eligible_replicas_feature, 1);
  }

  void register_broker(broker_id id, bool was_clean) {
    const auto previous = was_clean ? image->find_broker(id)->epoch : broker_epoch{};
    const controller::registration request{
        id, {9, 9}, {}, {}, previous, {directory_of(id)}, controller::features_of_registration()};
    image = with_records(image, controller::register_broker(*image, request, epoch, false).records);
    image = with_records(image, controller::reconcile_partitions(*image, config, {}).records);
  }

  void start(broker_id id, bool was_clean) {
    register_broker(id, was_clean);
    unfence(id);
  }

  void unfence(broker_id id) {
    image = with_records(image, controller::unfence_broker(*image, config, id, epoch).records);
    image = with_records(image, controller::reconcile_partitions(*image, config, {}).records);
  }

  void report_corrupt_log(broker_id id) {
    protocol::assign_replicas_to_dirs_request request;
    request.broker_id = id;
    request.broker_epoch = epoch;
    auto& directory = request.directories.emplace_back();
    directory.id = metadata::damaged_directory;
    auto& entry = directory.topics.emplace_back();
    entry.topic_id = topic_id;
    entry.partitions.emplace_back().partition_index = partition_id{0};
    image = with_records(image, controller::assign_replicas(*image, request, config).records);
  }

  // The leaders over all start orders. `stops` has a letter per broker: clean, killed or missing. The higher a broker's
  // ID, the longer its log.
  std::set<int> elected(std::string_view stops) {
    add(type::partition, partition, 2);
    std::vector<node_inventory> nodes;
    for (std::size_t i = 0; i < stops.size(); ++i) {
      if (stops[i] == 'm') continue;
      auto& node = nodes.emplace_back();
      node.node = broker_id{static_cast<int>(i) + 1};
      node.is_broker = true;
      node.was_clean_shutdown = stops[i] == 'c';
    }
    std::set<int> leaders;
    do {
      image = with_records(metadata::image::empty(), initial_records(*imported(), nodes));
      controller::log_extents logs;
      for (const auto& node : nodes) {
        if (do_all_register_first) register_broker(node.node, node.was_clean_shutdown);
      }
      for (const auto& node : nodes) {
        if (!do_all_register_first) register_broker(node.node, node.was_clean_shutdown);
        unfence(node.node);
        if (node.node == corrupt) report_corrupt_log(node.node);
        logs[{topic_id, partition_id{0}}][node.node] = extents.at(node.node.value());
        image = with_records(image, controller::elect_longest(*image, config, logs).records);
      }
      EXPECT_GT(state_in(*image).leader_epoch, partition.leader_epoch);
      leaders.insert(state_in(*image).leader.value());
    } while (std::ranges::next_permutation(nodes, {}, &node_inventory::node).found);
    return leaders;
  }

  // Empty if the export is blocked.
  std::vector<broker_id> exported(const metadata::partition_state& state) {
    const auto out =
        export_metadata(*with_records(imported(), {metadata::partition_changed{topic_id, partition_id{0}, state}}), {});
    if (has_blockers(out.found)) return {};
    image = read(out).value().image;
    EXPECT_EQ((GetParam() ? state_in(*image).last_known_elr : state_in(*image).isr).size(), 1U);
    return eligible_leaders(state_in(*image));
  }

  std::map<int, controller::log_extent> extents{
      {1, {leader_epoch{5}, offset{1}}}, {2, {leader_epoch{5}, offset{2}}}, {3, {leader_epoch{5}, offset{3}}}};
  static constexpr broker_epoch epoch{200};
  bool do_all_register_first = false;
  broker_id corrupt;
  broker_config config;
  metadata::image_ptr image;
};

TEST_P(first_leaders, live_leader_is_trusted_only_after_a_clean_shutdown) {
  EXPECT_EQ(elected("ccc"), std::set{2});
  EXPECT_EQ(elected("ckk"), std::set{1});
  EXPECT_EQ(elected("kkk"), std::set{3});
  EXPECT_EQ(elected("mkk"), std::set{3});
  EXPECT_EQ(elected("kmk"), std::set{3});
}

TEST_P(first_leaders, out_of_sync_replica_does_not_replace_a_missing_one) {
  partition.leader = broker_id{};
  partition.isr = GetParam() ? ids({}) : ids({2});
  if (GetParam()) partition.eligible_leader_replicas = partition.last_known_elr = ids({2});
  EXPECT_EQ(elected("ccc"), std::set{2});
  EXPECT_EQ(elected("cmc"), std::set{-1});
  start(broker_id{2}, true);
  EXPECT_EQ(state_in(*image).leader, broker_id{2});
}

TEST_P(first_leaders, out_of_sync_replica_does_not_win_with_an_epoch_from_before_a_restore) {
  partition.isr = ids({2, 1});
  const controller::log_extent from_8_to_10{leader_epoch{1}, offset{10}, {}, offset{8}};
  extents = {{1, from_8_to_10}, {2, from_8_to_10}, {3, {leader_epoch{900}, offset{6}}}};
  for (const char* shutdowns : {"kkk", "kkc"}) {
    for (const int leader : elected(shutdowns)) EXPECT_TRUE(leader == 1 || leader == 2) << shutdowns << ": " << leader;
  }
}

TEST_P(first_leaders, no_replica_is_elected_if_a_deleted_epoch_decrease_could_change_the_result) {
  partition.leader = broker_id{};
  partition.isr = ids({});
  const controller::log_extent from_8_to_10{leader_epoch{1}, offset{10}, {}, offset{8}};
  extents = {{1, {}}, {2, from_8_to_10}, {3, {leader_epoch{900}, offset{6}}}};
  EXPECT_EQ(elected("kkk"), std::set{-1});
  // Both logs have offset 8, so they have diverged and the later epoch wins.
  extents.at(3).end = offset{9};
  EXPECT_EQ(elected("kkk"), std::set{3});
}

TEST_P(first_leaders, comparison_waits_for_a_member_that_has_registered_but_is_still_fenced) {
  do_all_register_first = true;
  EXPECT_EQ(elected("mkk"), std::set{3});
  partition.isr = ids({2, 3});
  EXPECT_EQ(elected("kkk"), std::set{3});
}

TEST_P(first_leaders, comparison_does_not_wait_for_a_member_with_a_corrupt_log) {
  do_all_register_first = true;
  corrupt = broker_id{1};
  EXPECT_EQ(elected("kkk"), std::set{3});
}

TEST_P(first_leaders, sole_replica_leads_after_a_crash) {
  partition.replicas = ids({2});
  partition.isr = {};
  EXPECT_EQ(elected("kkk"), std::set{2});
  EXPECT_FALSE(state_in(*image).leader_recovering);
}

TEST_P(first_leaders, reassignment_continues) {
  partition.isr = ids({1, 2});
  partition.adding_replicas = ids({3});
  partition.removing_replicas = ids({2});
  EXPECT_EQ(elected("ccc"), std::set{2});
  EXPECT_EQ(exported(state_in(*image)), ids({2}));
  EXPECT_TRUE(state_in(*image).adding_replicas.contains(broker_id{3}));
  EXPECT_TRUE(state_in(*image).removing_replicas.contains(broker_id{2}));
}

TEST_P(first_leaders, replica_in_a_lost_directory_does_not_lead) {
  partition.directories = {uuid{}, kraft::lost_directory, kraft::unassigned_directory};
  EXPECT_EQ(elected("ccc"), (std::set{1, 3}));
}

TEST_P(first_leaders, export_allows_only_complete_replicas) {
  auto state = state_in(*imported());
  EXPECT_EQ(exported(state), GetParam() ? ids({2, 1, 3}) : ids({2}));
  state.leader = broker_id{};
  state.lost_replicas = {broker_id{1}};
  state.directories.set(broker_id{2}, {6, 6});
  EXPECT_EQ(exported(state), ids({3}));
  state.isr = {};
  state.last_known_elr = {broker_id{3}};
  EXPECT_EQ(exported(state), ids({3}));
  state.leader_recovering = true;
  EXPECT_EQ(exported(state), ids({}));
  state.last_known_elr = {};
  state.is_unallocated = true;
  EXPECT_FALSE(exported(state).empty());
}

INSTANTIATE_TEST_SUITE_P(elr, first_leaders, ::testing::Bool());

}  // namespace
}  // namespace jackdaw::migration
