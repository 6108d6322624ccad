// Requests of Kafka Streams applications with the streams protocol (KIP-1071, KIP-1331).
#include "entry/shard_state.hpp"
#include "group_fixture.hpp"
#include "jackdaw/protocol/messages/delete_groups.hpp"
#include "jackdaw/protocol/messages/describe_groups.hpp"
#include "jackdaw/protocol/messages/list_groups.hpp"
#include "jackdaw/protocol/messages/streams_group_describe.hpp"
#include "jackdaw/protocol/messages/streams_group_heartbeat.hpp"
#include "jackdaw/protocol/messages/streams_group_topology_description_update.hpp"

namespace jackdaw::testing {
namespace {

using protocol::streams_group_heartbeat_request;
using protocol::streams_group_heartbeat_response;

class streams_groups_test : public group_test {
 protected:
  streams_groups_test() : b(2, {"group.streams.initial.rebalance.delay.ms=0"}) {}

  // Counts the words of "lines" by way of a repartition topic.
  static streams_group_heartbeat_request joins(std::string_view member_id) {
    streams_group_heartbeat_request r;
    r.group_id = "app";
    r.member_id = member_id;
    r.rebalance_timeout_ms = 60'000;
    r.process_id = "p";
    r.active_tasks.emplace();
    r.standby_tasks.emplace();
    r.warmup_tasks.emplace();
    auto& t = r.topology.emplace(streams_group_heartbeat_request::topology_entry{});
    auto& split = t.subtopologies.emplace_back();
    split.subtopology_id = "0";
    split.source_topics = {"lines"};
    split.repartition_sink_topics = {"app-words"};
    auto& count = t.subtopologies.emplace_back();
    count.subtopology_id = "1";
    count.repartition_source_topics.emplace_back().name = "app-words";
    auto& changelog = count.state_changelog_topics.emplace_back();
    changelog.name = "app-counts";
    changelog.topic_configs.push_back({"cleanup.policy", "compact", {}});
    return r;
  }
  streams_group_heartbeat_response ask(const streams_group_heartbeat_request& r, std::int16_t version = 1) {
    return b.call<streams_group_heartbeat_response>(version, r);
  }
  // Once its own topics are there.
  std::int32_t run_alone(std::string_view member_id) {
    create_topic(b, "lines", 2);
    ask(joins(member_id));
    const auto told = ask(joins(member_id));
    EXPECT_EQ(told.error_code, error_code::none);
    EXPECT_TRUE(told.active_tasks && told.active_tasks->size() == 2U);
    return told.member_epoch;
  }
  auto describe(bool with_graph = false) {
    protocol::streams_group_describe_request asked;
    asked.group_ids = {"app"};
    asked.include_topology_description = with_graph;
    return b.call<protocol::streams_group_describe_response>(1, asked);
  }

