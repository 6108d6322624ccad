// Compacted topics as clients see them, while time goes on.
#include "broker_fixture.hpp"
#include "jackdaw/protocol/messages/alter_replica_log_dirs.hpp"
#include "jackdaw/protocol/messages/describe_log_dirs.hpp"
#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "jackdaw/protocol/messages/log_outlook.hpp"

namespace jackdaw::testing {
namespace {

using key_and_value = std::pair<std::string, std::optional<std::string>>;
using settings = std::vector<std::pair<std::string_view, std::string_view>>;

class compaction : public broker_test {
 protected:
  static constexpr std::int64_t backoff_ms = 15'000;  // log.cleaner.backoff.ms
  static constexpr std::int64_t check_ms = 300'000;   // log.retention.check.interval.ms

  void create(test_broker& b, settings more = {}, std::int32_t partitions = 1) {
    settings all{{"cleanup.policy", "compact"}, {"segment.ms", "1000"}, {"min.cleanable.dirty.ratio", "0.01"}};
    all.insert(all.end(), more.begin(), more.end());
    ASSERT_EQ(create_topic(b, "t", partitions, all), error_code::none);
  }
  void write(test_broker& b, const std::vector<key_and_value>& records, std::int32_t partition = 0) {
    protocol::batch_builder builder;
    for (const auto& [key, value] : records) {
      protocol::new_record record;
      record.timestamp = b.now().wall;
      record.key = as_bytes(key);
      if (value) record.value = as_bytes(*value);
      builder.add(record);
    }
    const auto made = builder.finish();
    const auto sent = send_produce(b, b.connection(), "t", partition, {made->bytes().begin(), made->bytes().end()});
    const auto answer = b.decode<protocol::produce_response>(sent, produce_version);
    ASSERT_EQ(answer.responses.at(0).partition_responses.at(0).error_code, error_code::none);
  }
  // Long enough for the last segment to be closed, synced and compacted.
  static void wait(test_broker& b) {
    b.advance(check_ms);
    b.advance(backoff_ms);
  }
  protocol::log_outlook explain(test_broker& b) {
    protocol::describe_log_dirs_request asked;
    auto& topic = asked.topics.emplace().emplace_back();
    topic.topic = "t";
    topic.partitions = {partition_id{0}};
    asked.unknown_tags.add({10000, {}});
    const auto answer = b.call<protocol::describe_log_dirs_response>(4, asked);
    for (const auto& directory : answer.results) {
      if (directory.topics.empty()) continue;
      for (const auto& tag : directory.topics[0].partitions.at(0).unknown_tags.all())
        return protocol::decode_message<protocol::log_outlook>(tag.value, 0).value();
    }
    ADD_FAILURE() << "nothing was told";
    return {};
  }
};

TEST_F(compaction, a_read_that_a_compaction_overtakes_is_done_again_at_once) {
  for (const std::int32_t session_epoch : {-1, 0}) {
    test_broker b;
    create(b);
    for (int i = 0; i < 3; ++i) write(b, {{"a", std::to_string(i)}});
    b.advance(2000);
    write(b, {{"b", "new segment"}});
    b.disk->set_cached(false);
    b.hold_reads();
    auto asked = fetch_request("t", 0, 0, 2 * check_ms);
    asked.isolation_level = 1;
    asked.session_epoch = session_epoch;
    const auto answer = b.send(b.connect(1), fetch_version, asked);
    wait(b);
    ASSERT_FALSE(answer->arrived);
    b.release_workers();
    ASSERT_TRUE(answer->arrived);
    EXPECT_EQ(values_of(b.decode<protocol::fetch_response>(answer, fetch_version)).at(0), "2:2");
  }
}

TEST_F(compaction, of_each_key_the_newest_value_is_left_and_a_restart_knows) {
  test_broker b;
  create(b);
  for (int i = 0; i < 20; ++i) write(b, {{"a", std::to_string(i)}, {"k" + std::to_string(i % 3), "x"}});
  wait(b);
  write(b, {{"last", "1"}});
  const std::vector<std::string> left{"35:x", "37:x", "38:19", "39:x", "40:1"};
  EXPECT_EQ(read_all(b, "t", 0), left);
  EXPECT_EQ(explain(b).cleaned_to, 40);
  b.stop();
  b.start();
  EXPECT_EQ(read_all(b, "t", 0), left);
  EXPECT_EQ(explain(b).cleaned_to, 40);
  b.crash(crash_kind::process);
  b.start();
  EXPECT_EQ(read_all(b, "t", 0), left);
}

TEST_F(compaction, a_short_backoff_also_applies_after_startup) {
  test_broker b(1, {"log.cleaner.backoff.ms=300"});
  create(b);
  write(b, {{"a", "1"}, {"a", "2"}});
  b.advance(1100);
  write(b, {{"b", "3"}});
  b.advance(1000);
  EXPECT_EQ(read_all(b, "t", 0), (std::vector<std::string>{"1:2", "2:3"}));
}

TEST_F(compaction, every_partition_of_every_shard_has_its_turn) {
  test_broker b(3);
  create(b, {}, 7);
  for (std::int32_t p = 0; p < 7; ++p) write(b, {{"a", "1"}, {"a", "2"}}, p);
  wait(b);
  for (std::int32_t p = 0; p < 7; ++p) EXPECT_EQ(read_all(b, "t", p), (std::vector<std::string>{"1:2"})) << p;
}

TEST_F(compaction, deleted_keys_are_told_of_for_a_while) {
  test_broker b;
  create(b, {{"delete.retention.ms", "3600000"}});
  write(b, {{"a", "1"}, {"b", "1"}});
  write(b, {{"a", std::nullopt}});
  wait(b);
  EXPECT_EQ(read_all(b, "t", 0).size(), 2U);
  b.advance(3'600'000);
  write(b, {{"c", "1"}});
  wait(b);
  EXPECT_EQ(read_all(b, "t", 0), (std::vector<std::string>{"1:1", "3:1"}));
}

TEST_F(compaction, fewer_threads_make_a_batch_with_many_keys_cleanable) {
  test_broker b(1, {"log.cleaner.threads=8", "log.cleaner.dedupe.buffer.size=8388608"});
  create(b, {{"max.message.bytes", "4000000"}});
  std::vector<key_and_value> records;
  for (int i = 0; i <= 70'000; ++i) records.emplace_back(std::to_string(i % 70'000), "");
  write(b, records);
  wait(b);
  EXPECT_NE(explain(b).uncleanable_because.find("too small"), std::string::npos);
  ASSERT_EQ(alter(b, broker_type, "", "log.cleaner.threads", "4"), error_code::none);
  wait(b);
  EXPECT_EQ(read_all(b, "t", 0).front(), "1:");
}

TEST_F(compaction, both_policies_at_once) {
  test_broker b;
  create(b, {{"cleanup.policy", "compact,delete"}, {"retention.ms", "3600000"}});
  write(b, {{"a", "1"}, {"a", "2"}});
  wait(b);
  EXPECT_EQ(read_all(b, "t", 0), (std::vector<std::string>{"1:2"}));
  b.advance(3'600'000);
  b.advance(check_ms);
  write(b, {{"b", "1"}});
  EXPECT_EQ(read_all(b, "t", 0, 2), (std::vector<std::string>{"2:1"}));
  EXPECT_EQ(explain(b).log_start_offset, 2);
}

TEST_F(compaction, keeps_the_journal_id_of_its_log) {
  test_broker b(1, {"log.retention.check.interval.ms=3600000"});
  create(b);
  write(b, {{"a", "1"}, {"a", "2"}});
  b.advance(2000);
  write(b, {{"b", "1"}});
  b.advance(backoff_ms);
  ASSERT_EQ(read_all(b, "t", 0), (std::vector<std::string>{"1:2", "2:1"}));
  write(b, {{"c", "flushed with a new segment"}});
  write(b, {{"d", "only in the journal"}});
  b.crash(crash_kind::worst);
  b.start();
  EXPECT_EQ(read_all(b, "t", 0).back(), "4:only in the journal");
}

TEST_F(compaction, requests_are_answered_while_a_worker_is_at_it) {
  test_broker b(1);
  create(b, {{"jackdaw.write.caching", "true"}});
  write(b, {{"a", "1"}, {"a", "2"}, {"b", "1"}});
  b.advance(check_ms);
  b.hold_workers(0);
  b.advance(backoff_ms);
  ASSERT_GT(b.waiting_jobs(0), 0U);
  write(b, {{"a", "3"}});
  EXPECT_EQ(read_all(b, "t", 0).size(), 4U);
  b.release_workers();
  b.run();
  EXPECT_EQ(read_all(b, "t", 0), (std::vector<std::string>{"1:2", "2:1", "3:3"}));
}

TEST_F(compaction, a_topic_may_be_deleted_meanwhile) {
  test_broker b(1);
  create(b);
  write(b, {{"a", "1"}, {"a", "2"}});
  b.advance(check_ms);
  b.hold_workers(0);
  b.advance(backoff_ms);
  ASSERT_GT(b.waiting_jobs(0), 0U);
  protocol::delete_topics_request asked;
  asked.topic_names = {"t"};
  const auto sent = b.send(b.connection(), 5, asked);
  b.release_workers();
  b.run();
  EXPECT_EQ(b.decode<protocol::delete_topics_response>(sent, 5).responses.at(0).error_code, error_code::none);
  create(b);
  write(b, {{"c", "1"}});
  wait(b);
  EXPECT_EQ(read_all(b, "t", 0), (std::vector<std::string>{"0:1"}));
}

TEST_F(compaction, settings_say_who_compacts_and_how_fast) {
  test_broker b(2, {"log.cleaner.enable=false"});
  create(b);
  write(b, {{"a", "1"}, {"a", "2"}});
  wait(b);
  EXPECT_EQ(read_all(b, "t", 0).size(), 2U);
  EXPECT_FALSE(explain(b).is_cleaner_enabled);

  test_broker slow(1, {"log.cleaner.io.max.bytes.per.second=10"});
  create(slow);
  write(slow, {{"a", "1"}, {"a", "2"}});
  slow.advance(check_ms);
  slow.advance(backoff_ms);
  EXPECT_TRUE(explain(slow).is_running);
  EXPECT_EQ(read_all(slow, "t", 0).size(), 2U);
  slow.advance(60'000);
  EXPECT_EQ(read_all(slow, "t", 0).size(), 1U);
}

TEST_F(compaction, a_throttled_cleaning_holds_up_neither_a_deletion_nor_a_stop) {
  for (const bool is_deleted : {true, false}) {
    test_broker slow(1, {"log.cleaner.io.max.bytes.per.second=10"});
    create(slow);
    write(slow, {{"a", "1"}, {"a", "2"}});
    slow.advance(check_ms);
    slow.advance(backoff_ms);
    ASSERT_TRUE(explain(slow).is_running);
    if (is_deleted) {
      ASSERT_EQ(delete_topic(slow, "t"), error_code::none);
    }
    EXPECT_EQ(slow.disk->exists("/data/t-0"), !is_deleted);
    slow.stop();
  }
}

TEST_F(compaction, ends_when_the_topic_is_to_keep_all_its_records) {
  test_broker b(1, {"log.cleaner.io.max.bytes.per.second=10"});
  create(b);
  write(b, {{"a", "1"}, {"a", "2"}});
  b.advance(check_ms);
  b.advance(backoff_ms);
  ASSERT_TRUE(explain(b).is_running);
  ASSERT_EQ(alter(b, topic_type, "t", "cleanup.policy", "delete"), error_code::none);
  b.advance(60'000);
  EXPECT_FALSE(explain(b).is_running);
  EXPECT_EQ(read_all(b, "t", 0).size(), 2U);
  ASSERT_EQ(alter(b, topic_type, "t", "cleanup.policy", "compact"), error_code::none);
  for (int i = 0; i < 10; ++i) b.advance(backoff_ms);
  EXPECT_EQ(read_all(b, "t", 0).size(), 1U);
}

TEST_F(compaction, a_damaged_log_is_left_alone_and_says_why) {
  test_broker b(1);
  create(b);
  write(b, {{"a", "1"}, {"a", "2"}});
  b.advance(check_ms);
  b.disk->flip_bit("/data/t-0/00000000000000000000.log", 65, 2);
  b.advance(backoff_ms);
  EXPECT_NE(explain(b).uncleanable_because.find("corrupt"), std::string::npos);
}

TEST_F(compaction, what_moves_to_another_directory_is_compacted_there) {
  test_broker b(1, {"log.dirs=/data,/other"});
  create(b);
  write(b, {{"a", "1"}, {"a", "2"}});
  wait(b);
  ASSERT_EQ(explain(b).cleaned_to, 2);
  for (const char* to : {"/other", "/data"}) {
    protocol::alter_replica_log_dirs_request asked;
    auto& dir = asked.dirs.emplace_back();
    dir.path = to;
    auto& topic = dir.topics.emplace_back();
    topic.name = "t";
    topic.partitions = {partition_id{0}};
    b.call<protocol::alter_replica_log_dirs_response>(2, asked);
    b.advance(2000);
  }
  write(b, {{"a", "3"}});
  wait(b);
  EXPECT_EQ(read_all(b, "t", 0), (std::vector<std::string>{"2:3"}));
}

TEST_F(compaction, times_are_found_in_compacted_logs) {
  test_broker b(1);
  create(b);
  const auto first = b.now().wall.value;
  write(b, {{"a", "1"}, {"b", "1"}});
  b.advance(10);
  write(b, {{"a", "2"}});
  wait(b);
  protocol::list_offsets_request asked;
  asked.replica_id = broker_id{-1};
  auto& topic = asked.topics.emplace_back();
  topic.name = "t";
  auto& p = topic.partitions.emplace_back();
  p.partition_index = partition_id{0};
  p.timestamp = first;
  auto answer = b.call<protocol::list_offsets_response>(7, asked);
  EXPECT_EQ(answer.topics.at(0).partitions.at(0).offset, offset{1});
  asked.topics[0].partitions[0].timestamp = first + 1;
  answer = b.call<protocol::list_offsets_response>(7, asked);
  EXPECT_EQ(answer.topics.at(0).partitions.at(0).offset, offset{2});
}

}  // namespace
}  // namespace jackdaw::testing
