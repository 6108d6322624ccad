// Requests that arrive after their client has moved to another broker, and responses of a replaced controller.
#include "forwarding_fixture.hpp"
#include "jackdaw/protocol/messages/add_offsets_to_txn.hpp"
#include "jackdaw/protocol/messages/add_partitions_to_txn.hpp"
#include "jackdaw/protocol/messages/end_txn.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "jackdaw/protocol/messages/list_groups.hpp"

namespace jackdaw::testing {
namespace {

class outdated_requests : public forwarding {
 protected:
  void init_producer(broker_id at) {
    protocol::init_producer_id_request init;
    init.transactional_id = "tx";
    init.transaction_timeout_ms = 60'000;
    const auto response = ask<protocol::init_producer_id_response>(at, 0, 4, init);
    ASSERT_EQ(response->body.error_code, error_code::none);
    end.transactional_id = begin.transactional_id = "tx";
    end.producer_id = begin.producer_id = response->body.producer_id;
    end.producer_epoch = begin.producer_epoch = response->body.producer_epoch;
    end.committed = true;
    begin.group_id = "g";
  }
  error_code begin_at(broker_id at) {
    return ask<protocol::add_offsets_to_txn_response>(at, 0, version, begin)->body.error_code;
  }
  error_code end_at(broker_id at) { return ask<protocol::end_txn_response>(at, 0, version, end)->body.error_code; }
  void commit_at(broker_id at, std::int64_t next) {
    const auto response = ask<protocol::offset_commit_response>(at, 0, 8, commit("g", "t", next));
    EXPECT_EQ(response->body.topics.at(0).partitions.at(0).error_code, error_code::none);
  }
  metadata::transaction_state stored_state() {
    const auto* stored = cluster.state(*leader()).groups()->groups().committed().transactions().find("tx");
    return stored != nullptr ? stored->state : metadata::transaction_state::empty;
  }
  void wait() { cluster.run_for(std::chrono::seconds(2)); }

