// Which broker clients are told is the coordinator, and which one lists a group.
#include "entry/group_coordinators.hpp"

#include <set>

#include "forwarding_fixture.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/protocol/coordinator_partition.hpp"
#include "jackdaw/protocol/messages/find_coordinator.hpp"
#include "jackdaw/protocol/messages/heartbeat.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "jackdaw/protocol/messages/leave_group.hpp"
#include "jackdaw/protocol/messages/list_groups.hpp"
#include "jackdaw/protocol/messages/list_transactions.hpp"

namespace jackdaw::testing {
namespace {

using coordinator::state_topic;

class group_coordinators : public forwarding {
 protected:
  group_coordinators() {
    for (int i = 0; i < 12; ++i) names.push_back("group-" + std::to_string(i));
  }

  std::vector<broker_id> find(broker_id asked_broker, std::int8_t kind = 0) {
    protocol::find_coordinator_request asked;
    asked.key_type = kind;
    asked.coordinator_keys.assign(names.begin(), names.end());
    std::vector<broker_id> found;
    const auto told = ask<protocol::find_coordinator_response>(asked_broker, 1, 6, asked);
    for (const auto& row : told->body.coordinators) {
      EXPECT_EQ(row.error_code, error_code::none) << row.error_message.value_or("");
      found.push_back(row.node_id);
    }
    return found;
  }
  std::multiset<std::string> listed_by(broker_id id) {
    std::multiset<std::string> found;
    const auto told = ask<protocol::list_groups_response>(id, 1, 5, protocol::list_groups_request{});
    for (const auto& g : told->body.groups) found.emplace(g.group_id);
    return found;
  }
  broker_id leader_of(std::string_view topic, const std::string& name) {
    const auto image = cluster.state(far).image;
    const auto* found = image->find_topic(topic);
    EXPECT_NE(found, nullptr) << topic;
    if (found == nullptr) return {};
    return found->partition(protocol::coordinator_partition(name, found->partition_count())).leader;
  }
  error_code beat(broker_id to, const std::string& group) {
    protocol::heartbeat_request asked;
    asked.group_id = group;
    asked.member_id = "m";
    return ask<protocol::heartbeat_response>(to, 1, 4, asked)->body.error_code;
  }

