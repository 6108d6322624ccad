// Topics that ask their records for schemas, and what a producer is told.
#include <gmock/gmock.h>

#include <map>

#include "forwarding_fixture.hpp"
#include "schema_fixture.hpp"

namespace jackdaw::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr std::string_view checks_values = "confluent.value.schema.validation";
constexpr std::string_view checks_payload = "jackdaw.schema.validation";
constexpr std::string_view queue_key = "errors.deadletterqueue.topic.name";

class schema_validation : public broker_test {
 protected:
  int call_registry(std::string method, std::vector<std::string> path, std::string_view body = {}) {
    int status = 0;
    b.state(0).metadata->call_registry({std::move(method), std::move(path), {}, std::string(body)}, false, {},
                                       [&](const broker::registry_answer& a) { status = a.answer.status; });
    b.run();
    return status;
  }
  void add(std::string_view subject, std::string_view body = order_schema) {
    ASSERT_EQ(call_registry("POST", {"subjects", std::string(subject), "versions"}, body), 200);
  }
  void make(std::string_view topic, std::vector<std::pair<std::string_view, std::string_view>> settings) {
    ASSERT_EQ(create_topic(b, topic, 1, std::move(settings)), error_code::none);
  }
  // Offsets of the records, without what stands in them.
  std::vector<std::int64_t> offsets(std::string_view topic) {
    std::vector<std::int64_t> found;
    for (const auto& r : read_all(b, topic, 0)) found.push_back(std::stoll(r));
    return found;
  }
  struct letter {
    std::string value;
    std::map<std::string, std::string> headers;
  };
  std::vector<letter> letters(std::string_view queue) {
    std::vector<letter> found;
    const auto answer = b.call<protocol::fetch_response>(fetch_version, fetch_request(queue, 0, 0));
    protocol::record_reader reader;
    protocol::batch_iterator batches(answer.responses.at(0).partitions.at(0).records->bytes());
    for (auto next = batches.next(); next && *next; next = batches.next()) {
      EXPECT_TRUE(reader.open(**next));
      for (protocol::record_view r; *reader.next(r);) {
        auto& l = found.emplace_back();
        l.value = as_text(*r.value);
        for (const auto& h : r.headers) l.headers[std::string(h.key)] = as_text(*h.value);
      }
    }
    return found;
  }

  test_broker b;
  const std::string good = with_id(1, order(1, "tea"));
};

TEST_F(schema_validation, refuses_a_batch_for_one_record_and_names_it) {
  add("t-value");
  make("t", {{checks_values, "true"}});
  EXPECT_EQ(produce(b, "t", 0, {good, good}).error_code, error_code::none);
  const auto row = produce(b, "t", 0, {good, "plain text", good, with_id(9, "")});
  EXPECT_EQ(row.error_code, error_code::invalid_record);
  ASSERT_EQ(row.record_errors.size(), 2u);
  EXPECT_EQ(row.record_errors[0].batch_index, 1);
  EXPECT_EQ(row.record_errors[1].batch_index, 3);
  EXPECT_THAT(std::string(*row.record_errors[1].batch_index_error_message), HasSubstr("schema 9"));
  EXPECT_THAT(std::string(*row.error_message), HasSubstr("record 3: value has schema 9, which is not registered "
                                                         "under subject t-value"));
  EXPECT_THAT(offsets("t"), ElementsAre(0, 1));
}

TEST_F(schema_validation, is_off_unless_a_topic_asks_for_it) {
  make("t", {});
  EXPECT_EQ(produce(b, "t", 0, {"plain text"}).error_code, error_code::none);
  ASSERT_EQ(alter(b, topic_type, "t", checks_values, "true"), error_code::none);
  EXPECT_EQ(produce(b, "t", 0, {"plain text"}).error_code, error_code::invalid_record);
  ASSERT_EQ(alter(b, topic_type, "t", checks_values, "false"), error_code::none);
  EXPECT_EQ(produce(b, "t", 0, {"plain text"}).error_code, error_code::none);
}

