#include "jackdaw/metadata/group_changes.hpp"
#include "source_cluster.hpp"

namespace jackdaw::restore {
namespace {

class restore_plan : public source_cluster {
 public:
  void run(std::vector<broker_id> brokers = {}) {
    ASSERT_TRUE(take_snapshot(next_image()));
    planned = make_plan(load_snapshot(store, "root").value(), run_survey().value(), std::move(brokers), {99}).value();
    restored = metadata::image_from_snapshot({}, planned.records).value();
  }
  template <class Record>
  std::vector<Record> all() const {
    std::vector<Record> found;
    for (const auto& r : planned.records) {
      if (const auto* match = std::get_if<Record>(&r)) found.push_back(*match);
    }
    return found;
  }
  static metadata::committed_offset at(const char* topic, int value) {
    return {topic, {}, p0, offset{value}, leader_epoch{3}, "", {}};
  }

  plan planned;
  metadata::image_ptr restored;
};

TEST_F(restore_plan, keeps_assignments_unless_the_brokers_differ) {
  run();
  EXPECT_TRUE(restored->find_partition(orders, p0)->isr == builder.current().find_partition(orders, p0)->replicas);
  EXPECT_EQ(planned.empty_topics, std::set<std::string>{"local"});
  EXPECT_EQ(planned.static_retention_topics, std::set<std::string>{"orders"});
  run({broker_id{7}, broker_id{8}});
  std::map<int, int> leaders;
  for (int p = 0; p < 12; ++p) ++leaders[restored->find_partition(orders, partition_id{p})->replicas[0].value()];
  EXPECT_EQ(leaders, (std::map<int, int>{{7, 6}, {8, 6}}));
  EXPECT_EQ(restored->brokers().size(), 2U);
  EXPECT_EQ(planned.reduced_topics.size(), 2U);
  EXPECT_FALSE(make_plan(load_snapshot(store, "root").value(), {}, {broker_id{7}, broker_id{7}}, {}));
}

TEST_F(restore_plan, accounts_for_allocations_and_recoveries_after_the_snapshot) {
  auto state = *builder.current().find_partition(orders, p0);
  state.is_unallocated = true;
  add(metadata::partition_changed{orders, p0, state});
  upload(0, 10, 3'000'004);
  run();
  EXPECT_FALSE(restored->find_partition(orders, p0)->is_unallocated);
  EXPECT_EQ(restored->find_partition(local, p0)->leader_epoch.value(), 5'000'000);
  EXPECT_EQ(restored->next_producer_id().value(), 5'500'000'000'000);
}

TEST_F(restore_plan, omits_per_broker_configs_and_the_permission_to_delete) {
  constexpr auto type = metadata::config_resource::broker;
  add(metadata::config_changed{type, "", "jackdaw.remote.storage.delete.inherited", "true"});
  add(metadata::config_changed{type, "", "log.retention.ms", "-1"});
  add(metadata::config_changed{type, "1", "cordoned.log.dirs", "*"});
  run();
  EXPECT_EQ(restored->configs(type, ""), (metadata::config_map{{"log.retention.ms", "-1"}}));
  EXPECT_EQ(restored->all_configs().size(), 1U);
  EXPECT_EQ(planned.omitted_configs.size(), 2U);
  EXPECT_TRUE(planned.static_retention_topics.empty());
}

TEST_F(restore_plan, pauses_links_and_keeps_their_mirrors) {
  add_link();
  auto after_failback = at("orders", 0);
  after_failback.committed_at = timestamp_ms{60};
  others = {metadata::offsets_committed{"g", {at("orders", 0), after_failback}}};
  run();
  EXPECT_TRUE(restored->find_link("dr")->is_paused);
  EXPECT_EQ(restored->find_link("dr")->settings, (metadata::config_map{{"bootstrap.servers", "a:1"}}));
  EXPECT_EQ(planned.paused_links, std::vector<std::string>{"dr"});
  EXPECT_EQ(planned.omitted_configs,
            (std::vector<std::string>{"link dr: sasl.password", "link dr: ssl.keystore.content"}));
  EXPECT_TRUE(*restored->find_mirror(orders) == *builder.current().find_mirror(orders));
  EXPECT_TRUE(restored->skipped_producer_ids() == builder.current().skipped_producer_ids());
  EXPECT_GT(restored->next_producer_id(), restored->skipped_producer_ids().end);
  const auto offsets = all<metadata::offsets_committed>().at(0).offsets;
  EXPECT_TRUE(offsets.at(0).is_mirrored);
  EXPECT_FALSE(offsets.at(1).is_mirrored);
}

TEST_F(restore_plan, clamps_offsets_and_commits_only_decided_transactions) {
  upload(10, 20);
  others = {metadata::offsets_committed{"g", {at("orders", 5), at("orders", 15), at("orders", 25), at("local", 5)}}};
  for (const int id : {11, 12}) {
    metadata::transaction_stored transaction;
    transaction.transactional_id = std::to_string(id);
    transaction.producer_id = producer_id{id};
    transaction.state = id == 11 ? metadata::transaction_state::ongoing : metadata::transaction_state::prepare_commit;
    others.emplace_back(metadata::offsets_pending{"g", producer_id{id}, {at("orders", id)}});
    others.emplace_back(transaction);
  }
  run();
  std::vector<std::int64_t> offsets;
  for (const auto& record : all<metadata::offsets_committed>()) {
    for (const auto& entry : record.offsets) offsets.push_back(entry.offset.value());
  }
  EXPECT_EQ(offsets, (std::vector<std::int64_t>{10, 15, 20, 0, 12}));
  EXPECT_TRUE(all<metadata::offsets_pending>().empty());
  const auto last = all<metadata::transaction_stored>().at(1);
  EXPECT_EQ(last.state, metadata::transaction_state::empty);
  EXPECT_EQ(last.producer_id.value() + 1, restored->next_producer_id().value());
}

TEST_F(restore_plan, forgets_share_acknowledgements_of_lost_records) {
  upload(0, 20);
  constexpr auto done = metadata::share_record_state::acknowledged;
  metadata::share_group_change change;
  change.group.members.emplace_back().member_id = "member";
  auto& state = change.partitions.emplace_back();
  state.topic = orders;
  state.partition = p0;
  state.start = offset{10};
  state.batches = {{offset{15}, offset{24}, done, 1}, {offset{30}, offset{31}, done, 1}};
  others = {metadata::group_changed{std::make_shared<metadata::group_change>(metadata::group_change{"g", change})}};
  run();
  const auto after = std::get<metadata::share_group_change>(all<metadata::group_changed>().at(0).change->what);
  EXPECT_TRUE(after.group.members.empty());
  EXPECT_EQ(after.partitions.at(0).batches.back().last.value(), 19);
  EXPECT_EQ(after.partitions.at(0).complete_count, 5);
}

}  // namespace
}  // namespace jackdaw::restore
