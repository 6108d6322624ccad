// Batches that have the sequence numbers of a stored batch, but are not its retry.
#include <gmock/gmock.h>

#include "transaction_fixture.hpp"

namespace jackdaw::testing {
namespace {

using ::testing::ElementsAre;

class reuse_after_abort : public transactions {
 protected:
  static producer at_sequence(producer p, std::int32_t sequence) { return {p.id, p.epoch, sequence}; }
};

TEST_F(reuse_after_abort, gets_an_error_that_an_epoch_bump_resolves) {
  const auto p = init();
  ASSERT_EQ(add(p, 0), error_code::none);
  ASSERT_EQ(write(p, 0, "aborted", old_produce), error_code::none);
  ASSERT_EQ(write(at_sequence(p, 1), 0, "unacknowledged", old_produce), error_code::none);
  ASSERT_EQ(end(p, false, old_end).error_code, error_code::none);
  ASSERT_EQ(add(p, 0), error_code::none);
  EXPECT_EQ(write(at_sequence(p, 1), 0, "debit", old_produce), error_code::unknown_producer_id);
  ASSERT_EQ(end(p, false, old_end).error_code, error_code::none);

  const auto bumped = init("tx", p);
  ASSERT_EQ(add(bumped, 0), error_code::none);
  EXPECT_EQ(write(bumped, 0, "debit", old_produce), error_code::none);
  EXPECT_EQ(write(bumped, 0, "debit", old_produce), error_code::none) << "a retry in the open transaction";
  ASSERT_EQ(end(bumped, true, old_end).error_code, error_code::none);
  EXPECT_THAT(read_committed(0, 4), ElementsAre("4:debit0"));
}

TEST_F(reuse_after_abort, is_no_duplicate_in_the_next_open_transaction) {
  const auto p = init();
  ASSERT_EQ(add(p, 0), error_code::none);
  ASSERT_EQ(write(p, 0, "aborted", old_produce), error_code::none);
  ASSERT_EQ(end(p, false, old_end).error_code, error_code::none);
  ASSERT_EQ(add(p, 0), error_code::none);
  ASSERT_EQ(write(at_sequence(p, 1), 0, "open", old_produce), error_code::none);
  EXPECT_EQ(write(p, 0, "other", old_produce), error_code::unknown_producer_id);
}

// The first of two new batches reuses sequence 0, and is in flight to the previous leader.
TEST_F(reuse_after_abort, lets_no_later_batch_overtake_after_a_restart) {
  const auto p = init();
  for (const std::int32_t partition : {0, 1}) {
    ASSERT_EQ(add(p, partition), error_code::none);
    ASSERT_EQ(write(p, partition, "before", old_produce), error_code::none);
    ASSERT_EQ(end(p, partition == 1, old_end).error_code, error_code::none);
  }
  b.stop();
  b.start();
  for (const std::int32_t partition : {0, 1}) ASSERT_EQ(add(p, partition), error_code::none);
  EXPECT_EQ(write(at_sequence(p, 1), 0, "second", old_produce), error_code::not_enough_replicas);
  EXPECT_EQ(write(p, 0, "first", old_produce), error_code::unknown_producer_id);
  EXPECT_EQ(write(at_sequence(p, 1), 1, "after a commit", old_produce), error_code::none);
}

TEST_F(reuse_after_abort, by_kafkajs_is_appended_unless_it_could_be_a_late_retry) {
  const auto p = init();
  ASSERT_EQ(add(p, 0), error_code::none);
  ASSERT_EQ(write(p, 0, "aborted", 7), error_code::none);
  ASSERT_EQ(end(p, false, old_end).error_code, error_code::none);
  ASSERT_EQ(add(p, 0), error_code::none);
  EXPECT_EQ(write(p, 0, "aborted", 7), error_code::unknown_producer_id);
  EXPECT_EQ(write(p, 0, "other", 7), error_code::none);
  ASSERT_EQ(end(p, true, old_end).error_code, error_code::none);
  EXPECT_THAT(read_committed(0, 2), ElementsAre("2:other0"));
}

class reuse_by_kafkajs : public broker_test {
 protected:
  void SetUp() override { ASSERT_EQ(create_topic(node, "t"), error_code::none); }
  // Each attempt has a new timestamp, as in KafkaJS.
  std::shared_ptr<test_broker::answer> send(std::int32_t sequence, std::vector<test_record> records) {
    for (auto& record : records) record.timestamp_ms = ++timestamp;
    auto options = from_producer(7, 0, sequence);
    options.compression.type = codec;
    return send_produce(node, node.connection(), "t", 0, make_batch(records, options), -1, version);
  }
  produced result_of(const std::shared_ptr<test_broker::answer>& response) {
    return node.decode<protocol::produce_response>(response, version).responses.at(0).partition_responses.at(0);
  }
  std::int64_t offset_of(std::int32_t sequence, const std::string& value) {
    return result_of(send(sequence, {{value}})).base_offset.value();
  }