  protocol::add_offsets_to_txn_request begin;
  protocol::end_txn_request end;
  std::int16_t version = 3;
};

class kafkajs_transaction : public outdated_requests {
 protected:
  void begin_first() {
    version = 1;
    client.set_client_id("orders-kafkajs");
    ASSERT_NO_FATAL_FAILURE(init_producer(far));
    ASSERT_EQ(begin_at(far), error_code::none);
  }
};

TEST_F(kafkajs_transaction, follows_its_coordinator_to_idle_connections) {
  ASSERT_NO_FATAL_FAILURE(begin_first());
  ASSERT_EQ(begin_at(near), error_code::none);
  for (const auto at : {far, near}) {
    wait();
    EXPECT_EQ(end_at(at), error_code::none);
    wait();
    EXPECT_EQ(begin_at(at == far ? near : far), error_code::none);
  }
}

TEST_F(kafkajs_transaction, completes_at_a_broker_that_is_shutting_down) {
  ASSERT_NO_FATAL_FAILURE(begin_first());
  cluster.hand_over(far, [] {});
  cluster.run_for(std::chrono::milliseconds(300));
  EXPECT_EQ(end_at(far), error_code::none);
}

TEST_F(kafkajs_transaction, completes_if_the_controller_crashes_before_the_markers_are_written) {
  auto topic = create("t", -1);
  topic.topics[0].replication_factor = -1;
  topic.topics[0].assignments.emplace_back().broker_ids = {near};
  ask<protocol::create_topics_response>(far, 0, 7, topic);
  ASSERT_NO_FATAL_FAILURE(begin_first());
  protocol::add_partitions_to_txn_request add;
  add.v3_and_below_transactional_id = "tx";
  add.v3_and_below_producer_id = end.producer_id.value();
  add.v3_and_below_producer_epoch = end.producer_epoch.value();
  add.v3_and_below_topics.emplace_back().name = "t";
  add.v3_and_below_topics.back().partitions.emplace_back(0);
  ask<protocol::add_partitions_to_txn_response>(far, 0, version, add);
  const auto response = client.send<protocol::end_txn_response>(far, 0, version, end);
  ASSERT_TRUE(cluster.run_until([&] { return stored_state() == metadata::transaction_state::prepare_commit; }));
  cluster.kill(*leader(), crash_kind::process);
  ASSERT_TRUE(cluster.run_until([&] { return response->arrived; }));
  EXPECT_EQ(response->body.error_code, error_code::none);
}

// Older sarama has the API versions of KafkaJS, but retries.
class late_end_txn : public outdated_requests, public ::testing::WithParamInterface<std::int16_t> {};
INSTANTIATE_TEST_SUITE_P(versions, late_end_txn, ::testing::Values(std::int16_t{1}, std::int16_t{3}));

TEST_P(late_end_txn, does_not_commit_the_next_transaction) {
  version = GetParam();
  ASSERT_NO_FATAL_FAILURE(init_producer(far));
  ASSERT_EQ(begin_at(far), error_code::none);
  wait();
  ASSERT_EQ(end_at(near), error_code::none);
  wait();
  ASSERT_EQ(begin_at(near), error_code::none);
  EXPECT_EQ(end_at(far), error_code::not_coordinator);
  EXPECT_EQ(stored_state(), metadata::transaction_state::ongoing);
}

TEST_F(outdated_requests, a_late_commit_from_a_closed_connection_does_not_rewind_the_group) {
  ASSERT_NO_FATAL_FAILURE(make_topic("t"));
  for (const auto late : {far, *leader()}) {
    commit_at(late, 50);
    wait();
    commit_at(near, 200);
    client.send<protocol::offset_commit_response>(late, 0, 8, commit("g", "t", 100));
    cluster.run_for(std::chrono::milliseconds(50));
    client.disconnect(late, 0);
    wait();
    EXPECT_EQ(committed(near, 0, "g"), 200);
  }
}

TEST_F(outdated_requests, a_client_that_returns_to_an_idle_connection_is_served_in_order) {
  ASSERT_NO_FATAL_FAILURE(make_topic("t"));
  commit_at(far, 50);
  wait();
  commit_at(near, 200);
  wait();
  const auto first = client.send<protocol::offset_commit_response>(far, 0, 8, commit("g", "t", 90));
  commit_at(far, 100);
  ASSERT_TRUE(cluster.run_until([&] { return first->arrived; }));
  EXPECT_EQ(first->body.topics.at(0).partitions.at(0).error_code, error_code::none);
  EXPECT_EQ(committed(near, 0, "g"), 100);
}

TEST_F(outdated_requests, a_late_commit_does_not_rewind_the_group_after_a_controller_change) {
  ASSERT_NO_FATAL_FAILURE(make_topic("t"));
  commit_at(far, 50);
  wait();
  commit_at(near, 200);
  cluster.kill(*leader(), crash_kind::process);
  ASSERT_TRUE(cluster.run_until([&] { return leader() && knows_leader(far); }));
  client.send<protocol::offset_commit_response>(far, 0, 8, commit("g", "t", 100));
  cluster.run_for(std::chrono::milliseconds(50));
  client.disconnect(far, 0);
  wait();
  EXPECT_EQ(committed(near, 0, "g"), 200);
}

TEST_F(outdated_requests, a_connection_with_too_many_late_commits_to_notice_its_close_is_closed) {
  ASSERT_NO_FATAL_FAILURE(make_topic("t"));
  commit_at(far, 50);
  wait();
  commit_at(near, 2000);
  const auto first = client.send<protocol::offset_commit_response>(far, 0, 8, commit("g", "t", 51));
  for (int i = 1; i < 1024; ++i) client.send<protocol::offset_commit_response>(far, 0, 8, commit("g", "t", 51 + i));
  wait();
  EXPECT_NE(first->closed, "");
  EXPECT_EQ(committed(near, 0, "g"), 2000);
}

TEST_F(outdated_requests, admin_clients_with_the_same_client_id_can_pipeline_requests) {
  ASSERT_NO_FATAL_FAILURE(make_topic("t"));
  std::vector<std::shared_ptr<cluster_answer<protocol::create_topics_response>>> responses;
  for (int i = 0; i < 15; ++i) {
    for (const auto id : cluster.ids()) {
      const auto name = "t" + std::to_string(responses.size());
      responses.push_back(client.send<protocol::create_topics_response>(id, 0, 7, create(name, 1)));
      client.send<protocol::list_groups_response>(id, 0, 4, protocol::list_groups_request{});
    }
    i == 0 ? wait() : cluster.run_for(std::chrono::milliseconds(20));
  }
  ASSERT_TRUE(cluster.run_until([&] { return std::ranges::all_of(responses, [](auto& r) { return r->arrived; }); }));
  for (const auto& r : responses) EXPECT_EQ(r->body.topics.at(0).error_code, error_code::none);
}

TEST_F(outdated_requests, an_isolated_controller_does_not_respond_from_its_own_state) {
  const auto old = *leader();
  ASSERT_NO_FATAL_FAILURE(make_topic("t"));
  ASSERT_NO_FATAL_FAILURE(init_producer(old));
  ASSERT_EQ(begin_at(old), error_code::none);
  ASSERT_EQ(end_at(old), error_code::none);
  wait();
  cluster.cut_off(old);
  const auto created = client.send<protocol::create_topics_response>(old, 1, 7, create("t"));
  EXPECT_EQ(end_at(old), error_code::not_coordinator);
  ASSERT_TRUE(cluster.run_until([&] { return created->arrived; }));
  EXPECT_EQ(created->body.topics.at(0).error_code, error_code::not_controller);
}

}  // namespace
}  // namespace jackdaw::testing
