// What transactional producers are told when something is wrong: as Apache Kafka 4.3 answers the same questions.
#include "entry/metadata_submit.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/add_offsets_to_txn.hpp"
#include "jackdaw/protocol/messages/describe_transactions.hpp"
#include "jackdaw/protocol/messages/find_coordinator.hpp"
#include "jackdaw/protocol/messages/txn_offset_commit.hpp"
#include "jackdaw/protocol/messages/write_txn_markers.hpp"
#include "transaction_fixture.hpp"

namespace jackdaw::testing {
namespace {

class transaction_errors : public transactions {
 protected:
  error_code ask_init(std::int16_t version, std::int64_t id, std::int16_t epoch,
                      std::optional<std::string_view> name = "tx") {
    protocol::init_producer_id_request asked;
    asked.transactional_id = name;
    asked.transaction_timeout_ms = 60'000;
    asked.producer_id = producer_id{id};
    asked.producer_epoch = producer_epoch{epoch};
    return b.call<protocol::init_producer_id_response>(version, asked).error_code;
  }
  error_code add_offsets(const producer& p, std::int16_t version) {
    protocol::add_offsets_to_txn_request asked;
    asked.transactional_id = "tx";
    asked.group_id = "g";
    asked.producer_id = p.id;
    asked.producer_epoch = p.epoch;
    return b.call<protocol::add_offsets_to_txn_response>(version, asked).error_code;
  }
  error_code commit_offset(const producer& p, std::int16_t version, std::string_view group = "g") {
    protocol::txn_offset_commit_request asked;
    asked.transactional_id = "tx";
    asked.group_id = group;
    asked.producer_id = p.id;
    asked.producer_epoch = p.epoch;
    auto& t = asked.topics.emplace_back();
    t.name = "t";
    t.topic_id = b.state(0).image->find_topic("t")->id();
    t.partitions.emplace_back().committed_offset = offset{3};
    return b.call<protocol::txn_offset_commit_response>(version, asked).topics.at(0).partitions.at(0).error_code;
  }
  error_code mark(std::int64_t id, std::int16_t epoch) {
    protocol::write_txn_markers_request asked;
    auto& m = asked.markers.emplace_back();
    m.producer_id = producer_id{id};
    m.producer_epoch = producer_epoch{epoch};
    auto& t = m.topics.emplace_back();
    t.name = "t";
    t.partition_indexes = {partition_id{0}};
    return b.call<protocol::write_txn_markers_response>(1, asked)
        .markers.at(0)
        .topics.at(0)
        .partitions.at(0)
        .error_code;
  }
};

TEST_F(transaction_errors, older_clients_know_one_word_for_a_producer_that_is_fenced) {
  const auto old = init();
  const auto p = init();
  EXPECT_EQ(ask_init(3, old.id.value(), 0), error_code::invalid_producer_epoch);
  EXPECT_EQ(ask_init(4, old.id.value(), 7), error_code::producer_fenced);
  EXPECT_EQ(end(old, true, 1).error_code, error_code::invalid_producer_epoch);
  EXPECT_EQ(end(old, true, 2).error_code, error_code::producer_fenced);
  EXPECT_EQ(add_offsets(old, 1), error_code::invalid_producer_epoch);
  EXPECT_EQ(add_offsets(old, 2), error_code::producer_fenced);
  for (const std::int16_t version : {0, 3, 5, 6})
    EXPECT_EQ(commit_offset(old, version), error_code::invalid_producer_epoch);
  EXPECT_EQ(add_offsets(p, 4), error_code::none);
}

TEST_F(transaction_errors, half_of_who_it_is_says_nothing) {
  const auto p = init();
  EXPECT_EQ(ask_init(5, p.id.value(), -1), error_code::invalid_request);
  EXPECT_EQ(ask_init(5, -1, 0), error_code::invalid_request);
  EXPECT_EQ(ask_init(5, 4, -1, std::nullopt), error_code::invalid_request);
}

TEST_F(transaction_errors, offsets_of_a_group_that_nobody_added) {
  const auto p = init();
  EXPECT_EQ(commit_offset(p, 3), error_code::invalid_txn_state);
  EXPECT_EQ(commit_offset(p, 4), error_code::transaction_abortable);
  EXPECT_EQ(commit_offset(p, 5), error_code::none) << "who speaks version 5 needn't";
  EXPECT_EQ(commit_offset(p, 6), error_code::none) << "by the topic's id";
  EXPECT_EQ(commit_offset(p, 5, ""), error_code::invalid_group_id);
}

TEST_F(transaction_errors, a_request_with_records_of_two_producers_is_refused) {
  const auto p = init();
  const auto mine = make_batch(1, "a", 1000, from_producer(p.id.value(), p.epoch.value(), 0, true));
  const auto other = make_batch(1, "b", 1000, from_producer(p.id.value() + 1, 0, 0, true));
  protocol::produce_request asked;
  asked.acks = -1;
  asked.timeout_ms = 1000;
  asked.transactional_id = "tx";
  auto& topic = asked.topic_data.emplace_back();
  topic.name = "t";
  for (int i = 0; i < 2; ++i) {
    auto& part = topic.partition_data.emplace_back();
    part.index = partition_id{i};
    part.records = protocol::records_view::of(i == 0 ? mine : other);
  }
  const auto answer = b.call<protocol::produce_response>(produce_version, asked);
  for (const auto& row : answer.responses.at(0).partition_responses)
    EXPECT_EQ(row.error_code, error_code::invalid_producer_id_mapping);
}

TEST_F(transaction_errors, a_transaction_may_begin_without_partitions) {
  const auto p = init();
  protocol::add_partitions_to_txn_request asked;
  asked.v3_and_below_transactional_id = "tx";
  asked.v3_and_below_producer_id = p.id.value();
  asked.v3_and_below_producer_epoch = p.epoch.value();
  EXPECT_TRUE(b.call<protocol::add_partitions_to_txn_response>(3, asked).results_by_topic_v3_and_below.empty());
  protocol::describe_transactions_request describe;
  describe.transactional_ids = {"tx"};
  EXPECT_EQ(b.call<protocol::describe_transactions_response>(0, describe).transaction_states.at(0).transaction_state,
            "Ongoing");
}

TEST_F(transaction_errors, markers_of_nobody_are_refused) {
  EXPECT_EQ(mark(-1, 0), error_code::invalid_request);
  EXPECT_EQ(mark(1, -1), error_code::invalid_request);
  EXPECT_EQ(mark(1, 0), error_code::none) << "as kafka-transactions may send it";
}

TEST_F(transaction_errors, an_old_cluster_gets_transactions_before_the_next_decision) {
  // As in a cluster that was made by an older version.
  bool is_done = false;
  broker::submit_metadata(
      b.state(0),
      [](const metadata::image&, random_source&) {
        return std::vector<metadata::record>{metadata::feature_level_set{"transaction.version", 0}};
      },
      [&](const result<void>& outcome) { is_done = bool(outcome); });
  b.run();
  ASSERT_TRUE(is_done);
  broker::submit_metadata(
      b.state(0),
      [](const metadata::image& image, random_source&) {
        EXPECT_EQ(image.feature_level("transaction.version"), 2);
        return std::vector<metadata::record>();
      },
      [](const result<void>&) {});
  b.run();
  EXPECT_EQ(b.state(0).image->feature_level("transaction.version"), 2);
  EXPECT_EQ(ask_init(5, -1, -1), error_code::none);
}

}  // namespace
}  // namespace jackdaw::testing
