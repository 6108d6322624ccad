// What becomes of one batch with records that don't fit.
#include "validation/schema_check.hpp"

#include <gmock/gmock.h>

#include "jackdaw/protocol/record_builder.hpp"

namespace jackdaw::testing {
namespace {

using broker::schema_check;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::StartsWith;

constexpr timestamp_ms then{1000};

class schema_checking : public ::testing::Test {
 protected:
  using texts = std::vector<std::string>;

  // Without a schema in the registry whatever has a value is refused.
  void make(const std::vector<std::optional<std::string>>& of_records, protocol::codec codec = protocol::codec::none) {
    protocol::batch_options options;
    options.compression.type = codec;
    options.producer_id = producer_id{7};
    options.producer_epoch = producer_epoch{2};
    options.base_sequence = 40;
    options.is_transactional = true;
    protocol::batch_builder builder(options);
    const protocol::record_header header{"origin", as_bytes("test")};
    for (std::size_t i = 0; i < of_records.size(); ++i) {
      protocol::new_record record;
      record.timestamp = {then.value + static_cast<std::int64_t>(i)};
      record.key = as_bytes("k");
      if (of_records[i]) record.value = as_bytes(*of_records[i]);
      record.headers = {&header, 1};
      builder.add(record);
    }
    const auto made = builder.finish();
    ASSERT_TRUE(made);
    bytes_.assign(made->bytes().begin(), made->bytes().end());
  }
  schema_check& run(bool is_newest = true) {
    log::append_options options;
    options.now = then;
    check_.emplace(bytes_, options, config_, schema_check::place{"t", partition_id{3}},
                   std::make_shared<const record_validation_config>(rules_));
    check_->limit_memory(record_memory_bytes_);
    check_->run({std::make_shared<const registry::registry_table>(), nullptr}, is_newest);
    return *check_;
  }
  struct read_record {
    std::int64_t offset;
    std::int64_t timestamp;
    std::string value;
    texts headers;
  };
  static std::vector<read_record> read(bytes_view bytes) {
    std::vector<read_record> found;
    const protocol::batch_view batch(bytes);
    EXPECT_TRUE(protocol::validate(batch));
    protocol::record_reader reader;
    EXPECT_TRUE(reader.open(batch));
    for (protocol::record_view r; *reader.next(r);) {
      auto& one = found.emplace_back();
      one.offset = r.offset.value();
      one.timestamp = r.timestamp.value;
      one.value = r.value ? std::string(as_text(*r.value)) : "null";
      for (const auto& h : r.headers) one.headers.push_back(std::string(h.key) + "=" + std::string(as_text(*h.value)));
    }
    return found;
  }

  log::log_config config_;
  record_validation_config rules_{
      .keys = {}, .values = {.is_on = true}, .reads_payload = false, .dead_letter_topic = "dlq.t"};
  std::vector<std::byte> bytes_;
  std::size_t record_memory_bytes_ = SIZE_MAX;
  std::optional<schema_check> check_;
};

TEST_F(schema_checking, divides_a_batch_and_keeps_offsets_and_sequence_numbers) {
  for (const auto codec : {protocol::codec::none, protocol::codec::lz4}) {
    make({std::nullopt, "bad", std::nullopt, "worse"}, codec);
    auto& check = run();
    ASSERT_FALSE(check.refused_for());
    ASSERT_EQ(check.letters().size(), 1u);
    const auto letters = read(check.letters()[0]);
    ASSERT_EQ(letters.size(), 2u);
    EXPECT_EQ(letters[0].value, "bad");
    EXPECT_EQ(letters[0].timestamp, 1001);
    EXPECT_THAT(letters[0].headers, ElementsAre("origin=test", "__dlq.errors.topic=t", "__dlq.errors.partition=3",
                                                StartsWith("__dlq.errors.message=value has no schema ID")));
    check.leave_out_refused();
    const protocol::batch_view rest(check.batch().valid()->bytes);
    EXPECT_EQ(rest.record_count(), 2);
    EXPECT_EQ(rest.last_offset_delta(), 3);
    EXPECT_EQ(rest.base_sequence(), 40);
    EXPECT_EQ(rest.last_sequence(), 43);
    EXPECT_TRUE(rest.is_transactional());
    EXPECT_EQ(rest.producer_epoch(), producer_epoch{2});
    EXPECT_EQ(rest.max_timestamp(), timestamp_ms{1002});
    EXPECT_EQ(rest.compressed_by(), codec);
    const auto left = read(rest.bytes());
    ASSERT_EQ(left.size(), 2u);
    EXPECT_EQ(left[1].offset, 2);
    EXPECT_EQ(left[1].timestamp, 1002);
    EXPECT_THAT(left[1].headers, ElementsAre("origin=test"));
  }
}

TEST_F(schema_checking, rejects_a_batch_that_is_too_large_to_split_in_a_small_container) {
  record_memory_bytes_ = 3 << 20;
  make({std::nullopt, std::string(2 << 20, 'x')}, protocol::codec::lz4);
  auto& check = run();
  ASSERT_TRUE(check.refused_for());
  EXPECT_THAT(check.refused_for()->why, ::testing::HasSubstr("memory limit"));
  EXPECT_TRUE(check.letters().empty());
}

TEST_F(schema_checking, leaves_an_empty_batch_of_which_all_is_refused) {
  make({"bad", "worse"}, protocol::codec::zstd);
  auto& check = run();
  ASSERT_FALSE(check.refused_for());
  check.leave_out_refused();
  const protocol::batch_view rest(check.batch().valid()->bytes);
  EXPECT_EQ(rest.record_count(), 0);
  EXPECT_EQ(rest.last_sequence(), 41);
  EXPECT_EQ(rest.max_timestamp(), timestamp_ms{1001});
  EXPECT_TRUE(read(rest.bytes()).empty());
}

TEST_F(schema_checking, refuses_the_batch_where_there_is_no_queue) {
  rules_.dead_letter_topic.clear();
  make({std::nullopt, "bad"});
  auto& check = run();
  ASSERT_TRUE(check.refused_for());
  EXPECT_EQ(check.refused_for()->code, protocol::error_code::invalid_record);
  EXPECT_THAT(check.refused_for()->why, StartsWith("1 record rejected: record 1: value has no schema ID"));
}

TEST_F(schema_checking, waits_with_its_judgement_for_the_newest_registry) {
  make({std::string("\0\0\0\0\7", 5)});
  EXPECT_TRUE(run(false).is_unsure());
  EXPECT_TRUE(check_->letters().empty());
  EXPECT_FALSE(check_->refused_for());
  EXPECT_EQ(run(true).letters().size(), 1u);
}

TEST_F(schema_checking, divides_no_batch_with_very_many_bad_records) {
  make(std::vector<std::optional<std::string>>(10'001, "bad"));
  config_.max_message_bytes = 10 << 20;
  ASSERT_TRUE(run().refused_for());
  EXPECT_THAT(check_->refused_for()->why, HasSubstr("No records were written to dead-letter queue dlq.t"));
}

TEST_F(schema_checking, leaves_to_the_log_what_is_no_valid_batch) {
  make({"bad"});
  bytes_.back() ^= std::byte{1};
  auto& check = run();
  EXPECT_FALSE(check.refused_for());
  EXPECT_EQ(check.batch().outcome().error, log::append_error::corrupt_message);
}

}  // namespace
}  // namespace jackdaw::testing