  test_broker node{1};
  std::int16_t version = 7;
  protocol::codec codec = protocol::codec::none;
  std::int64_t timestamp = 1000;
};

TEST_F(reuse_by_kafkajs, appends_other_records_and_deduplicates_retries_of_both) {
  EXPECT_EQ(offset_of(0, "a"), 0);
  EXPECT_EQ(offset_of(0, "b"), 1);
  codec = protocol::codec::gzip;
  EXPECT_EQ(offset_of(0, "a"), 0);
  EXPECT_EQ(offset_of(0, "b"), 1);
  EXPECT_EQ(offset_of(1, "c"), 2);
  EXPECT_THAT(read_all(node, "t", 0), ElementsAre("0:a", "1:b", "2:c"));
}

TEST_F(reuse_by_kafkajs, compares_keys_and_rejects_overlapping_ranges) {
  EXPECT_EQ(result_of(send(0, {{"v", 0, "k1"}})).base_offset, offset{0});
  EXPECT_EQ(result_of(send(0, {{"v", 0, "k2"}})).base_offset, offset{1});
  EXPECT_EQ(result_of(send(0, {{"v", 0, "k2"}, {"w", 0, "k2"}})).error_code, error_code::out_of_order_sequence_number);
}

TEST_F(reuse_by_kafkajs, continues_after_a_duplicate_that_follows_reused_sequences) {
  for (std::int32_t i = 0; i < 3; ++i) EXPECT_EQ(offset_of(i, std::to_string(i)), i);
  EXPECT_EQ(offset_of(0, "1"), 3);
  EXPECT_EQ(offset_of(1, "0"), 4);
  EXPECT_EQ(offset_of(2, "2"), 2);
  EXPECT_EQ(offset_of(3, "3"), 5);
  EXPECT_EQ(result_of(send(9, {{"after a gap"}})).error_code, error_code::out_of_order_sequence_number);
}

TEST_F(reuse_by_kafkajs, keeps_later_batches_behind_the_comparison) {
  EXPECT_EQ(offset_of(0, "a"), 0);
  node.hold_workers(0);
  const auto reused = send(0, {{"b"}});
  const auto next = send(1, {{"c"}});
  EXPECT_FALSE(next->arrived);
  node.release_workers();
  EXPECT_THAT(read_all(node, "t", 0), ElementsAre("0:a", "1:b", "2:c"));
}

TEST_F(reuse_by_kafkajs, is_detected_after_a_restart) {
  EXPECT_EQ(offset_of(0, "a"), 0);
  node.stop();
  node.start();
  EXPECT_EQ(offset_of(0, "a"), 0);
  EXPECT_EQ(offset_of(0, "b"), 1);
}

TEST_F(reuse_by_kafkajs, gets_a_retriable_error_if_the_stored_batch_is_unreadable) {
  EXPECT_EQ(offset_of(0, "a"), 0);
  node.disk->set_fault_hook([](disk_operation what, const std::string& path) {
    return what == disk_operation::read && path.find("/t-0/") != std::string::npos ? std::optional(errc::io)
                                                                                   : std::nullopt;
  });
  EXPECT_EQ(result_of(send(0, {{"b"}})).error_code, error_code::kafka_storage_error);
  node.disk->set_fault_hook(nullptr);
  EXPECT_EQ(offset_of(0, "b"), 1);
}

TEST_F(reuse_by_kafkajs, changes_nothing_for_other_clients) {
  version = produce_version;
  EXPECT_EQ(offset_of(0, "a"), 0);
  EXPECT_EQ(offset_of(0, "b"), 0);
  EXPECT_THAT(read_all(node, "t", 0), ElementsAre("0:a"));
}

}  // namespace
}  // namespace jackdaw::testing
