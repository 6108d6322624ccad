// The errors for batches that follow a gap in their producer's sequence.
#include <limits>

#include "broker_fixture.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"
#include "replication_fixture.hpp"

namespace jackdaw::testing {
namespace {

class sequence_gaps : public replication_test {
 protected:
  static constexpr producer_id new_producer{8};
  static constexpr producer_id wrapping_producer{9};
  static constexpr auto last_sequence = std::numeric_limits<std::int32_t>::max();

  // Sequence 0 is written, and sequence 1 is rejected. So are the first batches of the other producers.
  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(start_all());
    ASSERT_NO_FATAL_FAILURE(make_topic(1, {{"min.insync.replicas", "3"}}));
    ASSERT_TRUE(cluster.run_until([this] { return leads(n1) && at(n2) != nullptr && at(n3) != nullptr; }));
    ASSERT_EQ(write_sequence(0), error_code::none);
    kill(n2);
    ASSERT_TRUE(cluster.run_until([this] { return has_isr(n1, {n1, n3}); }));
    ASSERT_EQ(write_sequence(1), error_code::not_enough_replicas);
    ASSERT_EQ(write_sequence(0, new_producer), error_code::not_enough_replicas);
    ASSERT_EQ(write_sequence(last_sequence, wrapping_producer), error_code::not_enough_replicas);
    cluster.start(n2);
    ASSERT_TRUE(cluster.run_until([this] { return has_isr(n1, {n1, n2, n3}); }));
  }
  error_code write_sequence(std::int32_t sequence, producer_id producer = producer_id{7}) {
    return write(n1, "v", -1, written_by{producer, producer_epoch{0}, sequence}).error_code;
  }
};

TEST_P(sequence_gaps, batches_in_flight_get_the_retriable_error) {
  EXPECT_EQ(write_sequence(2), error_code::not_enough_replicas);
  for (std::int32_t sequence = 0; sequence < 3; ++sequence) EXPECT_EQ(write_sequence(sequence), error_code::none);
  EXPECT_EQ(write_sequence(4), error_code::not_enough_replicas);
  EXPECT_EQ(write_sequence(4), error_code::out_of_order_sequence_number);
  EXPECT_EQ(end_at(n3), offset{3});
}

TEST_P(sequence_gaps, a_retry_that_starts_after_the_gap_gets_the_sequence_error) {
  EXPECT_EQ(write_sequence(2), error_code::not_enough_replicas);
  EXPECT_EQ(write_sequence(2), error_code::out_of_order_sequence_number);
  EXPECT_EQ(end_at(n1), offset{1});
}

TEST_P(sequence_gaps, a_later_batch_does_not_overtake_a_producers_first_batch) {
  EXPECT_EQ(write_sequence(1, new_producer), error_code::not_enough_replicas);
  EXPECT_EQ(end_at(n1), offset{1});
  EXPECT_EQ(write_sequence(0, new_producer), error_code::none);
  EXPECT_EQ(write_sequence(1, new_producer), error_code::none);
  EXPECT_EQ(end_at(n3), offset{3});
}

// Another leader may have accepted sequence 0, and the producer's state may have expired since.
TEST_P(sequence_gaps, an_unknown_producer_continues_where_its_retries_start) {
  for (std::int32_t i = 2; i < 10; ++i) EXPECT_EQ(write_sequence(i, new_producer), error_code::not_enough_replicas);
  for (std::int32_t i = 2; i < 10; ++i) EXPECT_EQ(write_sequence(i, new_producer), error_code::none);
  EXPECT_EQ(end_at(n3), offset{9});
}

TEST_P(sequence_gaps, a_permanent_rejection_gives_the_next_batch_the_sequence_error) {
  const written_by next{producer_id{7}, producer_epoch{0}, 1};
  EXPECT_EQ(write(n1, std::string(2 << 20, 'x'), -1, next).error_code, error_code::message_too_large);
  EXPECT_EQ(write_sequence(2), error_code::out_of_order_sequence_number);
  EXPECT_EQ(end_at(n1), offset{1});
}

TEST_P(sequence_gaps, a_wrapped_sequence_does_not_overtake_the_rejected_batch) {
  EXPECT_EQ(write_sequence(0, wrapping_producer), error_code::not_enough_replicas);
  EXPECT_EQ(write_sequence(last_sequence, wrapping_producer), error_code::none);
  EXPECT_EQ(write_sequence(0, wrapping_producer), error_code::none);
  EXPECT_EQ(end_at(n3), offset{3});
}

INSTANTIATE_TEST_SUITE_P(seeds, sequence_gaps, ::testing::Range(std::uint64_t{1}, std::uint64_t{3}));

class batch_order : public replication_test {
 protected:
  void SetUp() override { ASSERT_NO_FATAL_FAILURE(start_all()); }
  void create_topic() {
    ASSERT_NO_FATAL_FAILURE(make_topic(1));
    ASSERT_TRUE(cluster.run_until([this] { return leads(n1) && at(n2) != nullptr && at(n3) != nullptr; }));
  }
  void move_leader(broker_id to) {
    elect(to);
    ASSERT_TRUE(cluster.run_until([&] { return leads(to) && !leads(to == n1 ? n2 : n1); }));
  }
  error_code write_sequence(broker_id to, std::int32_t sequence) {
    const auto response = send(to, "v", -1, {producer_id{7}, producer_epoch{0}, sequence}, 0, version);
    EXPECT_TRUE(cluster.run_until([&] { return response->arrived; }));
    return row_of(response).error_code;
  }
  void expect_only_ordered_retries_succeed(broker_id to) {
    EXPECT_EQ(write_sequence(to, 1), error_code::not_enough_replicas);
    EXPECT_EQ(end_at(to), offset{0});
    EXPECT_EQ(write_sequence(to, 0), error_code::none);
    EXPECT_EQ(write_sequence(to, 1), error_code::none);
    EXPECT_EQ(end_at(n3), offset{2});
  }

