// Transactions on three nodes, when somebody dies between the decision to end one and its markers.
#include "jackdaw/protocol/messages/add_partitions_to_txn.hpp"
#include "jackdaw/protocol/messages/end_txn.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "partitions/requests/lost_markers.hpp"
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

using metadata::transaction_state;

class replicated_transactions : public replication_test {
 protected:
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(start_all());
    coordinator = *controller();
    for (const auto id : cluster.ids()) {
      if (id != coordinator) leaders.push_back(id);
    }
    ASSERT_NO_FATAL_FAILURE(make_topic(2));
    for (std::int32_t p = 0; p < 2; ++p) {
      const auto leader = leaders.at(static_cast<std::size_t>(p));
      elect(leader, p);
      ASSERT_TRUE(cluster.run_until([&] { return leader_of(p) == leader && all_have(offset{0}, p); }));
    }
  }

  std::optional<broker_id> leader_of(std::int32_t partition) {
    for (const auto id : cluster.ids()) {
      if (cluster.is_up(id) && leads(id, partition)) return id;
    }
    return std::nullopt;
  }
  template <class Response, class Request>
  Response ask(broker_id to, std::int16_t version, const Request& asked) {
    const auto answer = client.send<Response>(to, 0, version, asked);
    EXPECT_TRUE(cluster.run_until([&] { return answer->arrived; })) << Request::message_name << answer->closed;
    return answer->body;
  }
  void begin() {
    protocol::init_producer_id_request asked;
    asked.transactional_id = "tx";
    asked.transaction_timeout_ms = 600'000;
    const auto a = ask<protocol::init_producer_id_response>(leaders[0], 5, asked);
    ASSERT_EQ(a.error_code, error_code::none);
    who = {a.producer_id, a.producer_epoch, 0};
  }
  // Protocol 1.
  void add_partition() {
    protocol::add_partitions_to_txn_request request;
    request.v3_and_below_transactional_id = "tx";
    request.v3_and_below_producer_id = who.id.value();
    request.v3_and_below_producer_epoch = who.epoch.value();
    request.v3_and_below_topics.push_back({"t", {partition_id{0}}, {}});
    const auto response = ask<protocol::add_partitions_to_txn_response>(leaders[0], 3, request);
    ASSERT_EQ(response.results_by_topic_v3_and_below.at(0).results_by_partition.at(0).partition_error_code,
              error_code::none);
  }
  void write_to(std::int32_t partition) { expect_write(*leader_of(partition), partition, 0, error_code::none); }
  void expect_write(broker_id to, std::int32_t partition, std::int32_t sequence, error_code expected) {
    const auto response = send_write(to, partition, sequence);
    ASSERT_TRUE(cluster.run_until([&] { return response->arrived; }));
    ASSERT_EQ(row_of(response).error_code, expected);
  }
  produced send_write(broker_id to, std::int32_t partition, std::int32_t sequence) {
    protocol::batch_options how;
    how.producer_id = who.id;
    how.producer_epoch = who.epoch;
    how.base_sequence = sequence;
    how.is_transactional = true;
    protocol::batch_builder builder(how);
    protocol::new_record record;
    record.timestamp = cluster.wall_clock(coordinator);
    record.value = as_bytes("a");
    builder.add(record);
    const auto made = builder.finish();
    EXPECT_TRUE(made);
    const std::vector<std::byte> records(made->bytes().begin(), made->bytes().end());
    protocol::produce_request asked;
    asked.transactional_id = "tx";
    asked.acks = -1;
    asked.timeout_ms = 30'000;
    auto& t = asked.topic_data.emplace_back();
    t.name = "t";
    auto& p = t.partition_data.emplace_back();
    p.index = partition_id{partition};
    p.records = protocol::records_view::of(records);
    return client.send<protocol::produce_response>(to, 0, 12, asked);
  }
  // By what is committed; nothing while nobody coordinates.
  std::optional<transaction_state> state_of_transaction() {
    const auto at = controller();
    auto* groups = at ? cluster.state(*at).groups() : nullptr;
    if (groups == nullptr) return std::nullopt;
    const auto* t = groups->groups().committed().transactions().find("tx");
    return t != nullptr ? std::optional(t->state) : std::nullopt;
  }
  // Readers of committed records get to its end, and are told what was aborted.
  bool is_settled(std::int32_t partition, bool commit) {
    const auto leader = leader_of(partition);
    auto* p = leader ? at(*leader, partition) : nullptr;
    if (p == nullptr || p->log().last_stable_offset(p->high_watermark()) != offset{2}) return false;
    const auto aborted = p->log().find_aborted(offset{0}).run(offset{2});
    return aborted && aborted->size() == (commit ? 0U : 1U);
  }

  // A transaction in partition 0, whose end all replicas know.
  void commit_one() {
    ASSERT_NO_FATAL_FAILURE(begin());
    ASSERT_NO_FATAL_FAILURE(write_to(0));
    ASSERT_EQ(ask<protocol::end_txn_response>(leaders[0], 5, ending(true)).error_code, error_code::none);
    ASSERT_TRUE(cluster.run_until([&] { return all_have(offset{2}); }));
  }
  void restart_all_with_log_size(std::uint64_t size) {
    for (const auto id : cluster.ids()) kill(id);
    for (const auto id : cluster.ids()) {
      auto& disk = cluster.disk(id);
      ASSERT_TRUE(disk.open(log_path, log::open_mode::write_existing).value()->truncate(size));
      for (const auto entries = disk.list("/data"); const auto& entry : *entries)
        ASSERT_TRUE(!entry.name.ends_with(".wal") || disk.remove("/data/" + entry.name));
    }
    for (const auto id : cluster.ids()) cluster.start(id);
    ASSERT_TRUE(cluster.run_until([&] { return leader_of(0) && state_at(*leader_of(0))->isr.size() == 3; }));
  }
  // The first offsets, once read_committed consumers can read up to `end`.
  std::vector<offset> aborted_below(offset end) {
    EXPECT_TRUE(cluster.run_until([&] { return leader_of(0) && stable_at(*leader_of(0)) == end; }));
    const auto aborted = at(*leader_of(0))->log().find_aborted(offset{0}).run(end).value();
    std::vector<offset> first;
    for (const auto& t : aborted) first.push_back(t.first_offset);
    return first;
  }
  static constexpr const char* log_path = "/data/t-0/00000000000000000000.log";
  offset stable_at(broker_id id) { return at(id)->log().last_stable_offset(high_watermark_at(id)); }
  protocol::end_txn_request ending(bool commit) const {
    protocol::end_txn_request asked;
    asked.transactional_id = "tx";
    asked.producer_id = who.id;
    asked.producer_epoch = who.epoch;
    asked.committed = commit;
    return asked;
  }

  // Dies once the end is decided.
  void end_and_kill(broker_id dies, bool commit) {
    ASSERT_NO_FATAL_FAILURE(begin());
    for (std::int32_t p = 0; p < 2; ++p) ASSERT_NO_FATAL_FAILURE(write_to(p));
    const auto answer = client.send<protocol::end_txn_response>(leaders[1], 0, 5, ending(commit));
    const auto decided = commit ? transaction_state::prepare_commit : transaction_state::prepare_abort;
    ASSERT_TRUE(cluster.run_until([&] { return state_of_transaction() == decided; }));
    kill(dies);
    const auto done = commit ? transaction_state::complete_commit : transaction_state::complete_abort;
    ASSERT_TRUE(cluster.run_until([&] { return state_of_transaction() == done; }));
    EXPECT_TRUE(cluster.run_until([&] { return is_settled(0, commit) && is_settled(1, commit); }));
  }

  broker_id coordinator;
  std::vector<broker_id> leaders;  // of partition 0 and 1
  written_by who;
};

