// Three controllers that are no brokers, and two brokers: groups and transactions are coordinated where the active
// controller is.
#include <algorithm>

#include "context/calls.hpp"
#include "forwarding_fixture.hpp"
#include "jackdaw/broker/readiness.hpp"
#include "jackdaw/protocol/messages/add_partitions_to_txn.hpp"
#include "jackdaw/protocol/messages/describe_log_dirs.hpp"
#include "jackdaw/protocol/messages/end_txn.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "support/test_batch.hpp"

namespace jackdaw::testing {
namespace {

using protocol::error_code;

class own_controllers : public ::testing::TestWithParam<std::uint64_t> {
 protected:
  static constexpr broker_id first_broker{4}, second_broker{5};

  own_controllers() : cluster(GetParam(), 5), client(cluster) {
    const std::string voters = "controller.quorum.voters=1@node1:9093,2@node2:9093,3@node3:9093";
    for (std::int32_t id = 1; id <= 3; ++id)
      cluster.set(broker_id{id}, {"process.roles=controller", "listeners=CONTROLLER://:9093", voters});
    for (const auto id : {first_broker, second_broker}) {
      cluster.set(id, {"process.roles=broker", "listeners=PLAINTEXT://:9092", voters, "offset.metadata.max.bytes=10000",
                       "transaction.max.timeout.ms=3600000"});
    }
  }
  void SetUp() override {
    for (const auto id : cluster.ids()) cluster.start(id);
    ASSERT_TRUE(cluster.run_until([this] {
      const auto ids = cluster.ids();
      return controller() && std::all_of(ids.begin(), ids.end(), [this](broker_id id) { return cluster.is_ready(id); });
    }));
    protocol::create_topics_request asked;
    auto& t = asked.topics.emplace_back();
    t.name = "t";
    t.num_partitions = 2;
    t.replication_factor = 1;
    ASSERT_EQ(ask<protocol::create_topics_response>(first_broker, 7, asked).topics.at(0).error_code, error_code::none);
    // The other broker hears of it a moment later.
    ASSERT_TRUE(cluster.run_until([this] {
      return cluster.state(second_broker, 0).image->find_topic("t") &&
             cluster.state(second_broker, 1).image->find_topic("t");
    }));
  }
  std::optional<broker_id> controller() {
    for (std::int32_t id = 1; id <= 3; ++id) {
      const auto* member = cluster.is_up(broker_id{id}) ? cluster.state(broker_id{id}).metadata.get() : nullptr;
      if (member != nullptr && member->is_active_controller()) return broker_id{id};
    }
    return std::nullopt;
  }
  template <class Response, class Request>
  Response ask(broker_id to, std::int16_t version, const Request& asked) {
    kept = client.send<Response>(to, 0, version, asked);
    const auto answer = std::static_pointer_cast<cluster_answer<Response>>(kept);
    EXPECT_TRUE(cluster.run_until([&] { return answer->arrived; })) << Request::message_name << answer->closed;
    return answer->body;
  }
  protocol::init_producer_id_response begin(std::string_view id, std::int32_t timeout_ms = 60'000) {
    protocol::init_producer_id_request asked;
    asked.transactional_id = id;
    asked.transaction_timeout_ms = timeout_ms;
    return ask<protocol::init_producer_id_response>(first_broker, 4, asked);
  }
  broker_id leader_of(std::int32_t partition) {
    const auto& image = *cluster.state(first_broker).image;
    return image.find_topic("t")->partition(partition_id{partition}).leader;
  }
  error_code write(std::int32_t partition, const protocol::init_producer_id_response& who) {
    const auto records =
        make_batch(1, "a", 1000, from_producer(who.producer_id.value(), who.producer_epoch.value(), 0, true));
    protocol::produce_request asked;
    asked.acks = -1;
    asked.timeout_ms = 1000;
    asked.transactional_id = "tx";
    auto& topic = asked.topic_data.emplace_back();
    topic.name = "t";
    auto& p = topic.partition_data.emplace_back();
    p.index = partition_id{partition};
    p.records = protocol::records_view::of(records);
    return ask<protocol::produce_response>(leader_of(partition), 12, asked)
        .responses.at(0)
        .partition_responses.at(0)
        .error_code;
  }
  offset last_stable(std::int32_t partition) {
    protocol::fetch_request asked;
    asked.replica_id = broker_id{-1};
    asked.isolation_level = 1;
    asked.max_bytes = 1000;
    auto& t = asked.topics.emplace_back();
    t.topic = "t";
    auto& p = t.partitions.emplace_back();
    p.partition = partition_id{partition};
    p.fetch_offset = offset{0};
    p.partition_max_bytes = 1000;
    return ask<protocol::fetch_response>(leader_of(partition), 12, asked)
        .responses.at(0)
        .partitions.at(0)
        .last_stable_offset;
  }

