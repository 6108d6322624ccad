// Groups and committed offsets that Kafka wrote, in both directions.
#include <random>

#include "group_state_fixture.hpp"
#include "jackdaw/protocol/messages/consumer_group_current_member_assignment_value.hpp"
#include "jackdaw/protocol/messages/consumer_group_regular_expression_value.hpp"
#include "jackdaw/protocol/messages/group_metadata_value.hpp"
#include "jackdaw/protocol/messages/offset_commit_value.hpp"

namespace jackdaw::migration {
namespace {

TEST_F(group_state_test, exports_the_bytes_that_kafka_wrote) {
  // The other types contain Kafka's hashes and timestamps.
  const std::set<std::int16_t> exact_types{1, 2, 5, 7, 8, 19, 21, 22, 23};
  for (const auto* group :
       {"offsets-only", "classic", "consumer", "consumer-revoking", "regex", "static", "mixed", "streams"}) {
    ASSERT_TRUE(load(group));
    const auto ours = exported();
    EXPECT_EQ(ours.size(), from_kafka(group).size()) << group;
    for (const auto& theirs : from_kafka(group)) {
      const auto match = std::ranges::find(ours, theirs.key, &coordinator::state_record::key);
      ASSERT_NE(match, ours.end()) << group;
      EXPECT_TRUE(!exact_types.contains(prefix_of(theirs.key)) || match->value == theirs.value)
          << group << " type " << prefix_of(theirs.key);
    }
    EXPECT_EQ(codes(), "") << group;
  }
}

TEST_F(group_state_test, round_trip_preserves_the_state) {
  for (const auto& [group, bytes] : kafka_group_records) {
    if (group == "app-join") continue;
    ASSERT_TRUE(load(group));
    const auto before = table.share();
    ASSERT_TRUE(load(group, exported()));
    EXPECT_TRUE(table == before) << group;
  }
}

TEST_F(group_state_test, stable_members_continue_without_a_rebalance) {
  for (const auto& [group, member] : {std::pair("consumer", "a"), {"regex", "a"}, {"static", "a"}, {"mixed", "b"}}) {
    ASSERT_TRUE(load(group));
    const auto epoch = consumer_state().find(member)->epoch;
    EXPECT_EQ(consumer_heartbeat(member).epoch, epoch) << group;
    EXPECT_EQ(consumer_state().head().group_epoch, epoch) << group;
  }
  ASSERT_TRUE(load("streams"));
  EXPECT_EQ(streams_heartbeat("a").member_epoch, 3);
  EXPECT_EQ(streams_state().head().group_epoch, 3);
  ASSERT_TRUE(load("classic"));
  EXPECT_EQ(core->classic.heartbeat(loaded, {table.find(loaded)->stored()->members.at(0).member_id, "i", 1}, now),
            error_code::none);
}

TEST_F(group_state_test, empty_groups_keep_their_epochs) {
  for (const auto* group : {"consumer-empty", "streams-empty"}) {
    ASSERT_TRUE(load(group));
    EXPECT_EQ(epoch_of(*table.find(group)->kind()), 3);
    EXPECT_EQ(empty_since(*table.find(group)->kind()), now.wall);
    EXPECT_EQ(committed(group, 0), 7);
  }
}

TEST_F(group_state_test, assigns_partitions_that_kafka_had_not_noticed) {
  create_topics(topic_id, 5);
  ASSERT_TRUE(load("regex"));
  EXPECT_EQ(consumer_heartbeat("a").assigned, list({0, 1, 2, 3, 4}));
}

TEST_F(group_state_test, unresolved_regular_expression_causes_a_rebalance) {
  auto records = from_kafka("regex");
  std::erase_if(records, [](const auto& r) { return static_cast<kind>(prefix_of(r.key)) == kind::consumer_pattern; });
  ASSERT_TRUE(load("regex", records));
  EXPECT_GT(consumer_state().head().group_epoch, consumer_state().head().assignment_epoch);
}

TEST_F(group_state_test, consumer_revocation_continues) {
  ASSERT_TRUE(load("consumer-revoking"));
  consumer_heartbeat("b");
  EXPECT_TRUE(consumer_state().find("b")->assigned.empty());
  EXPECT_EQ(consumer_heartbeat("a").epoch, 3);
  EXPECT_EQ(consumer_heartbeat("b").assigned, list({2, 3}));
}

TEST_F(group_state_test, active_task_finishes_becoming_a_standby) {
  ASSERT_TRUE(load("streams-revoking"));
  const auto tasks = [this](const char* id, metadata::task_role role) {
    streams_heartbeat(id);
    return std::ranges::count(streams_state().find(id)->assigned, role, &metadata::held_task::role);
  };
  EXPECT_EQ(tasks("b", metadata::task_role::active), 0);
  EXPECT_EQ(tasks("a", metadata::task_role::standby), 2);
  EXPECT_EQ(tasks("b", metadata::task_role::active), 2);
}

TEST_F(group_state_test, absent_members_time_out) {
  for (const auto& [group, bytes] : kafka_group_records) {
    ASSERT_TRUE(load(group));
    const auto offsets = table.find(group)->offsets().size();
    advance(300'001);
    store();
    EXPECT_TRUE(table.occupied().empty()) << group;
    EXPECT_EQ(table.find(group)->offsets().size(), offsets) << group;
  }
}

TEST_F(group_state_test, reads_all_offset_and_classic_group_versions) {
  for (std::int16_t version = 0; version <= 4; ++version) {
    auto records = from_kafka("classic");
    auto& commit_record = record_of(records, kind::offset_commit);
    auto value = decoded<protocol::offset_commit_value>(commit_record);
    value.expire_timestamp = 99;
    commit_record.value = coordinator::value_of(value, version);
    auto& group_record = record_of(records, kind::classic_group);
    group_record.value = coordinator::value_of(decoded<protocol::group_metadata_value>(group_record), version);
    ASSERT_TRUE(load("classic", records));
    const coordinator::stored_offset expected{topic_id,
                                              offset{7},
                                              "note",
                                              timestamp_ms{value.commit_timestamp},
                                              timestamp_ms{version == 1 ? 99 : -1},
                                              leader_epoch{version >= 3 ? 0 : -1}};
    EXPECT_EQ(table.find(loaded)->offsets().begin().value(), expected) << version;
    EXPECT_EQ(table.find(loaded)->stored()->members.at(0).rebalance_timeout_ms, 300'000);
  }
}

TEST_F(group_state_test, member_epoch_replaces_missing_assignment_epochs) {
  auto records = from_kafka("consumer");
  auto& current = record_of(records, kind::consumer_member_current, "a");
  auto value = decoded<protocol::consumer_group_current_member_assignment_value>(current);
  value.assigned_partitions.at(0).assignment_epochs.emplace();
  current.value = coordinator::value_of(value);
  ASSERT_TRUE(load("consumer", records));
  EXPECT_THAT(consumer_state().find("a")->since_epochs, ::testing::ElementsAre(3, 3));
}

TEST_F(group_state_test, drops_offsets_of_recreated_topics) {
  ASSERT_TRUE(load("offsets-only"));
  create_topics(uuid{9, 9}, 4);
  EXPECT_TRUE(exported().empty());
  ASSERT_TRUE(load("offsets-only"));
  EXPECT_EQ(committed(loaded, 0), std::nullopt);
  EXPECT_EQ(committed(loaded, 1), 7);  // version 1 has no topic ID
  EXPECT_EQ(codes(), "offsets_of_deleted_topics");
}

TEST_F(group_state_test, ignores_obsolete_records_and_rejects_unknown_ones) {
  const auto load_with = [this](int type, int version) {
    auto records = from_kafka("classic");
    records.push_back(record_of(records, kind::classic_group));
    records.back().key[1] = static_cast<std::byte>(type);
    records.back().value[1] = static_cast<std::byte>(version);
    return load("classic", records);
  };
  for (const int type : {4, 9, 18}) {
    ASSERT_TRUE(load_with(type, 0));
    EXPECT_NE(live("classic"), nullptr);
  }
  for (const auto& [type, version] : {std::pair(24, 0), {1, 5}, {2, 5}, {3, 1}, {23, 1}})
    EXPECT_EQ(load_with(type, version).error().code, errc::unsupported);
  EXPECT_EQ(load_with(1, 3).error().code, errc::corrupt);
}

TEST_F(group_state_test, latest_group_type_wins) {
  for (const auto& [before, after] : {std::pair("classic", "streams"), {"consumer", "classic"}}) {
    auto records = from_kafka(before);
    for (const auto& r : from_kafka(after)) records.push_back(r);
    ASSERT_TRUE(load("g", records));
    EXPECT_STREQ(coordinator::names_of(table.find("g")).type, after);
  }
}

TEST_F(group_state_test, removes_a_conflicting_or_invalid_member) {
  auto records = from_kafka("consumer");
  record_of(records, kind::consumer_member_current, "b").value =
      record_of(records, kind::consumer_member_current, "a").value;
  auto truncated = from_kafka("consumer");
  record_of(truncated, kind::consumer_member, "b").value.resize(5);
  for (const auto& input : {records, truncated}) {
    ASSERT_TRUE(load("consumer", input));
    EXPECT_EQ(codes(), "group_members_removed");
    EXPECT_EQ(consumer_heartbeat("a").assigned, list({0, 1, 2, 3}));
    EXPECT_EQ(table.find(loaded)->offsets().size(), 2U);
  }
}

TEST_F(group_state_test, corrupt_membership_keeps_offsets_and_a_working_group) {
  std::mt19937 random(66);
  for (int round = 0; round < 200; ++round) {
    for (const std::string group : {"classic", "consumer-revoking", "mixed", "regex", "static", "streams-revoking"}) {
      SCOPED_TRACE(group + " " + std::to_string(round));
      auto records = from_kafka(group);
      const auto is_offset = [](const auto& r) { return prefix_of(r.key) == 1; };
      std::erase_if(records, [&](const auto& r) { return !is_offset(r) && random() % 16 == 0; });
      auto& victim = records[random() % records.size()];
      const auto position = 2 + random() % (victim.value.size() - 2);
      if (!is_offset(victim)) victim.value[position] ^= static_cast<std::byte>(1U << (random() % 8));
      ASSERT_TRUE(load(group, records));
      ASSERT_EQ(std::ssize(table.find(group)->offsets()), std::ranges::count_if(records, is_offset));
      exported();
      if (live(group) != nullptr) live(group)->check();
      const std::string_view type = coordinator::names_of(table.find(group)).type;
      for (const auto* id : {"a", "b", "a", "b"}) {
        if (type == "consumer" && consumer_state().find(id) != nullptr) consumer_heartbeat(id);
        if (type == "streams" && streams_state().find(id) != nullptr) streams_heartbeat(id);
      }
      ASSERT_TRUE(core->groups.take_broken().empty());
    }
  }
}

TEST_F(group_state_test, export_forces_a_pending_classic_rebalance) {
  ASSERT_TRUE(load("classic"));
  auto group = *table.find(loaded)->stored();
  group.is_unsettled = true;
  group.members.at(0).subscription.resize(1 << 20);
  table.replay(group);
  EXPECT_EQ(decoded<protocol::group_metadata_value>(exported().front()).generation, group.generation + 1);
  EXPECT_EQ(codes(), "group_record_too_large");
}

TEST_F(group_state_test, export_does_not_shorten_offset_retention) {
  ASSERT_TRUE(load("classic"));
  table.replay(metadata::group_stored{loaded, "consumer", 2, {}, {}, timestamp_ms{5}, {}});
  const auto committed_at = table.find(loaded)->offsets().begin().value().committed_at;
  EXPECT_EQ(decoded<protocol::group_metadata_value>(exported().front()).current_state_timestamp, committed_at.value);
  now.wall = add_ms(committed_at, 1'000'000);
  ASSERT_TRUE(load("consumer-empty"));
  EXPECT_EQ(decoded<protocol::offset_commit_value>(exported().back()).commit_timestamp, now.wall.value);
}

TEST_F(group_state_test, export_resolves_regular_expressions_to_assigned_topics) {
  create_topics(topic_id, 4, "top-secret");
  ASSERT_TRUE(load("regex"));
  auto records = exported();
  EXPECT_THAT(
      decoded<protocol::consumer_group_regular_expression_value>(record_of(records, kind::consumer_pattern)).topics,
      ::testing::ElementsAre("t"));
}

TEST_F(group_state_test, export_omits_a_topology_whose_order_is_unknown) {
  ASSERT_TRUE(load("app-join"));
  EXPECT_THAT(streams_state().topology()->subtopologies.at(0).copartitioned.at(0), ::testing::ElementsAre("e", "t"));
  const auto records = exported();
  EXPECT_EQ(codes(), "streams_topology_omitted");
  ASSERT_TRUE(load("app-join", records));
  EXPECT_EQ(streams_state().topology(), nullptr);
  EXPECT_EQ(streams_state().head().group_epoch, 3);
}

}  // namespace
}  // namespace jackdaw::migration
