// What only the active controller can do, asked of brokers that aren't it.
#include "forwarding_fixture.hpp"
#include "jackdaw/protocol/messages/alter_client_quotas.hpp"
#include "jackdaw/protocol/messages/alter_configs.hpp"
#include "jackdaw/protocol/messages/alter_partition_reassignments.hpp"
#include "jackdaw/protocol/messages/describe_quorum.hpp"
#include "jackdaw/protocol/messages/elect_leaders.hpp"
#include "jackdaw/protocol/messages/envelope.hpp"
#include "jackdaw/protocol/messages/find_coordinator.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "jackdaw/protocol/messages/list_groups.hpp"
#include "jackdaw/protocol/messages/list_partition_reassignments.hpp"
#include "jackdaw/protocol/messages/unregister_broker.hpp"
#include "jackdaw/protocol/messages/unregister_controller.hpp"
#include "jackdaw/protocol/messages/update_features.hpp"

namespace jackdaw::testing {
namespace {

protocol::init_producer_id_request idempotent() {
  protocol::init_producer_id_request asked;
  asked.transactional_id.reset();
  return asked;
}

// ---- each api once

TEST_F(forwarding, topics_come_and_go_and_the_broker_that_was_asked_knows_it_when_it_says_so) {
  // An idle shard reads the metadata feed when its next request arrives.
  const auto topic_at = [&](std::uint32_t shard, const std::string& name) {
    cluster.state(far, shard).catch_up();
    return cluster.state(far, shard).image->find_topic(name);
  };
  for (std::uint32_t s = 0; s < 2; ++s) {
    const std::string name = "t" + std::to_string(s);
    const auto made = client.send<protocol::create_topics_response>(far, s, 7, create(name, 3));
    ASSERT_TRUE(cluster.run_until([&] { return made->arrived; }));
    const auto& row = made->body.topics.at(0);
    EXPECT_EQ(row.error_code, error_code::none);
    EXPECT_EQ(row.num_partitions, 3);
    for (std::uint32_t i = 0; i < 2; ++i) {
      const auto* topic = topic_at(i, name);
      ASSERT_NE(topic, nullptr) << "shard " << i << " doesn't know what the client was told";
      EXPECT_EQ(topic->id(), row.topic_id);
    }
    const auto again = ask<protocol::create_topics_response>(far, s, 7, create(name, 3));
    EXPECT_EQ(again->body.topics.at(0).error_code, error_code::topic_already_exists);

    const auto grown = ask<protocol::create_partitions_response>(far, s, 3, grow(name, 5));
    EXPECT_EQ(grown->body.results.at(0).error_code, error_code::none);
    EXPECT_EQ(cluster.state(far, s).image->find_topic(name)->partition_count(), 5);

    protocol::delete_topics_request gone;
    gone.topics.emplace_back().name = name;
    const auto deleted = ask<protocol::delete_topics_response>(far, s, 6, gone);
    EXPECT_EQ(deleted->body.responses.at(0).error_code, error_code::none);
    EXPECT_EQ(topic_at(1 - s, name), nullptr);
  }
}

TEST_F(forwarding, configurations_and_quotas_are_altered) {
  make_topic("t");
  protocol::alter_configs_request all;
  auto& r = all.resources.emplace_back();
  r.resource_type = topic_type;
  r.resource_name = "t";
  auto& c = r.configs.emplace_back();
  c.name = "retention.ms";
  c.value = "1000";
  EXPECT_EQ(ask<protocol::alter_configs_response>(far, 0, 2, all)->body.responses.at(0).error_code, error_code::none);
  protocol::incremental_alter_configs_request one;
  auto& i = one.resources.emplace_back();
  i.resource_type = topic_type;
  i.resource_name = "t";
  auto& ic = i.configs.emplace_back();
  ic.name = "segment.ms";
  ic.value = "2000";
  EXPECT_EQ(ask<protocol::incremental_alter_configs_response>(far, 1, 1, one)->body.responses.at(0).error_code,
            error_code::none);
  const auto& now = cluster.state(far, 0).image->configs(metadata::config_resource::topic, "t");
  EXPECT_EQ(now.at("retention.ms"), "1000");
  EXPECT_EQ(now.at("segment.ms"), "2000");

  protocol::alter_client_quotas_request quota;
  auto& e = quota.entries.emplace_back();
  auto& part = e.entity.emplace_back();
  part.entity_type = "client-id";
  part.entity_name = "somebody";
  auto& op = e.ops.emplace_back();
  op.key = "producer_byte_rate";
  op.value = 100;
  EXPECT_EQ(ask<protocol::alter_client_quotas_response>(far, 1, 1, quota)->body.entries.at(0).error_code,
            error_code::none);
  EXPECT_EQ(cluster.state(far, 0).image->quotas().size(), 1U);
}

// Loggers are each broker's own; what else the request alters is the controller's.
TEST_F(forwarding, loggers_are_altered_where_it_was_asked_and_the_rest_at_the_controller) {
  make_topic("t");
  protocol::incremental_alter_configs_request asked;
  const auto own_name = std::to_string(far.value());
  const auto other_name = std::to_string(near.value());
  for (const auto* name : {&own_name, &other_name}) {
    auto& logger = asked.resources.emplace_back();
    logger.resource_type = 8;
    logger.resource_name = *name;
  }
  auto& topic = asked.resources.emplace_back();
  topic.resource_type = topic_type;
  topic.resource_name = "t";
  auto& c = topic.configs.emplace_back();
  c.name = "segment.ms";
  c.value = "2000";
  const auto a = ask<protocol::incremental_alter_configs_response>(far, 1, 1, asked);
  ASSERT_EQ(a->body.responses.size(), 3U);
  for (const auto& row : a->body.responses) {
    const bool is_other = row.resource_type == 8 && row.resource_name == other_name;
    EXPECT_EQ(row.error_code, is_other ? error_code::invalid_request : error_code::none) << row.resource_name;
  }
  EXPECT_EQ(cluster.state(far, 1).image->configs(metadata::config_resource::topic, "t").at("segment.ms"), "2000");
}

TEST_F(forwarding, a_broker_that_does_not_decide_has_its_own_settings_altered_and_nobody_elses) {
  const auto alter = [this](broker_id at, broker_id whose) {
    const auto name = std::to_string(whose.value());
    protocol::incremental_alter_configs_request asked;
    auto& broker = asked.resources.emplace_back();
    broker.resource_type = static_cast<std::int8_t>(metadata::config_resource::broker);
    broker.resource_name = name;
    auto& c = broker.configs.emplace_back();
    c.name = "log.cleaner.threads";
    c.value = "3";
    return ask<protocol::incremental_alter_configs_response>(at, 1, 1, asked)->body.responses.at(0).error_code;
  };
  EXPECT_EQ(alter(far, far), error_code::none);
  EXPECT_EQ(alter(*leader(), *leader()), error_code::none);
  EXPECT_EQ(alter(far, near), error_code::invalid_request);
  EXPECT_EQ(alter(*leader(), near), error_code::invalid_request);
  const auto& image = *cluster.state(far, 1).image;
  EXPECT_EQ(image.configs(metadata::config_resource::broker, std::to_string(far.value())).size(), 1U);
  EXPECT_EQ(image.configs(metadata::config_resource::broker, std::to_string(near.value())).size(), 0U);
}

TEST_F(forwarding, partitions_are_led_and_moved) {
  make_topic("t");
  protocol::elect_leaders_request elect;
  auto& t = elect.topic_partitions.emplace().emplace_back();
  t.topic = "t";
  t.partitions = {partition_id{0}};
  const auto elected = ask<protocol::elect_leaders_response>(far, 0, 2, elect);
  EXPECT_EQ(elected->body.error_code, error_code::none);
  EXPECT_EQ(elected->body.replica_election_results.at(0).partition_result.at(0).error_code,
            error_code::election_not_needed);
  protocol::alter_partition_reassignments_request move;
  auto& m = move.topics.emplace_back();
  m.name = "nobody's";
  m.partitions.emplace_back();
  const auto moved = ask<protocol::alter_partition_reassignments_response>(far, 1, 1, move);
  EXPECT_EQ(moved->body.responses.at(0).partitions.at(0).error_code, error_code::unknown_topic_or_partition);
  const auto listed =
      ask<protocol::list_partition_reassignments_response>(far, 1, 0, protocol::list_partition_reassignments_request{});
  EXPECT_EQ(listed->body.error_code, error_code::none);
}

TEST_F(forwarding, controllers_are_known_as_long_as_they_vote) {
  const auto forget = [this](std::int32_t id) {
    protocol::unregister_controller_request asked;
    asked.controller_id = broker_id{id};
    return ask<protocol::unregister_controller_response>(far, 1, 0, asked)->body.error_code;
  };
  EXPECT_EQ(forget(77), error_code::controller_id_not_registered);
  EXPECT_EQ(forget(leader()->value()), error_code::invalid_request);
  EXPECT_EQ(forget(near.value()), error_code::none);
}

TEST_F(forwarding, brokers_features_and_the_quorum) {
  protocol::unregister_broker_request gone;
  gone.broker_id = broker_id{77};
  EXPECT_EQ(ask<protocol::unregister_broker_response>(far, 1, 0, gone)->body.error_code,
            error_code::broker_id_not_registered);
  protocol::update_features_request update;
  update.feature_updates.emplace_back().feature = "none.such";
  EXPECT_NE(ask<protocol::update_features_response>(far, 0, 2, update)->body.error_code, error_code::not_controller);
  protocol::describe_quorum_request quorum;
  auto& t = quorum.topics.emplace_back();
  t.topic_name = "__cluster_metadata";
  t.partitions.emplace_back();
  const auto described = ask<protocol::describe_quorum_response>(far, 1, 2, quorum);
  const auto& p = described->body.topics.at(0).partitions.at(0);
  EXPECT_EQ(p.error_code, error_code::none);
  EXPECT_EQ(p.leader_id, *leader());
  ASSERT_EQ(p.current_voters.size(), 3U);
  const auto now = cluster.wall_clock(far).value;
  for (const auto& v : p.current_voters) {
    EXPECT_GT(v.last_fetch_timestamp, now - 2000);
    EXPECT_LE(v.last_fetch_timestamp, now);
    EXPECT_GT(v.last_caught_up_timestamp, now - 2000);
  }
  ASSERT_EQ(described->body.nodes.size(), 3U);
  for (const auto& n : described->body.nodes) {
    EXPECT_EQ(n.listeners.at(0).name, "CONTROLLER");
    EXPECT_EQ(n.listeners.at(0).host, "node" + std::to_string(n.node_id.value()));
    EXPECT_EQ(n.listeners.at(0).port, 9093);
  }
}

TEST_F(forwarding, producer_ids_are_given_once_whoever_gives_them) {
  std::set<producer_id> given;
  for (int round = 0; round < 3; ++round) {
    for (const auto id : cluster.ids()) {
      for (std::uint32_t s = 0; s < 2; ++s) {
        const auto a = ask<protocol::init_producer_id_response>(id, s, 4, idempotent());
        EXPECT_EQ(a->body.error_code, error_code::none);
        EXPECT_TRUE(given.insert(a->body.producer_id).second) << a->body.producer_id.value();
      }
    }
  }
}

TEST_F(forwarding, a_topic_that_is_asked_for_comes_to_be) {
  protocol::metadata_request asked;
  asked.topics.emplace().emplace_back().name = "new";
  asked.allow_auto_topic_creation = true;
  std::vector<std::shared_ptr<cluster_answer<protocol::metadata_response>>> answers;
  for (int i = 0; i < 3; ++i) answers.push_back(client.send<protocol::metadata_response>(far, 1, 12, asked));
  for (const auto& a : answers) {
    ASSERT_TRUE(cluster.run_until([&a] { return a->arrived; }, std::chrono::milliseconds(900)));
    EXPECT_EQ(a->body.topics.at(0).error_code, error_code::none);
    ASSERT_EQ(a->body.topics.at(0).partitions.size(), 1U);
    EXPECT_GT(a->body.topics.at(0).partitions[0].leader_id.value(), 0);
  }
  EXPECT_TRUE(cluster.state(far, 1).topics_in_creation.empty());
}

TEST_F(forwarding, a_topic_that_nobody_can_create_is_unknown_after_a_moment) {
  for (const auto id : cluster.ids()) {
    if (id != far) cluster.kill(id, crash_kind::process);
  }
  protocol::metadata_request asked;
  asked.topics.emplace().emplace_back().name = "new";
  asked.allow_auto_topic_creation = true;
  const auto a = ask<protocol::metadata_response>(far, 1, 12, asked, std::chrono::seconds(2));
  EXPECT_EQ(a->body.topics.at(0).error_code, error_code::unknown_topic_or_partition);
}

// ---- while nobody decides

TEST_F(forwarding, who_asks_while_nobody_decides_waits_for_the_next_controller) {
  const auto old = *leader();
  const auto voter = others().front();
  cluster.kill(old, crash_kind::power);
  client.forget(old);
  const auto made = client.send<protocol::create_topics_response>(voter, 1, 7, create("t"));
  ASSERT_TRUE(cluster.run_until([&] { return made->times != 0; }));
  EXPECT_EQ(made->body.topics.at(0).error_code, error_code::none);
  ASSERT_TRUE(leader().has_value());
  EXPECT_NE(*leader(), old);
}

TEST_F(forwarding, nobody_decides_for_long_and_each_api_says_so_in_its_way_and_does_nothing) {
  make_topic("t");
  const auto alone = far;
  for (const auto id : cluster.ids()) {
    if (id == alone) continue;
    cluster.kill(id, crash_kind::power);
    client.forget(id);
  }
  const auto began = cluster.now();
  const auto made = client.send<protocol::create_topics_response>(alone, 1, 7, create("t"));
  const auto kept = client.send<protocol::offset_commit_response>(alone, 0, 8, commit("g", "t", 1));
  const auto listed = client.send<protocol::list_groups_response>(alone, 0, 5, protocol::list_groups_request{});
  protocol::offset_fetch_request one, many;
  one.group_id = "g";
  many.groups.emplace_back().group_id = "g";
  const auto found = client.send<protocol::offset_fetch_response>(alone, 0, 5, one);
  const auto all_found = client.send<protocol::offset_fetch_response>(alone, 0, 9, many);
  const auto given = client.send<protocol::init_producer_id_response>(alone, 1, 4, idempotent());
  const auto moving = client.send<protocol::list_partition_reassignments_response>(
      alone, 1, 0, protocol::list_partition_reassignments_request{});
  ASSERT_TRUE(cluster.run_until([&] { return made->arrived && kept->arrived && listed->arrived && given->arrived; }));
  EXPECT_GE(cluster.now() - began, std::chrono::seconds(4));
  EXPECT_LE(cluster.now() - began, std::chrono::seconds(6));
  // That it exists is for the controller to say.
  EXPECT_EQ(made->body.topics.at(0).error_code, error_code::not_controller);
  EXPECT_EQ(kept->body.topics.at(0).partitions.at(0).error_code, error_code::not_coordinator);
  EXPECT_EQ(listed->body.error_code, error_code::not_coordinator);
  ASSERT_TRUE(found->arrived && all_found->arrived);
  EXPECT_EQ(found->body.error_code, error_code::not_coordinator);
  EXPECT_EQ(all_found->body.groups.at(0).error_code, error_code::not_coordinator);
  EXPECT_EQ(given->body.error_code, error_code::coordinator_load_in_progress);
  ASSERT_TRUE(moving->arrived);
  EXPECT_EQ(moving->body.error_code, error_code::not_controller);
}

TEST_F(forwarding, what_a_client_waits_for_no_longer_isnt_done_when_somebody_decides_again) {
  const auto killed = others().back();
  const auto old = *leader();
  const auto alone = others().front();
  for (const auto id : {killed, old}) {
    cluster.kill(id, crash_kind::power);
    client.forget(id);
  }
  auto asked = create("t");
  asked.timeout_ms = 1'000;
  const auto made = client.send<protocol::create_topics_response>(alone, 1, 7, asked);
  const auto began = cluster.now();
  ASSERT_TRUE(cluster.run_until([&] { return made->arrived; }));
  EXPECT_LE(cluster.now() - began, std::chrono::milliseconds(1'500));
  EXPECT_EQ(made->body.topics.at(0).error_code, error_code::not_controller);
  cluster.start(killed);
  ASSERT_TRUE(cluster.run_until([&] { return leader() && knows_leader(alone); }));
  EXPECT_EQ(ask<protocol::create_topics_response>(alone, 1, 7, create("u"))->body.topics.at(0).error_code,
            error_code::none);
  EXPECT_EQ(cluster.state(alone).image->find_topic("t"), nullptr);
}

TEST_F(forwarding, a_refusal_for_something_that_is_lost_with_the_controller_is_none) {
  const auto old = *leader();
  cluster.cut_off(old);
  const auto made = client.send<protocol::create_topics_response>(old, 0, 7, create("t"));
  const auto again = client.send<protocol::create_topics_response>(old, 0, 7, create("t"));
  ASSERT_TRUE(cluster.run_until([&] { return made->arrived && again->arrived; }));
  EXPECT_EQ(made->body.topics.at(0).error_code, error_code::not_controller);
  EXPECT_EQ(again->body.topics.at(0).error_code, error_code::not_controller) << "it doesn't exist";
}

TEST_F(forwarding, a_client_that_leaves_takes_along_what_waits) {
  for (const auto id : cluster.ids()) {
    if (id == far) continue;
    cluster.kill(id, crash_kind::power);
    client.forget(id);
  }
  const auto made = client.send<protocol::create_topics_response>(far, 1, 7, create("t"));
  cluster.run_for(std::chrono::seconds(1));
  client.disconnect(far, 1);
  cluster.run_for(std::chrono::seconds(10));
  EXPECT_EQ(made->times, 0);
  EXPECT_EQ(cluster.state(far, 1).image->find_topic("t"), nullptr);
}

// ---- envelopes

TEST_F(forwarding, an_envelope_is_opened_by_the_active_controller_alone_and_holds_only_what_is_its) {
  cluster_client node(cluster, "CONTROLLER", "node9:1");
  protocol::request_header header;
  header.api_version = 6;
  protocol::find_coordinator_request inner;
  const auto bytes = protocol::encode_request_frame(header, inner);
  protocol::envelope_request asked;
  asked.request_data = bytes_view(*bytes).subspan(4);
  const auto at_other = node.send<protocol::envelope_response>(far, 0, 0, asked);
  const auto at_leader = node.send<protocol::envelope_response>(*leader(), 0, 0, asked);
  EXPECT_EQ(at_other->body.error_code, error_code::not_controller);
  EXPECT_EQ(at_leader->body.error_code, error_code::invalid_request);
  // Cut short at any byte, and without anybody's name.
  header.api_version = 7;
  const auto topic = protocol::encode_request_frame(header, create("t"));
  for (std::size_t size = 4; size <= topic->size(); ++size) {
    asked.request_data = bytes_view(*topic).subspan(4, size - 4);
    const auto a = node.send<protocol::envelope_response>(*leader(), 1, 0, asked);
    ASSERT_TRUE(cluster.run_until([&] { return a->times != 0; }));
    EXPECT_NE(a->body.error_code, error_code::none) << size;
  }
}

}  // namespace
}  // namespace jackdaw::testing