  std::int16_t version = 12;
};

TEST_P(batch_order, holds_when_the_broker_becomes_the_leader_between_two_batches) {
  ASSERT_NO_FATAL_FAILURE(create_topic());
  EXPECT_EQ(write_sequence(n2, 0), error_code::not_leader_or_follower);
  move_leader(n2);
  EXPECT_EQ(write_sequence(n2, 1), error_code::not_enough_replicas);
  move_leader(n1);
  EXPECT_EQ(write_sequence(n2, 0), error_code::not_leader_or_follower);
  move_leader(n2);
  expect_only_ordered_retries_succeed(n2);
}

TEST_P(batch_order, holds_when_the_broker_learns_of_the_topic_between_two_batches) {
  EXPECT_EQ(write_sequence(n1, 0), error_code::unknown_topic_or_partition);
  ASSERT_NO_FATAL_FAILURE(create_topic());
  expect_only_ordered_retries_succeed(n1);
}

TEST_P(batch_order, gives_no_sequence_error_when_the_leader_returns_between_two_batches) {
  ASSERT_NO_FATAL_FAILURE(create_topic());
  EXPECT_EQ(write_sequence(n1, 0), error_code::none);
  move_leader(n2);
  EXPECT_EQ(write_sequence(n1, 1), error_code::not_leader_or_follower);
  move_leader(n1);
  EXPECT_EQ(write_sequence(n1, 2), error_code::not_enough_replicas);
  for (std::int32_t i = 0; i < 3; ++i) EXPECT_EQ(write_sequence(n1, i), error_code::none);
  EXPECT_EQ(end_at(n3), offset{3});
}

// The first batches can be in flight to the previous leader.
TEST_P(batch_order, holds_on_a_connection_without_earlier_requests) {
  ASSERT_NO_FATAL_FAILURE(create_topic());
  expect_only_ordered_retries_succeed(n1);
}

// To the log, a producer whose state has expired is an unknown producer with a nonzero sequence.
TEST_P(batch_order, costs_an_expired_producer_one_retry) {
  ASSERT_NO_FATAL_FAILURE(create_topic());
  EXPECT_EQ(write_sequence(n1, 5), error_code::not_enough_replicas);
  EXPECT_EQ(write_sequence(n1, 5), error_code::none);
  EXPECT_EQ(end_at(n3), offset{1});
}

TEST_P(batch_order, is_not_checked_without_acknowledgements) {
  ASSERT_NO_FATAL_FAILURE(create_topic());
  send(n1, "v", 0, {producer_id{7}, producer_epoch{0}, 5});
  EXPECT_TRUE(cluster.run_until([this] { return end_at(n3) == offset{1}; }));
}

// KafkaJS keeps its connection after a request timeout.
TEST_P(batch_order, is_not_checked_for_overlapping_requests_of_kafkajs) {
  ASSERT_NO_FATAL_FAILURE(create_topic());
  const auto earlier = send(n1, "earlier", -1, {}, 0, 7);
  const auto later = send(n1, "later", -1, {producer_id{7}, producer_epoch{0}, 5}, 0, 7);
  ASSERT_TRUE(cluster.run_until([&] { return earlier->arrived && later->arrived; }));
  EXPECT_EQ(row_of(later).error_code, error_code::none);
  EXPECT_EQ(end_at(n3), offset{2});
}

TEST_P(batch_order, is_not_checked_for_kafkajs_behind_a_relay) {
  ASSERT_NO_FATAL_FAILURE(create_topic());
  protocol::api_versions_request request;
  request.client_software_name = "jackdaw";
  request.client_software_version = "node";
  const auto response = client.send<protocol::api_versions_response>(n1, shard_of(0), 3, request);
  ASSERT_TRUE(cluster.run_until([&] { return response->arrived; }));
  version = 7;
  EXPECT_EQ(write_sequence(n1, 5), error_code::none);
  EXPECT_EQ(end_at(n3), offset{1});
}

INSTANTIATE_TEST_SUITE_P(seeds, batch_order, ::testing::Range(std::uint64_t{1}, std::uint64_t{3}));

class storage_error_gaps : public broker_test {
 protected:
  void SetUp() override {
    ASSERT_EQ(create_topic(node, "t"), error_code::none);
    ASSERT_EQ(produce(node, "t", 0, {"before"}).error_code, error_code::none);
  }
  error_code write_sequence(std::int32_t sequence) {
    const producer from{producer_id{7}, producer_epoch{0}, sequence};
    const auto records = batch(node, {std::to_string(sequence)}, from);
    const auto sent = send_produce(node, node.connection(), "t", 0, records, -1, version);
    const auto response = node.decode<protocol::produce_response>(sent, version);
    return response.responses.at(0).partition_responses.at(0).error_code;
  }
  void fail_sequence(std::int32_t sequence) {
    node.disk->set_fault_hook([](disk_operation what, const std::string& path) {
      const bool fails = what == disk_operation::write && path.find("/t-0/") != std::string::npos;
      return fails ? std::optional(errc::no_space) : std::nullopt;
    });
    EXPECT_EQ(write_sequence(sequence), error_code::kafka_storage_error);
    node.disk->set_fault_hook(nullptr);
    node.advance(1000);
  }
  void recreate_topic() {
    ASSERT_EQ(delete_topic(node, "t"), error_code::none);
    ASSERT_EQ(create_topic(node, "t"), error_code::none);
  }