TEST_P(replicated_transactions, are_ended_by_the_next_coordinator) { end_and_kill(coordinator, GetParam() % 2 == 0); }

TEST_P(replicated_transactions, are_ended_at_the_next_leader) { end_and_kill(leaders[0], GetParam() % 2 == 0); }

TEST_P(replicated_transactions, markers_do_not_wait_for_a_replaced_leader) {
  ASSERT_NO_FATAL_FAILURE(begin());
  ASSERT_NO_FATAL_FAILURE(write_to(0));
  cluster.pause(leaders[0]);
  client.send<protocol::end_txn_response>(leaders[1], 0, 5, ending(true));
  EXPECT_TRUE(cluster.run_until([&] { return state_of_transaction() == transaction_state::complete_commit; },
                                std::chrono::seconds(15)));
}

TEST_P(replicated_transactions, a_sequence_gap_is_retriable_at_an_isolated_leader) {
  ASSERT_NO_FATAL_FAILURE(begin());
  ASSERT_NO_FATAL_FAILURE(write_to(0));
  expect_write(leaders[0], 0, 5, error_code::out_of_order_sequence_number);
  cluster.cut_off(leaders[0]);
  cluster.run_for(std::chrono::seconds(15));
  expect_write(leaders[0], 0, 5, error_code::not_leader_or_follower);
}