  test_cluster cluster;
  cluster_client client;
  std::shared_ptr<void> kept;  // the last answer, which the body has views of
};

TEST_P(own_controllers, a_transaction_ends_in_every_partition_though_its_coordinator_dies) {
  const auto who = begin("tx");
  ASSERT_EQ(who.error_code, error_code::none);
  for (std::int32_t p = 0; p < 2; ++p) ASSERT_EQ(write(p, who), error_code::none);
  protocol::end_txn_request asked;
  asked.transactional_id = "tx";
  asked.producer_id = who.producer_id;
  asked.producer_epoch = who.producer_epoch;
  asked.committed = true;
  ASSERT_EQ(ask<protocol::end_txn_response>(second_broker, 4, asked).error_code, error_code::none);
  const auto dead = *controller();
  cluster.kill(dead, crash_kind::process);
  EXPECT_TRUE(cluster.run_until([&] { return last_stable(0) == offset{2} && last_stable(1) == offset{2}; }));
}

TEST_P(own_controllers, no_producer_id_is_given_twice) {
  std::set<producer_id> seen;
  for (const char* id : {"a", "b", "c"}) EXPECT_TRUE(seen.insert(begin(id).producer_id).second) << id;
  cluster.kill(*controller(), crash_kind::process);
  for (const char* id : {"d", "e"}) EXPECT_TRUE(seen.insert(begin(id).producer_id).second) << id;
  protocol::init_producer_id_request idempotent;
  idempotent.transactional_id.reset();
  for (const auto id : {first_broker, second_broker})
    EXPECT_TRUE(seen.insert(ask<protocol::init_producer_id_response>(id, 4, idempotent).producer_id).second);
}

TEST_P(own_controllers, what_the_brokers_files_say_of_groups_and_transactions_counts) {
  const std::string long_text(8'000, 'm');
  protocol::offset_commit_request asked;
  asked.group_id = "g";
  asked.generation_id_or_member_epoch = -1;
  auto& t = asked.topics.emplace_back();
  t.name = "t";
  auto& p = t.partitions.emplace_back();
  p.committed_offset = offset{7};
  p.committed_metadata = long_text;
  EXPECT_EQ(ask<protocol::offset_commit_response>(first_broker, 8, asked).topics.at(0).partitions.at(0).error_code,
            error_code::none);
  EXPECT_EQ(begin("slow", 1'800'000).error_code, error_code::none);
  EXPECT_EQ(begin("slower", 3'600'001).error_code, error_code::invalid_transaction_timeout);
}

// Its host accepts connections and keeps them open, as a proxy does for a dead broker.
TEST_P(own_controllers, a_call_to_a_silent_broker_fails_within_the_session_timeout) {
  const auto active = *controller();
  const auto failed = std::make_shared<bool>(false);
  cluster.pause(first_broker);
  cluster.state(active).env.post(shard_id{0}, [failed](broker::shard& s) {
    broker::start_call(s.state(), broker::to_broker(first_broker), protocol::describe_log_dirs_request(),
                       [failed](const auto& response) { *failed = !response; });
  });
  EXPECT_FALSE(cluster.run_until([&] { return *failed; }, std::chrono::seconds(2)));
  EXPECT_TRUE(cluster.run_until([&] { return *failed; }, std::chrono::seconds(2)));
}

TEST_P(own_controllers, a_broker_is_not_ready_while_only_its_peers_have_a_controller) {
  const auto is_outside = [this](broker_id id) { return broker::is_outside_cluster(cluster.shard(id, 0)); };
  for (const auto id : cluster.ids()) EXPECT_FALSE(is_outside(id));
  for (std::int32_t id = 1; id <= 3; ++id) cluster.cut_between(first_broker, broker_id{id});
  EXPECT_TRUE(cluster.run_until([&] { return is_outside(first_broker); }, std::chrono::seconds(9)));
  EXPECT_FALSE(is_outside(second_broker));
  cluster.end_cuts_between_nodes();
  cluster.run_for(std::chrono::seconds(10));
  EXPECT_FALSE(is_outside(first_broker));
}

INSTANTIATE_TEST_SUITE_P(seeds, own_controllers, ::testing::Values(1, 2, 3));

}  // namespace
}  // namespace jackdaw::testing