  test_broker node{1};
  std::int16_t version = produce_version;
};

TEST_F(storage_error_gaps, a_later_batch_does_not_overtake_the_failed_batch) {
  fail_sequence(0);
  EXPECT_EQ(write_sequence(1), error_code::not_enough_replicas);
  EXPECT_EQ(write_sequence(0), error_code::none);
  EXPECT_EQ(write_sequence(1), error_code::none);
  EXPECT_EQ(read_all(node, "t", 0), (std::vector<std::string>{"0:before", "1:0", "2:1"}));
}

// The broker may have rejected the batch before it learned of the new topic.
TEST_F(storage_error_gaps, a_later_batch_does_not_overtake_in_a_recreated_topic) {
  fail_sequence(0);
  ASSERT_NO_FATAL_FAILURE(recreate_topic());
  EXPECT_EQ(write_sequence(1), error_code::not_enough_replicas);
  EXPECT_EQ(write_sequence(0), error_code::none);
  EXPECT_EQ(write_sequence(1), error_code::none);
  EXPECT_EQ(read_all(node, "t", 0), (std::vector<std::string>{"0:0", "1:1"}));
}

TEST_F(storage_error_gaps, a_short_producer_expiration_does_not_let_a_batch_overtake) {
  constexpr std::int8_t broker_resource = 4;
  ASSERT_EQ(alter(node, broker_resource, "", "producer.id.expiration.ms", "300"), error_code::none);
  fail_sequence(0);
  EXPECT_EQ(write_sequence(1), error_code::not_enough_replicas);
  EXPECT_EQ(read_all(node, "t", 0), std::vector<std::string>{"0:before"});
}

TEST_F(storage_error_gaps, kafkajs_gets_no_extra_error_with_one_partition) {
  node.call<protocol::api_versions_response>(2, protocol::api_versions_request{});
  version = 7;
  fail_sequence(0);
  EXPECT_EQ(write_sequence(5), error_code::none);
  EXPECT_EQ(read_all(node, "t", 0), (std::vector<std::string>{"0:before", "1:5"}));
}

TEST_F(storage_error_gaps, librdkafka_is_checked_with_the_same_produce_version) {
  node.call<protocol::api_versions_response>(0, protocol::api_versions_request{});
  version = 7;
  fail_sequence(0);
  EXPECT_EQ(write_sequence(1), error_code::not_enough_replicas);
  EXPECT_EQ(read_all(node, "t", 0), std::vector<std::string>{"0:before"});
}

}  // namespace
}  // namespace jackdaw::testing
