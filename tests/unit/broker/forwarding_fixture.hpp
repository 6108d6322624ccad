// Three nodes and clients that ask brokers for what only the active controller can do.
#pragma once

#include <algorithm>
#include <string>

#include "broker_fixture.hpp"
#include "cluster_client.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/create_partitions.hpp"
#include "jackdaw/protocol/messages/join_group.hpp"
#include "jackdaw/protocol/messages/offset_commit.hpp"
#include "jackdaw/protocol/messages/offset_fetch.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::testing {

class forwarding_nodes {
 protected:
  explicit forwarding_nodes(std::uint64_t seed) : random(seed * 31), cluster(seed, 3), client(cluster) {}

  void start_all() {
    for (const auto id : cluster.ids()) cluster.start(id);
    ASSERT_TRUE(cluster.run_until([this] {
      const auto ids = cluster.ids();
      return leader() && std::all_of(ids.begin(), ids.end(), [this](broker_id id) { return knows_leader(id); });
    }));
  }
  std::optional<broker_id> leader() {
    for (const auto id : cluster.ids()) {
      const auto* member = cluster.is_up(id) ? cluster.state(id).metadata.get() : nullptr;
      if (member != nullptr && member->is_active_controller()) return id;
    }
    return std::nullopt;
  }
  bool knows_leader(broker_id id) {
    for (std::uint32_t s = 0; s < 2; ++s) {
      if (cluster.state(id, s).controller.id != *leader()) return false;
    }
    return cluster.is_ready(id);
  }
  // The nodes that don't decide.
  std::vector<broker_id> others() {
    auto ids = cluster.ids();
    std::erase_if(ids, [this](broker_id id) { return id == leader() || !cluster.is_up(id); });
    return ids;
  }

  template <class Response, class Request>
  std::shared_ptr<cluster_answer<Response>> ask(broker_id to, std::uint32_t shard, std::int16_t version,
                                                const Request& request, duration at_most = std::chrono::seconds(20)) {
    auto answer = client.send<Response>(to, shard, version, request);
    EXPECT_TRUE(cluster.run_until([&answer] { return answer->times != 0; }, at_most)) << Request::message_name;
    EXPECT_TRUE(answer->arrived) << Request::message_name << ": " << answer->closed;
    return answer;
  }

  // Requests hold views: what they name must outlive them.
  static protocol::create_topics_request create(std::string_view name, std::int32_t partitions = 2) {
    protocol::create_topics_request asked;
    auto& t = asked.topics.emplace_back();
    t.name = name;
    t.num_partitions = partitions;
    t.replication_factor = 1;
    return asked;
  }
  static protocol::create_partitions_request grow(std::string_view name, std::int32_t count) {
    protocol::create_partitions_request asked;
    auto& t = asked.topics.emplace_back();
    t.name = name;
    t.count = count;
    t.assignments.reset();
    return asked;
  }
  // Of nobody's group: who commits needn't be a member.
  static protocol::offset_commit_request commit(std::string_view group, std::string_view topic, std::int64_t at) {
    protocol::offset_commit_request asked;
    asked.group_id = group;
    asked.generation_id_or_member_epoch = -1;
    auto& t = asked.topics.emplace_back();
    t.name = topic;
    auto& p = t.partitions.emplace_back();
    p.partition_index = partition_id{0};
    p.committed_offset = offset{at};
    return asked;
  }
  std::int64_t committed(broker_id at, std::uint32_t shard, const std::string& group) {
    protocol::offset_fetch_request asked;
    auto& g = asked.groups.emplace_back();
    g.group_id = group;
    g.topics.reset();
    const auto a = ask<protocol::offset_fetch_response>(at, shard, 9, asked);
    if (a->body.groups.size() != 1 || a->body.groups[0].topics.empty()) return -1;
    EXPECT_EQ(a->body.groups[0].error_code, error_code::none);
    return a->body.groups[0].topics.at(0).partitions.at(0).committed_offset.value();
  }

  random_source random;
  test_cluster cluster;
  cluster_client client;
};

class forwarding : public ::testing::Test, protected forwarding_nodes {
 protected:
  forwarding() : forwarding_nodes(5) {}
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(start_all());
    far = others().front();
    near = others().back();
  }
  void make_topic(const std::string& name) {
    const auto a = ask<protocol::create_topics_response>(far, 1, 7, create(name));
    ASSERT_EQ(a->body.topics.at(0).error_code, error_code::none);
  }

  broker_id far;  // two that aren't the controller
  broker_id near;
};

}  // namespace jackdaw::testing
