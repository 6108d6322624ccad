// What each kind of reader gets of the empty batches that compaction leaves.
#include "broker_fixture.hpp"
#include "handlers/records/fetch_plan.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"

namespace jackdaw::testing {
namespace {

class empty_batch_reads : public broker_test {
 protected:
  static constexpr std::int32_t wait_ms = 500;

  empty_batch_reads() {
    EXPECT_EQ(create_topic(b, "t", 1, {{"segment.ms", "1000"}, {"min.cleanable.dirty.ratio", "0"}}), error_code::none);
  }

  // Each batch has its own producer, so compaction keeps its header.
  void write(std::string_view key) {
    protocol::batch_options options;
    options.producer_id = producer_id{++producers};
    options.producer_epoch = producer_epoch{0};
    options.base_sequence = 0;
    protocol::batch_builder builder(options);
    builder.add({b.now().wall, key.empty() ? std::nullopt : std::optional(as_bytes(key)), as_bytes(key), {}});
    const auto made = builder.finish().value();
    const auto sent = send_produce(b, b.connection(), "t", 0, {made.bytes().begin(), made.bytes().end()});
    const auto response = b.decode<protocol::produce_response>(sent, produce_version);
    ASSERT_EQ(response.responses.at(0).partition_responses.at(0).error_code, error_code::none);
  }
  void compact() {
    ASSERT_EQ(alter(b, topic_type, "t", "cleanup.policy", "compact"), error_code::none);
    b.advance(300'000);  // log.retention.check.interval.ms, which rolls the segment
    b.advance(15'000);   // log.cleaner.backoff.ms
  }
  // Leaves a record at offset 0, and empty batches up to the log end offset 4.
  void write_empty_end() {
    for (const auto* key : {"a", "", "", ""}) write(key);  // compaction removes records without a key
    compact();
  }

  // "LAST_OFFSET:RECORD_COUNT" for each batch.
  std::string batches_of(const std::shared_ptr<test_broker::answer>& sent, std::int16_t version = fetch_version) {
    const auto response = b.decode<protocol::fetch_response>(sent, version);
    const auto& partition = response.responses.at(0).partitions.at(0);
    EXPECT_EQ(partition.error_code, error_code::none);
    std::string text;
    protocol::batch_iterator all(partition.records.value().bytes());
    while (const auto one = all.next().value()) {
      EXPECT_TRUE(protocol::validate(*one));
      text += fmt::format("{}{}:{}", text.empty() ? "" : " ", one->last_offset().value(), one->record_count());
    }
    return text;
  }
  auto send_fetch(std::int64_t from, std::int16_t version = fetch_version) {
    return b.send(b.connection(), version, fetch_request("t", 0, from, wait_ms));
  }

  test_broker b;
  std::int64_t producers = 0;
};

TEST_F(empty_batch_reads, a_consumer_gets_only_batches_with_records) {
  for (const auto* key : {"x", "x", "a", "b", "x", "x", "x", "c"}) write(key);
  compact();
  EXPECT_EQ(batches_of(send_fetch(0)), "2:1 3:1 6:1 7:1");
  EXPECT_EQ(batches_of(send_fetch(4)), "6:1 7:1");
  auto one_byte = fetch_request("t", 0, 0);
  one_byte.max_bytes = 1;
  EXPECT_EQ(batches_of(b.send(b.connection(), fetch_version, one_byte)), "2:1");
}

TEST_F(empty_batch_reads, a_cluster_link_gets_every_batch) {
  write_empty_end();
  protocol::api_versions_request hello;
  hello.client_software_name = "jackdaw";
  hello.client_software_version = "link";
  ASSERT_EQ(b.call<protocol::api_versions_response>(3, hello).error_code, error_code::none);
  EXPECT_EQ(batches_of(send_fetch(0)), "0:1 1:0 2:0 3:0");
}

TEST_F(empty_batch_reads, one_empty_batch_takes_a_consumer_to_the_end_offset) {
  write_empty_end();
  EXPECT_EQ(batches_of(send_fetch(0)), "0:1");
  EXPECT_EQ(batches_of(send_fetch(1)), "3:0");
}

TEST_F(empty_batch_reads, the_empty_batch_does_not_end_the_wait_of_an_older_client) {
  write_empty_end();
  const auto sent = send_fetch(1, 11);
  b.advance(wait_ms - 10);
  EXPECT_FALSE(sent->arrived);
  b.advance(10);
  EXPECT_EQ(batches_of(sent, 11), "3:0");
}

TEST_F(empty_batch_reads, a_consumer_that_stays_before_empty_batches_does_not_read_them_again) {
  write_empty_end();
  EXPECT_EQ(batches_of(send_fetch(1)), "3:0");
  b.hold_reads();
  EXPECT_EQ(batches_of(send_fetch(1)), "3:0");
  b.release_workers();
}

TEST_F(empty_batch_reads, kafka_go_gets_no_empty_batch) {
  write_empty_end();
  const auto sent = send_fetch(1, 10);
  b.advance(wait_ms);
  EXPECT_EQ(batches_of(sent, 10), "");
}

TEST_F(empty_batch_reads, a_new_record_ends_the_wait_before_empty_batches) {
  write_empty_end();
  std::vector<std::pair<std::int16_t, std::shared_ptr<test_broker::answer>>> waiting;
  for (const auto version : std::initializer_list<std::int16_t>{4, 10, 11})
    waiting.emplace_back(version, b.send(b.connect(1), version, fetch_request("t", 0, 1, wait_ms)));
  write("c");
  for (const auto& [version, sent] : waiting) EXPECT_EQ(batches_of(sent, version), "4:1") << version;
}

TEST_F(empty_batch_reads, empty_batches_take_no_space_from_a_later_partition) {
  write_empty_end();
  // Some of these topics have the same owner as the first.
  for (const auto* topic : {"u", "v", "w", "x", "y", "z"}) {
    ASSERT_EQ(create_topic(b, topic), error_code::none);
    auto request = fetch_request("t", 0, 1, wait_ms);
    request.max_bytes = 100;
    request.topics.push_back(fetch_request(topic, 0, 0).topics.front());
    const std::string value(200, 'v');
    ASSERT_EQ(produce(b, topic, 0, {value}).error_code, error_code::none);
    EXPECT_EQ(values_of(b.call<protocol::fetch_response>(11, request)), std::vector{"0:" + value}) << topic;
  }
}

TEST(empty_batch_passes, a_fetch_that_keeps_finding_no_records_stops_reading_speculatively) {
  std::vector<broker::read_item> items(100);
  for (auto& item : items) {
    item.target.max_bytes = 10;
    item.is_deferred = true;
  }
  EXPECT_EQ(broker::plan_reads(items, 20, 0).size(), 100U);
  EXPECT_EQ(broker::plan_reads(items, 20, 10).size(), 2U);
}

}  // namespace
}  // namespace jackdaw::testing