TEST_F(schema_validation, knows_a_schema_as_soon_as_it_is_registered) {
  make("t", {{checks_values, "true"}});
  EXPECT_EQ(produce(b, "t", 0, {good}).error_code, error_code::invalid_record);
  add("t-value");
  EXPECT_EQ(produce(b, "t", 0, {good}).error_code, error_code::none);
  make("u", {{checks_values, "true"}});
  EXPECT_EQ(produce(b, "u", 0, {good}).error_code, error_code::invalid_record);
  add("u-value");
  EXPECT_EQ(produce(b, "u", 0, {good}).error_code, error_code::none) << "the same id, under another subject";
}

TEST_F(schema_validation, forgets_a_deleted_schema_within_ten_seconds) {
  add("t-value");
  make("t", {{checks_values, "true"}});
  EXPECT_EQ(produce(b, "t", 0, {good}).error_code, error_code::none);
  ASSERT_EQ(call_registry("DELETE", {"subjects", "t-value"}), 200);
  b.advance(10'000);
  EXPECT_EQ(produce(b, "t", 0, {good}).error_code, error_code::invalid_record);
}

TEST_F(schema_validation, reads_the_payload_and_names_the_field) {
  add("t-value");
  make("t", {{checks_payload, "payload"}});
  EXPECT_EQ(produce(b, "t", 0, {good}).error_code, error_code::none);
  EXPECT_EQ(produce(b, "t", 0, {good}).error_code, error_code::none);
  for (int i = 0; i < 2; ++i) {
    const auto row = produce(b, "t", 0, {good, with_id(1, "\2")});
    EXPECT_EQ(row.error_code, error_code::invalid_record);
    EXPECT_THAT(std::string(*row.error_message),
                HasSubstr("record 1: value is not valid against schema 1 of subject t-value"));
    EXPECT_THAT(std::string(*row.error_message), HasSubstr("item"));
  }
  EXPECT_THAT(offsets("t"), ElementsAre(0, 1));
}

TEST_F(schema_validation, unpacks_compressed_batches) {
  add("t-value");
  for (const auto codec : {protocol::codec::lz4, protocol::codec::zstd}) {
    const std::string topic = codec == protocol::codec::lz4 ? "t" : "u";
    if (topic == "u") add("u-value");
    make(topic, {{checks_payload, "payload"}});
    for (const auto& value : {good, with_id(1, "\2")}) {
      protocol::batch_options packed;
      packed.compression.type = codec;
      protocol::batch_builder builder(packed);
      for (int i = 0; i < 100; ++i) {
        builder.add({b.now().wall, {}, as_bytes(i == 99 ? value : good), {}});
      }
      const auto made = builder.finish();
      const std::vector<std::byte> bytes(made->bytes().begin(), made->bytes().end());
      const auto answer =
          b.decode<protocol::produce_response>(send_produce(b, b.connection(), topic, 0, bytes), produce_version);
      const auto& row = answer.responses.at(0).partition_responses.at(0);
      EXPECT_EQ(row.error_code, value == good ? error_code::none : error_code::invalid_record);
      EXPECT_EQ(row.record_errors.size(), value == good ? 0u : 1u);
    }
    EXPECT_EQ(offsets(topic).size(), 100u);
  }
}

// Some of them take longer than those behind them: the registry is asked, and letters are written.
TEST_F(schema_validation, keeps_the_order_of_batches_in_flight) {
  add("t-value");
  make("dlq.t", {});
  make("t", {{checks_values, "true"}, {queue_key, "dlq.t"}});
  const auto from = [](std::int32_t sequence) { return producer{producer_id{7}, producer_epoch{0}, sequence}; };
  EXPECT_EQ(produce(b, "t", 0, {good}, from(0)).error_code, error_code::none) << "its schema is known from here on";
  b.hold();
  std::vector<std::shared_ptr<test_broker::answer>> answers;
  std::vector<std::vector<std::byte>> batches;
  for (int i = 0; i < 5; ++i) {
    batches.push_back(batch(b, {good, i % 2 == 1 ? with_id(9, "") : good}, from(2 * i + 1)));
    answers.push_back(send_produce(b, b.connection(), "t", 0, batches.back()));
  }
  b.release();
  for (int i = 0; i < 5; ++i) {
    const auto answer = b.decode<protocol::produce_response>(answers[static_cast<std::size_t>(i)], produce_version);
    const auto& row = answer.responses.at(0).partition_responses.at(0);
    ASSERT_EQ(row.error_code, error_code::none) << "batch " << i;
    EXPECT_EQ(row.base_offset, offset{2 * i + 1});
  }
  EXPECT_THAT(offsets("t"), ElementsAre(0, 1, 2, 3, 5, 6, 7, 9, 10));
}

TEST_F(schema_validation, takes_no_sequence_number_for_what_it_refuses) {
  add("t-value");
  make("t", {{checks_values, "true"}});
  const auto from = [](std::int32_t sequence) { return producer{producer_id{7}, producer_epoch{0}, sequence}; };
  EXPECT_EQ(produce(b, "t", 0, {good}, from(0)).error_code, error_code::none);
  EXPECT_EQ(produce(b, "t", 0, {"plain text"}, from(1)).error_code, error_code::invalid_record);
  EXPECT_EQ(produce(b, "t", 0, {good}, from(2)).error_code, error_code::out_of_order_sequence_number);
  EXPECT_EQ(produce(b, "t", 0, {good}, from(1)).error_code, error_code::none);
}

TEST_F(schema_validation, answers_a_batch_that_is_there_already_though_its_schema_has_gone) {
  add("t-value");
  make("t", {{checks_values, "true"}});
  const producer from{producer_id{7}, producer_epoch{0}, 0};
  EXPECT_EQ(produce(b, "t", 0, {good}, from).error_code, error_code::none);
  ASSERT_EQ(call_registry("DELETE", {"subjects", "t-value"}), 200);
  b.advance(10'000);
  const auto again = produce(b, "t", 0, {good}, from);
  EXPECT_EQ(again.error_code, error_code::none);
  EXPECT_EQ(again.base_offset, offset{0});
}

TEST_F(schema_validation, puts_refused_records_into_the_dead_letter_queue) {
  add("t-value");
  make("dlq.t", {});
  make("t", {{checks_payload, "payload"}, {queue_key, "dlq.t"}});
  const auto from = [](std::int32_t sequence) { return producer{producer_id{7}, producer_epoch{0}, sequence}; };
  for (int i = 0; i < 2; ++i) {
    const auto row = produce(b, "t", 0, {good, "plain text", good, with_id(1, "\2")}, from(0));
    EXPECT_EQ(row.error_code, error_code::none);
    EXPECT_EQ(row.base_offset, offset{0});
    EXPECT_THAT(row.record_errors, IsEmpty());
  }
  EXPECT_EQ(produce(b, "t", 0, {good}, from(4)).base_offset, offset{4}) << "the refused ones keep their numbers";
  EXPECT_THAT(offsets("t"), ElementsAre(0, 2, 4));
  const auto buried = letters("dlq.t");
  ASSERT_EQ(buried.size(), 2u) << "once, though the batch came twice";
  EXPECT_EQ(buried[0].value, "plain text");
  EXPECT_EQ(buried[0].headers.at("__dlq.errors.topic"), "t");
  EXPECT_EQ(buried[0].headers.at("__dlq.errors.partition"), "0");
  EXPECT_THAT(buried[0].headers.at("__dlq.errors.message"), HasSubstr("has no schema ID"));
  EXPECT_THAT(buried[1].headers.at("__dlq.errors.message"), HasSubstr("item"));
}

// A worker unpacks such a batch, and only the log knows that it has it already.
TEST_F(schema_validation, writes_letters_of_a_large_batch_once_though_it_comes_twice) {
  make("dlq.t", {});
  make("t", {{checks_values, "true"}, {queue_key, "dlq.t"}});
  protocol::batch_options packed;
  packed.compression.type = protocol::codec::lz4;
  packed.producer_id = producer_id{7};
  packed.producer_epoch = producer_epoch{0};
  packed.base_sequence = 0;
  protocol::batch_builder builder(packed);
  const std::string key(9 << 20, 'k');
  builder.add({b.now().wall, as_bytes(key), {}, {}});
  builder.add({b.now().wall, {}, as_bytes("plain text"), {}});
  const auto made = builder.finish();
  for (int i = 0; i < 2; ++i) {
    const std::vector<std::byte> bytes(made->bytes().begin(), made->bytes().end());
    const auto answer =
        b.decode<protocol::produce_response>(send_produce(b, b.connection(), "t", 0, bytes), produce_version);
    const auto& row = answer.responses.at(0).partition_responses.at(0);
    EXPECT_EQ(row.error_code, error_code::none) << row.error_message.value_or("");
    EXPECT_EQ(row.base_offset, offset{0});
  }
  EXPECT_EQ(letters("dlq.t").size(), 1u);
}

// Unpacked it would be larger than the queue's max.message.bytes.
TEST_F(schema_validation, packs_letters_as_their_batch_was) {
  make("dlq.t", {});
  make("t", {{checks_values, "true"}, {queue_key, "dlq.t"}});
  protocol::batch_options packed;
  packed.compression.type = protocol::codec::zstd;
  protocol::batch_builder builder(packed);
  const std::string large(3 << 20, 'a');
  builder.add({b.now().wall, {}, as_bytes(large), {}});
  const auto made = builder.finish();
  const std::vector<std::byte> bytes(made->bytes().begin(), made->bytes().end());
  const auto answer =
      b.decode<protocol::produce_response>(send_produce(b, b.connection(), "t", 0, bytes), produce_version);
  const auto& row = answer.responses.at(0).partition_responses.at(0);
  EXPECT_EQ(row.error_code, error_code::none) << row.error_message.value_or("");
  ASSERT_EQ(letters("dlq.t").size(), 1u);
  EXPECT_TRUE(letters("dlq.t")[0].value == large);
}

TEST_F(schema_validation, goes_on_after_a_batch_of_which_nothing_is_left) {
  add("t-value");
  make("dlq.t", {});
  for (const auto* const stamps : {"CreateTime", "LogAppendTime"}) {
    const std::string topic = std::string("t-") + stamps;
    add(topic + "-value");
    make(topic, {{checks_values, "true"}, {queue_key, "dlq.t"}, {"message.timestamp.type", stamps}});
    const auto from = [](std::int32_t sequence) { return producer{producer_id{7}, producer_epoch{0}, sequence}; };
    EXPECT_EQ(produce(b, topic, 0, {"plain", "text"}, from(0)).error_code, error_code::none);
    EXPECT_EQ(produce(b, topic, 0, {good}, from(2)).base_offset, offset{2});
    EXPECT_EQ(produce(b, topic, 0, {"text", good}, from(3)).base_offset, offset{3});
    EXPECT_THAT(offsets(topic), ElementsAre(2, 4));
  }
  b.stop();
  b.start();
  EXPECT_THAT(offsets("t-CreateTime"), ElementsAre(2, 4));
}

TEST_F(schema_validation, refuses_the_batch_if_the_queue_doesnt_take_its_record) {
  add("t-value");
  make("t", {{checks_values, "true"}, {queue_key, "dlq.t"}});
  const auto row = produce(b, "t", 0, {good, "plain text"});
  EXPECT_EQ(row.error_code, error_code::invalid_record);
  EXPECT_THAT(std::string(*row.error_message), HasSubstr("queue dlq.t: the topic does not exist"));
  EXPECT_EQ(row.record_errors.at(0).batch_index, 1);
  make("dlq.t", {{checks_values, "true"}, {queue_key, "dlq.t"}});
  EXPECT_THAT(std::string(*produce(b, "t", 0, {"plain text"}).error_message),
              HasSubstr("has schema validation enabled"));
  EXPECT_THAT(offsets("t"), IsEmpty());
}

TEST_F(schema_validation, lets_the_client_try_again_while_the_queue_cant_be_written) {
  make("dlq.t", {});
  make("t", {{checks_values, "true"}, {queue_key, "dlq.t"}});
  const auto at = [](std::int32_t sequence) { return producer{producer_id{7}, producer_epoch{0}, sequence}; };
  ASSERT_EQ(produce(b, "t", 0, {"first"}, at(0)).error_code, error_code::none);
  b.disk->set_fault_hook([](disk_operation what, const std::string& path) -> std::optional<errc> {
    const bool is_refused = what == disk_operation::write && path.find("dlq.t-0") != std::string::npos;
    return is_refused ? std::optional(errc::no_space) : std::nullopt;
  });
  const auto records = batch(b, {"plain text"}, at(1));
  const auto answer = send_produce(b, b.connection(), "t", 0, records);
  EXPECT_FALSE(answer->arrived) << "it may still work";
  for (int i = 0; i < 50; ++i) b.advance(100);
  const auto told = b.decode<protocol::produce_response>(answer, produce_version);
  EXPECT_EQ(told.responses.at(0).partition_responses.at(0).error_code, error_code::not_enough_replicas);
  free_disk(b);
  for (int i = 0; i < 100; ++i) b.advance(100);
  EXPECT_EQ(produce(b, "t", 0, {"in flight"}, at(2)).error_code, error_code::not_enough_replicas);
  EXPECT_EQ(produce(b, "t", 0, {"plain text"}, at(1)).error_code, error_code::none);
  EXPECT_EQ(letters("dlq.t").size(), 2u);
}

TEST_F(schema_validation, creates_the_queue_where_that_is_allowed) {
  ASSERT_EQ(alter(b, broker_type, "", "errors.deadletterqueue.auto.create.topics.enable", "true"), error_code::none);
  make("t", {{checks_values, "true"}, {queue_key, "dlq.t"}});
  EXPECT_EQ(produce(b, "t", 0, {"plain text"}).error_code, error_code::none);
  EXPECT_EQ(letters("dlq.t").size(), 1u);
}

TEST_F(schema_validation, has_settings_that_are_refused_if_they_mean_nothing) {
  make("t", {});
  constexpr std::string_view strategy = "confluent.value.subject.name.strategy";
  EXPECT_EQ(alter(b, topic_type, "t", strategy, "com.example.OwnStrategy"), error_code::invalid_config);
  EXPECT_EQ(alter(b, topic_type, "t", strategy, "io.confluent.kafka.serializers.subject.RecordNameStrategy"),
            error_code::none);
  EXPECT_EQ(alter(b, topic_type, "t", checks_payload, "everything"), error_code::invalid_config);
  EXPECT_EQ(alter(b, topic_type, "t", queue_key, "payments"), error_code::invalid_config) << "not of the queues";
}

// A broker hears of what the controller has committed a moment later than the client that registers a schema.
TEST_F(forwarding, finds_schemas_that_the_leader_of_the_partition_hasnt_heard_of) {
  auto asked = create("t");
  auto& topic = asked.topics.front();
  topic.num_partitions = topic.replication_factor = -1;
  topic.assignments.push_back({partition_id{0}, {far}, {}});
  topic.configs.push_back({"confluent.value.schema.validation", "true", {}});
  ASSERT_EQ(ask<protocol::create_topics_response>(far, 0, 7, asked)->body.topics.at(0).error_code, error_code::none);
  for (std::int32_t id = 1; id <= 20; ++id) {
    int status = 0;
    const std::string schema = R"({"schema": "{\"type\": \"record\", \"name\": \"r\", \"fields\": [], \"doc\": \")" +
                               std::to_string(id) + R"(\"}"})";
    cluster.state(*leader()).metadata->call_registry(
        {"POST", {"subjects", "t-value", "versions"}, {}, schema}, false, {},
        [&](const broker::registry_answer& a) { status = a.answer.status; });
    ASSERT_TRUE(cluster.run_until([&] { return status != 0; }));
    ASSERT_EQ(status, 200);
    const auto value = with_id(id, "");
    protocol::batch_builder builder;
    builder.add({cluster.wall_clock(far), {}, as_bytes(value), {}});
    const auto made = builder.finish();
    protocol::produce_request write;
    write.acks = 1;
    write.timeout_ms = 1000;
    auto& t = write.topic_data.emplace_back();
    t.name = "t";
    auto& p = t.partition_data.emplace_back();
    p.index = partition_id{0};
    p.records = protocol::records_view::of(made->bytes());
    const auto answer = ask<protocol::produce_response>(far, 0, 12, write);
    const auto& row = answer->body.responses.at(0).partition_responses.at(0);
    ASSERT_EQ(row.error_code, error_code::none) << "schema " << id << ": " << row.error_message.value_or("");
  }
}

}  // namespace
}  // namespace jackdaw::testing