  test_broker b;
};

TEST_F(streams_groups_test, internal_topics_are_made_with_what_the_application_asks_for) {
  const auto without = ask(joins("m"));
  ASSERT_TRUE(without.status && !without.status->empty());
  EXPECT_EQ(without.status->front().status_code, 1) << "MISSING_SOURCE_TOPICS";
  create_topic(b, "lines", 3);
  const auto first = ask(joins("m"));
  ASSERT_TRUE(first.status && !first.status->empty());
  EXPECT_EQ(first.status->front().status_code, 3) << "MISSING_INTERNAL_TOPICS";
  const auto second = ask(joins("m"));
  EXPECT_TRUE(second.status && second.status->empty());
  ASSERT_TRUE(second.active_tasks.has_value());
  for (const auto& tasks : *second.active_tasks) EXPECT_EQ(tasks.partitions.size(), 3U);
  const auto* changelog = b.state(0).image->find_topic("app-counts");
  ASSERT_NE(changelog, nullptr);
  EXPECT_EQ(changelog->partition_count(), 3);
  EXPECT_EQ(b.state(0).image->configs(metadata::config_resource::topic, "app-counts").at("cleanup.policy"), "compact");
}

TEST_F(streams_groups_test, unresolved_topology_is_described_as_declared) {
  create_topic(b, "app-counts", 2);
  ask(joins("m"));
  const auto found = describe();
  const auto& g = found.groups.at(0);
  ASSERT_TRUE(g.topology && g.topology->subtopologies);
  EXPECT_EQ(g.topology->subtopologies->at(1).state_changelog_topics.at(0).partitions,
            streams_group_heartbeat_request::topic_info{}.partitions);
}

TEST_F(streams_groups_test, administrators_see_members_tasks_and_topology) {
  const auto epoch = run_alone("m");
  const auto found = describe();
  ASSERT_EQ(found.groups.size(), 1U);
  const auto& g = found.groups[0];
  EXPECT_EQ(g.error_code, error_code::none);
  EXPECT_EQ(g.group_state, "Stable");
  EXPECT_EQ(g.assignment_epoch, epoch);
  ASSERT_EQ(g.members.size(), 1U);
  EXPECT_EQ(g.members[0].member_id, "m");
  EXPECT_EQ(g.members[0].assignment.active_tasks.size(), 2U);
  ASSERT_TRUE(g.topology && g.topology->subtopologies);
  EXPECT_EQ(g.topology->subtopologies->at(1).state_changelog_topics.at(0).partitions, partition_id{2});
  const auto listed = b.call<protocol::list_groups_response>(5, protocol::list_groups_request{});
  ASSERT_EQ(listed.groups.size(), 1U);
  EXPECT_EQ(listed.groups[0].group_type, "streams");
  EXPECT_EQ(listed.groups[0].protocol_type, "streams");
  protocol::describe_groups_request classic;
  classic.groups = {"app"};
  EXPECT_EQ(b.call<protocol::describe_groups_response>(6, classic).groups.at(0).error_code,
            error_code::group_id_not_found);
}

TEST_F(streams_groups_test, a_description_of_the_topology_is_asked_for_once_and_kept) {
  run_alone("m");
  EXPECT_TRUE(ask(joins("m")).topology_description_required);
  EXPECT_EQ(describe(true).groups.at(0).topology_description_status, 1) << "NOT_STORED";
  protocol::streams_group_topology_description_update_request update;
  update.group_id = "app";
  update.member_id = "m";
  auto& s = update.topology_description.subtopologies.emplace_back();
  s.subtopology_id = "0";
  auto& node = s.nodes.emplace_back();
  node.name = "source";
  node.source_topics = {"lines"};
  using update_response = protocol::streams_group_topology_description_update_response;
  EXPECT_EQ(b.call<update_response>(0, update).error_code, error_code::none);
  EXPECT_FALSE(ask(joins("m")).topology_description_required);
  b.crash(crash_kind::process);
  b.start();
  const auto found = describe(true);
  EXPECT_EQ(found.groups.at(0).topology_description_status, 3) << "AVAILABLE";
  ASSERT_TRUE(found.groups[0].topology_description.has_value());
  EXPECT_EQ(found.groups[0].topology_description->subtopologies.at(0).nodes.at(0).name, "source");
  update.member_id = "nobody";
  EXPECT_EQ(b.call<update_response>(0, update).error_code, error_code::unknown_member_id);
}

TEST_F(streams_groups_test, wrong_heartbeats_are_refused) {
  run_alone("m");
  auto r = joins("n");
  r.rebalance_timeout_ms = -1;
  EXPECT_EQ(ask(r).error_code, error_code::invalid_request);
  r = joins("");
  EXPECT_EQ(ask(r).error_code, error_code::invalid_request);
  r = joins("n");
  r.topology->subtopologies[0].source_topic_regex = {"l.*"};
  EXPECT_EQ(ask(r).error_code, error_code::invalid_request);
  r = joins("n");
  r.topology->subtopologies[0].copartition_groups.emplace_back().source_topics = {7};
  EXPECT_EQ(ask(r).error_code, error_code::streams_invalid_topology);
  r = joins("n");
  r.topology.reset();
  EXPECT_EQ(ask(r).error_code, error_code::invalid_request);
  r.member_epoch = 3;
  EXPECT_EQ(ask(r).error_code, error_code::unknown_member_id);
  r.group_id = "other";
  EXPECT_EQ(ask(r).error_code, error_code::group_id_not_found);
}

TEST_F(streams_groups_test, a_group_with_members_stays_and_one_without_can_be_deleted) {
  run_alone("m");
  protocol::delete_groups_request asked;
  asked.groups_names = {"app"};
  EXPECT_EQ(b.call<protocol::delete_groups_response>(2, asked).results.at(0).error_code, error_code::non_empty_group);
  streams_group_heartbeat_request leaves;
  leaves.group_id = "app";
  leaves.member_id = "m";
  leaves.member_epoch = -1;
  EXPECT_EQ(ask(leaves).error_code, error_code::none);
  EXPECT_EQ(describe().groups.at(0).group_state, "Empty");
  EXPECT_EQ(b.call<protocol::delete_groups_response>(2, asked).results.at(0).error_code, error_code::none);
  EXPECT_EQ(describe().groups.at(0).error_code, error_code::group_id_not_found);
}

}  // namespace
}  // namespace jackdaw::testing