TEST_P(replicated_transactions, a_sequence_gap_is_retriable_at_a_replaced_leader_that_reconnects) {
  ASSERT_NO_FATAL_FAILURE(commit_one());
  ASSERT_TRUE(cluster.run_until([&] { return state_of_transaction() == transaction_state::complete_commit; }));
  ++who.epoch;
  cluster.cut_off(leaders[0]);
  const auto successor = [&] { return leads(coordinator) ? coordinator : leaders[1]; };
  ASSERT_TRUE(cluster.run_until([&] { return leads(successor()); }));
  expect_write(successor(), 0, 0, error_code::none);
  cluster.run_for(std::chrono::seconds(6));
  // The batch waits for the coordinator's verification, which can arrive before the new metadata.
  const auto response = send_write(leaders[0], 0, 1);
  cluster.run_for(std::chrono::milliseconds(100));
  ASSERT_FALSE(response->arrived);
  cluster.cut_off(leaders[0], false);
  ASSERT_TRUE(cluster.run_until([&] { return response->arrived; }));
  EXPECT_NE(row_of(response).error_code, error_code::out_of_order_sequence_number);
}

TEST_P(replicated_transactions, stay_stable_at_a_follower_that_replays_its_log_after_a_crash) {
  ASSERT_NO_FATAL_FAILURE(commit_one());
  cluster.run_for(std::chrono::seconds(10));  // for the checkpoint of the high watermark
  kill(leaders[1]);
  cluster.start(leaders[1]);
  ASSERT_TRUE(cluster.run_until([&] { return cluster.is_ready(leaders[1]) && all_have(offset{2}); }));
  EXPECT_EQ(stable_at(leaders[1]), offset{2});
}

TEST_P(replicated_transactions, stay_stable_at_a_follower_whose_log_is_cut) {
  ASSERT_NO_FATAL_FAILURE(commit_one());
  cluster.cut_off(leaders[0]);
  ASSERT_EQ(write(leaders[0], "no other replica gets it", 1).error_code, error_code::none);
  elect(leaders[1]);
  ASSERT_TRUE(cluster.run_until([&] { return leads(leaders[1]); }));
  cluster.cut_off(leaders[0], false);
  ASSERT_TRUE(cluster.run_until([&] { return all_have(offset{2}); }));
  EXPECT_EQ(stable_at(leaders[0]), offset{2});
}

TEST_P(replicated_transactions, a_transaction_whose_marker_is_lost_does_not_take_the_outcome_of_the_next) {
  ASSERT_NO_FATAL_FAILURE(begin());
  ASSERT_NO_FATAL_FAILURE(write_to(0));
  const auto size = cluster.disk(leaders[0]).file_size(log_path).value();
  who.epoch = ask<protocol::end_txn_response>(leaders[0], 5, ending(true)).producer_epoch;
  ASSERT_TRUE(cluster.run_until([&] { return state_of_transaction() == transaction_state::complete_commit; }));
  ASSERT_NO_FATAL_FAILURE(write_to(0));  // the coordinator lists the partition again
  ASSERT_NO_FATAL_FAILURE(restart_all_with_log_size(size));
  ASSERT_NO_FATAL_FAILURE(write_to(0));
  ASSERT_EQ(ask<protocol::end_txn_response>(leaders[0], 5, ending(true)).error_code, error_code::none);
  EXPECT_EQ(aborted_below(offset{4}), std::vector{offset{0}});
}