  std::vector<std::string> names;
};

TEST_F(group_coordinators, all_brokers_name_the_leader_of_the_groups_partition_and_only_it_lists_the_group) {
  make_topic("t");
  const auto named = find(far);
  for (std::size_t i = 0; i < names.size(); ++i) EXPECT_EQ(named[i], leader_of("__consumer_offsets", names[i]));
  EXPECT_EQ(std::set(named.begin(), named.end()).size(), 3U);
  for (const auto id : cluster.ids()) EXPECT_EQ(find(id), named);
  // Whoever is asked takes it.
  for (const auto& name : names) ask<protocol::offset_commit_response>(near, 1, 8, commit(name, "t", 1));
  for (const auto id : cluster.ids()) {
    std::multiset<std::string> own;
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (named[i] == id) own.insert(names[i]);
    }
    EXPECT_EQ(listed_by(id), own) << id.value();
  }
}

TEST_F(group_coordinators, transactions_are_listed_by_their_coordinator) {
  const auto named = find(near, 1);
  for (const auto& name : names) {
    protocol::init_producer_id_request asked;
    asked.transactional_id = name;
    asked.transaction_timeout_ms = 60'000;
    EXPECT_EQ(ask<protocol::init_producer_id_response>(far, 0, 4, asked)->body.error_code, error_code::none);
  }
  std::size_t all = 0;
  for (const auto id : cluster.ids()) {
    const auto told = ask<protocol::list_transactions_response>(id, 1, 1, protocol::list_transactions_request{});
    for (const auto& t : told->body.transaction_states)
      EXPECT_EQ(leader_of("__transaction_state", std::string(t.transactional_id)), id);
    all += told->body.transaction_states.size();
  }
  EXPECT_EQ(all, names.size());
}

TEST_F(group_coordinators, groups_are_listed_once_before_the_topic_of_offsets_is_there) {
  make_topic("t");
  for (const auto& name : names) ask<protocol::offset_commit_response>(near, 1, 8, commit(name, "t", 1));
  std::multiset<std::string> all;
  for (const auto id : cluster.ids()) all.merge(listed_by(id));
  EXPECT_EQ(all, std::multiset<std::string>(names.begin(), names.end()));
}

TEST_F(group_coordinators, a_broker_that_hands_over_says_that_it_coordinates_nothing_any_more) {
  make_topic("t");
  const auto before = find(far);
  for (const auto& name : names) ask<protocol::offset_commit_response>(near, 1, 8, commit(name, "t", 1));
  bool is_done = false;
  cluster.hand_over(far, [&is_done] { is_done = true; });
  ASSERT_TRUE(cluster.run_until([&is_done] { return is_done; }));
  // The last of the others may hear a moment later that it leads.
  const auto others = [this] {
    const auto ids = cluster.ids();
    return std::all_of(ids.begin(), ids.end(), [this](auto id) {
      const auto named = find(id);
      return std::find(named.begin(), named.end(), far) == named.end();
    });
  };
  for (int i = 0; i < 100 && !others(); ++i) cluster.run_for(std::chrono::milliseconds(10));
  EXPECT_EQ(beat(far, "g"), error_code::not_coordinator);
  EXPECT_EQ(beat(near, "g"), error_code::unknown_member_id);
  EXPECT_TRUE(listed_by(far).empty());
  // A member's farewell isn't repeated elsewhere by all clients, so it is still taken.
  protocol::leave_group_request leave;
  leave.group_id = "g";
  leave.members.emplace_back().member_id = "m";
  EXPECT_EQ(ask<protocol::leave_group_response>(far, 1, 5, leave)->body.error_code, error_code::none);
  for (const auto id : cluster.ids()) {
    for (const auto named : find(id)) EXPECT_NE(named, far);
  }
  EXPECT_EQ(listed_by(near).size() + listed_by(*leader()).size(), names.size());
}

// kafka-python 3.0 waits for ever when its transaction's coordinator refuses connections.
TEST_F(group_coordinators, a_broker_that_hands_over_waits_until_producers_have_heard_of_it) {
  protocol::init_producer_id_request asked;
  asked.transactional_id = "tx";
  asked.transaction_timeout_ms = 60'000;
  const auto init = [&] { return ask<protocol::init_producer_id_response>(far, 1, 4, asked)->body.error_code; };
  EXPECT_EQ(init(), error_code::none);
  bool is_done = false;
  cluster.hand_over(far, [&is_done] { is_done = true; });
  EXPECT_FALSE(cluster.run_until([&is_done] { return is_done; }, std::chrono::milliseconds(500)));
  EXPECT_EQ(init(), error_code::not_coordinator);
  EXPECT_TRUE(cluster.run_until([&is_done] { return is_done; }, std::chrono::milliseconds(100)));
}

TEST_F(group_coordinators, a_broker_that_hands_over_waits_a_second_at_most) {
  protocol::init_producer_id_request asked;
  asked.transactional_id = "tx";
  asked.transaction_timeout_ms = 60'000;
  EXPECT_EQ(ask<protocol::init_producer_id_response>(far, 1, 4, asked)->body.error_code, error_code::none);
  bool is_done = false;
  cluster.hand_over(far, [&is_done] { is_done = true; });
  EXPECT_TRUE(cluster.run_until([&is_done] { return is_done; }, std::chrono::milliseconds(1500)));
}

TEST_F(group_coordinators, a_broker_that_died_is_not_named) {
  find(near);
  cluster.kill(far, crash_kind::process);
  client.forget(far);
  ASSERT_TRUE(cluster.run_until([this] { return cluster.state(near, 1).image->find_broker(far)->fenced; }));
  for (const auto named : find(near)) EXPECT_NE(named, far);
}

TEST_F(group_coordinators, an_exclusion_does_not_move_a_stable_coordinator) {
  const broker_id slow{1};
  const broker_id healthy{2};
  metadata::image_builder builder(metadata::image::empty());
  for (const auto id : {slow, healthy}) {
    metadata::broker_registered b{id, broker_epoch{id.value()}, uuid{1, 1}, {}, {}};
    b.features = controller::features_of_registration();
    if (id == slow) b.excluded_by = {healthy};
    ASSERT_TRUE(builder.apply(b));
  }
  metadata::partition_created p;
  p.topic = uuid{7, 7};
  p.partition = partition_id{0};
  p.state.leader = healthy;
  p.state.replicas = p.state.isr = metadata::broker_list{slow, healthy};
  ASSERT_TRUE(builder.apply(metadata::topic_created{"__transaction_state", p.topic}) && builder.apply(p));
  const auto image = builder.finish({raft_index{3}, raft_term{1}}).after;
  EXPECT_EQ(broker::coordinator_of(*image, state_topic::transactions, "tx"), healthy);
  EXPECT_EQ(broker::stable_coordinator_of(*image, state_topic::transactions, "tx"), slow);
  EXPECT_EQ(broker::stable_coordinator_of(*image, state_topic::transactions, "tx", {slow}), healthy);

  metadata::image_builder mixed(image);
  ASSERT_TRUE(mixed.apply(metadata::broker_registered{broker_id{3}, broker_epoch{4}, uuid{1, 1}, {}, {}}));
  const auto with_old_broker = mixed.finish({raft_index{4}, raft_term{1}}).after;
  EXPECT_EQ(broker::stable_coordinator_of(*with_old_broker, state_topic::transactions, "tx"), healthy);
}

TEST_F(group_coordinators, nobody_coordinates_where_nobody_serves) {
  EXPECT_FALSE(broker::coordinator_of(metadata::image(), state_topic::offsets, "g"));
}

}  // namespace
}  // namespace jackdaw::testing
