// offsets.commit.timeout.ms, while the fsyncs of the metadata log hang.
#include "context/node_pools.hpp"
#include "jackdaw/protocol/messages/add_offsets_to_txn.hpp"
#include "jackdaw/protocol/messages/end_txn.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "jackdaw/protocol/messages/txn_offset_commit.hpp"
#include "quorum_outage_fixture.hpp"

namespace jackdaw::testing {
namespace {

class groups_with_hung_disks : public groups_without_quorum {};

TEST_F(groups_with_hung_disks, members_outlast_their_session_timeout) {
  for (const auto id : voters) cluster.hang_metadata_disk(id);
  EXPECT_EQ(commit(), error_code::coordinator_not_available);
  for (int i = 0; i < 12; ++i) {
    expect_heartbeats(error_code::none, seconds(5));
    EXPECT_NE(commit(), error_code::none);
  }
  for (const auto id : voters) cluster.hang_metadata_disk(id, false);
  expect_heartbeats(error_code::none, seconds(1));
  EXPECT_EQ(commit(), error_code::none);
}

class commit_timeout_test : public forwarding {
 protected:
  using seconds = std::chrono::seconds;
  using pending_commit = std::shared_ptr<cluster_answer<protocol::offset_commit_response>>;

  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(forwarding::SetUp());
    ASSERT_NO_FATAL_FAILURE(make_topic("t"));
  }
  void hang_disks(bool is_hung = true) {
    for (const auto id : cluster.ids()) cluster.hang_metadata_disk(id, is_hung);
    cluster.run_for(seconds(1));
  }
  pending_commit send_commit(broker_id to, std::uint32_t shard, std::int64_t next) {
    return client.send<protocol::offset_commit_response>(to, shard, 8, commit("g", "t", next));
  }
  template <class Pending>
  error_code error_of(const Pending& sent) {
    if (!cluster.run_until([&] { return sent->arrived; })) return error_code::request_timed_out;
    return sent->body.topics.at(0).partitions.at(0).error_code;
  }
  // A commit is forwarded, passed to shard 0, or executed where it arrived.
  std::vector<std::pair<broker_id, std::uint32_t>> routes() { return {{far, 1}, {*leader(), 1}, {*leader(), 0}}; }
};

TEST_F(commit_timeout_test, each_pipelined_commit_times_out_from_its_arrival) {
  for (const auto& [node, shard] : routes()) {
    ASSERT_EQ(error_of(send_commit(node, shard, 1)), error_code::none);
    hang_disks();
    const auto began = cluster.now();
    const auto first = send_commit(node, shard, 2);
    cluster.run_for(seconds(2));
    const auto second = send_commit(node, shard, 3);
    EXPECT_EQ(error_of(first), error_code::coordinator_not_available);
    EXPECT_EQ(std::chrono::round<seconds>(cluster.now() - began), seconds(5));
    EXPECT_EQ(error_of(second), error_code::coordinator_not_available);
    EXPECT_EQ(std::chrono::round<seconds>(cluster.now() - began), seconds(7));
    hang_disks(false);
    EXPECT_EQ(first->times + second->times, 2);
  }
}

TEST_F(commit_timeout_test, retries_are_not_queued_while_overdue_commits_fill_their_budget) {
  for (const auto id : cluster.ids()) cluster.state(id).pools().overdue_commits.set_limit(1);
  std::int64_t next = 0;
  for (const auto& [node, shard] : routes()) {
    hang_disks();
    const auto overdue = ++next;
    ASSERT_EQ(error_of(send_commit(node, shard, overdue)), error_code::coordinator_not_available);
    cluster.run_for(seconds(1));
    EXPECT_EQ(error_of(send_commit(node, shard, ++next)), error_code::coordinator_load_in_progress);
    hang_disks(false);
    EXPECT_EQ(committed(node, shard, "g"), overdue);
    EXPECT_EQ(error_of(send_commit(node, shard, ++next)), error_code::none);
    EXPECT_EQ(committed(node, shard, "g"), next);
  }
}

TEST_F(commit_timeout_test, a_retry_waits_for_the_end_of_a_short_stall) {
  for (const auto& [node, shard] : routes()) {
    hang_disks();
    ASSERT_EQ(error_of(send_commit(node, shard, 1)), error_code::coordinator_not_available);
    const auto retry = send_commit(node, shard, 1);
    cluster.run_for(seconds(1));
    hang_disks(false);
    EXPECT_EQ(error_of(retry), error_code::none);
  }
}

TEST_F(commit_timeout_test, only_a_client_with_many_overdue_commits_is_rejected_immediately) {
  cluster_client other(cluster, "PLAINTEXT", "client:2");
  for (const auto& [node, shard] : routes()) {
    hang_disks();
    for (int next = 1; next <= 200; ++next) send_commit(node, shard, next);
    cluster.run_for(seconds(6));
    EXPECT_EQ(error_of(send_commit(node, shard, 201)), error_code::coordinator_load_in_progress);
    const auto waiting = other.send<protocol::offset_commit_response>(node, shard, 8, commit("other", "t", 1));
    cluster.run_for(seconds(1));
    hang_disks(false);
    EXPECT_EQ(error_of(waiting), error_code::none);
  }
}

TEST_F(commit_timeout_test, a_commit_that_timed_out_does_not_overwrite_a_later_one) {
  // Shard 1 of the active controller receives what this shard forwards.
  const auto shard = static_cast<std::uint32_t>(far.value() + 1) % 2;
  const std::pair stalled{*leader(), std::size_t{1}};
  cluster.stalled_shards.insert(stalled);
  ASSERT_EQ(error_of(send_commit(far, shard, 100)), error_code::coordinator_not_available);
  ASSERT_EQ(error_of(send_commit(*leader(), 0, 200)), error_code::none);
  cluster.stalled_shards.erase(stalled);
  cluster.run_for(seconds(2));
  EXPECT_EQ(committed(*leader(), 0, "g"), 200);
}

TEST_F(commit_timeout_test, commits_continue_if_only_the_disk_of_the_active_controller_hangs) {
  const auto hung = *leader();
  cluster.hang_metadata_disk(hung);
  for (std::int64_t next = 1; next <= 3; ++next) EXPECT_EQ(error_of(send_commit(far, 1, next)), error_code::none);
  cluster.run_for(seconds(10));
  EXPECT_NE(leader(), hung);
  EXPECT_EQ(committed(far, 1, "g"), 3);
}

TEST_F(commit_timeout_test, a_client_can_disconnect_before_the_timeout) {
  hang_disks();
  for (const auto& [node, shard] : routes()) {
    send_commit(node, shard, 1);
    cluster.run_for(seconds(1));
    client.disconnect(node, shard);
  }
  cluster.run_for(seconds(10));
  hang_disks(false);
  EXPECT_EQ(error_of(send_commit(far, 1, 2)), error_code::none);
  EXPECT_EQ(committed(far, 1, "g"), 2);
}

TEST_F(commit_timeout_test, a_transaction_continues_after_its_offset_commit_timed_out) {
  protocol::init_producer_id_request init;
  init.transactional_id = "tx";
  init.transaction_timeout_ms = 60'000;
  const auto producer = ask<protocol::init_producer_id_response>(far, 1, 4, init)->body;
  protocol::add_offsets_to_txn_request add;
  protocol::txn_offset_commit_request offsets;
  protocol::end_txn_request end;
  add.transactional_id = offsets.transactional_id = end.transactional_id = "tx";
  add.producer_id = offsets.producer_id = end.producer_id = producer.producer_id;
  add.producer_epoch = offsets.producer_epoch = end.producer_epoch = producer.producer_epoch;
  add.group_id = offsets.group_id = "g";
  offsets.topics.emplace_back().name = "t";
  auto& partition = offsets.topics.back().partitions.emplace_back();
  partition.partition_index = partition_id{0};
  partition.committed_offset = offset{7};
  end.committed = true;
  ASSERT_EQ(ask<protocol::add_offsets_to_txn_response>(far, 1, 3, add)->body.error_code, error_code::none);

  const auto send = [&] { return client.send<protocol::txn_offset_commit_response>(far, 1, 3, offsets); };
  hang_disks();
  EXPECT_EQ(error_of(send()), error_code::coordinator_not_available);
  hang_disks(false);
  EXPECT_EQ(error_of(send()), error_code::none);
  EXPECT_EQ(ask<protocol::end_txn_response>(far, 1, 3, end)->body.error_code, error_code::none);
  cluster.run_for(seconds(1));
  EXPECT_EQ(committed(far, 1, "g"), 7);
}

class single_node_commit_timeout : public ::testing::Test, protected forwarding_nodes {
 protected:
  single_node_commit_timeout() : forwarding_nodes(5) {}
};

TEST_F(single_node_commit_timeout, follows_the_setting) {
  const broker_id node{1};
  cluster.set(node, {"controller.quorum.voters=1@node1:9093", "offsets.commit.timeout.ms=12000"});
  cluster.start(node);
  ASSERT_TRUE(cluster.run_until([&] { return cluster.is_ready(node); }));
  ask<protocol::create_topics_response>(node, 1, 7, create("t"));
  cluster.hang_metadata_disk(node);
  const auto began = cluster.now();
  const auto response = ask<protocol::offset_commit_response>(node, 1, 8, commit("g", "t", 1));
  ASSERT_TRUE(response->arrived);
  EXPECT_EQ(response->body.topics.at(0).partitions.at(0).error_code, error_code::coordinator_not_available);
  EXPECT_EQ(std::chrono::round<std::chrono::seconds>(cluster.now() - began), std::chrono::seconds(12));
}

}  // namespace
}  // namespace jackdaw::testing