TEST_P(replicated_transactions, a_kill_of_all_nodes_aborts_no_ongoing_transaction) {
  ASSERT_NO_FATAL_FAILURE(begin());
  ASSERT_NO_FATAL_FAILURE(write_to(0));
  ASSERT_NO_FATAL_FAILURE(restart_all_with_log_size(cluster.disk(leaders[0]).file_size(log_path).value()));
  ASSERT_NO_FATAL_FAILURE(expect_write(*leader_of(0), 0, 1, error_code::none));
  ASSERT_EQ(ask<protocol::end_txn_response>(leaders[0], 5, ending(true)).error_code, error_code::none);
  EXPECT_TRUE(aborted_below(offset{3}).empty());
}

TEST_P(replicated_transactions, a_tie_with_a_replica_that_left_the_isr_fences_no_producer) {
  ASSERT_NO_FATAL_FAILURE(begin());
  ASSERT_NO_FATAL_FAILURE(write_to(0));
  cluster.shut_down(n1);
  client.forget(n1);
  cluster.run_for(std::chrono::seconds(1));
  for (const auto id : {n2, n3}) kill(id);
  ASSERT_NO_FATAL_FAILURE(start_all());
  ASSERT_TRUE(cluster.run_until([&] { return leader_of(0) && state_at(*leader_of(0))->isr.size() == 3; }));
  ASSERT_NO_FATAL_FAILURE(expect_write(*leader_of(0), 0, 1, error_code::none));
  ASSERT_EQ(ask<protocol::end_txn_response>(leaders[0], 5, ending(true)).error_code, error_code::none);
  EXPECT_TRUE(aborted_below(offset{3}).empty());
}

// With protocol 1, consecutive transactions have the same epoch, so the coordinator cannot tell them apart.
TEST_P(replicated_transactions, an_unclean_election_of_a_killed_replica_exposes_no_aborted_record) {
  const auto leader = leaders[0];
  const auto stale = leaders[1];
  decide([&](auto& s) {
    s.replicas = s.isr = broker_list{leader, stale};
    ++s.leader_epoch;
  });
  ASSERT_NO_FATAL_FAILURE(begin());
  ASSERT_NO_FATAL_FAILURE(add_partition());
  ASSERT_NO_FATAL_FAILURE(write_to(0));
  kill(stale);
  ASSERT_EQ(ask<protocol::end_txn_response>(leader, 3, ending(false)).error_code, error_code::none);
  ASSERT_TRUE(cluster.run_until([&] { return state_of_transaction() == transaction_state::complete_abort; }));
  ASSERT_NO_FATAL_FAILURE(add_partition());
  submit([](const metadata::image&, random_source&) {
    return std::vector<metadata::record>{
        metadata::config_changed{metadata::config_resource::topic, "t", "unclean.leader.election.enable", "true"}};
  });
  kill(leader);
  cluster.start(stale);
  ASSERT_TRUE(cluster.run_until([&] { return leader_of(0) == stale; }));
  cluster.run_for(std::chrono::seconds(2));
  EXPECT_NE(ask<protocol::end_txn_response>(stale, 3, ending(true)).error_code, error_code::none);
  EXPECT_EQ(aborted_below(end_at(stale)), std::vector{offset{0}});
}

TEST(missing_marker, follows_only_the_transaction_that_the_records_belong_to) {
  using enum broker::missing_marker;
  const auto decide = [](std::int16_t epoch, bool is_committing, bool raises_epoch, bool has_lost_records = false) {
    const broker::committable_transaction listed{producer_epoch{epoch}, is_committing, raises_epoch};
    return broker::decide_missing_marker(producer_epoch{5}, &listed, has_lost_records);
  };
  EXPECT_EQ(broker::decide_missing_marker(producer_epoch{5}, nullptr, false), abort);
  EXPECT_EQ(decide(5, false, false), none);
  EXPECT_EQ(decide(5, false, false, true), abort_everywhere);
  EXPECT_EQ(decide(6, false, false), abort);
  EXPECT_EQ(decide(5, true, false), commit);
  EXPECT_EQ(decide(6, true, false), abort);
  EXPECT_EQ(decide(6, true, true), commit);
  EXPECT_EQ(decide(7, true, true), abort);
}

INSTANTIATE_TEST_SUITE_P(seeds, replicated_transactions, ::testing::Range(std::uint64_t{1}, replication_seeds() + 1));

}  // namespace
}  // namespace jackdaw::testing
