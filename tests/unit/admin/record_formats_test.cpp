#include <gtest/gtest.h>

#include <boost/algorithm/hex.hpp>

#include "fake_topic.hpp"
#include "jackdaw/admin/record_encoder.hpp"

namespace jackdaw::admin {
namespace {

struct formatted_topic : fake_topic {
  net::client client{{}, std::make_unique<fake_topic_transport>(*this)};
  record_memory memory{[](std::size_t) {}, 48U << 20};

  std::string key_bytes(const record_input& input) {
    std::vector<encoded_header> headers;
    return record_encoder(cluster_registry(client), "t", memory)
        .encode(protocol::record_part::key, input, headers)
        .value();
  }
  std::string rejected_field(const record_input& input) {
    try {
      return "accepted as " + key_bytes(input);
    } catch (const invalid_record_input& invalid) {
      return invalid.field;
    }
  }
  record_content shown_key(const std::string& bytes, record_formats formats) {
    logs.assign(1, {});
    protocol::batch_builder builder(protocol::batch_options{});
    builder.add({{0}, as_bytes(bytes), std::nullopt, {}});
    logs[0].append(builder);
    formats.text_bytes_max = 1000;
    return read_record(client, {"t", partition_id{0}, offset{0}}, formats, memory).key.value();
  }
};

TEST(record_formats, numbers_match_kafkas_serializers) {
  using in = input_format;
  using out = requested_format;
  const std::vector<std::tuple<in, out, std::string, std::string>> cases{
      {in::int32, out::int32, "-2", "FFFFFFFE"},
      {in::int64, out::int64, "9007199254740993", "0020000000000001"},
      {in::float32, out::float32, "0.1", "3DCCCCCD"},
      {in::float64, out::float64, "-1.5", "BFF8000000000000"},
      {in::float64, out::float64, "-Infinity", "FFF0000000000000"},
      {in::base64, out::base64, "AP8=", "00FF"}};
  formatted_topic topic;
  for (const auto& [input, output, text, hex] : cases) {
    const auto bytes = topic.key_bytes({text, input});
    EXPECT_EQ(boost::algorithm::hex(bytes), hex);
    EXPECT_EQ(topic.shown_key(bytes, {output}).text, text);
  }
  for (const char* text : {"2147483648", "1.5", "", "1 2"}) EXPECT_EQ(topic.rejected_field({text, in::int32}), "key");
  EXPECT_EQ(topic.shown_key("abc", {out::int32}).fallback_reason, "The key has 3 bytes, but an int32 has 4");
}

TEST(record_formats, a_uuid_is_written_as_text_and_also_read_as_16_bytes) {
  const std::string text = "30313233-3435-3637-3839-6a6b6c6d6e6f";
  formatted_topic topic;
  EXPECT_EQ(topic.key_bytes({"30313233-3435-3637-3839-6A6B6C6D6E6F", input_format::uuid}), text);
  EXPECT_EQ(topic.shown_key(text, {requested_format::uuid}).text, text);
  EXPECT_EQ(topic.shown_key("0123456789jklmno", {requested_format::uuid}).text, text);
  EXPECT_EQ(topic.rejected_field({"0123", input_format::uuid}), "key");
}

TEST(record_formats, windowed_keys_round_trip) {
  const std::string start = R"("start":"1970-01-01T00:00:01.000Z")";
  const std::vector<std::tuple<window_layout, std::string, std::string>> cases{
      {window_layout::time, R"({"key":"\",}",)" + start + "}", "222C7D00000000000003E8"},
      {window_layout::time_changelog, R"({"key":"7",)" + start + R"(,"sequence":5})", "3700000000000003E800000005"},
      {window_layout::session, R"({"key":"",)" + start + R"(,"end":"1970-01-01T00:00:02.000Z"})",
       "00000000000007D000000000000003E8"}};
  formatted_topic topic;
  for (const auto& [layout, text, hex] : cases) {
    const auto bytes = topic.key_bytes({.text = text, .window = layout});
    EXPECT_EQ(boost::algorithm::hex(bytes), hex);
    EXPECT_EQ(topic.shown_key(bytes, {.key_window = layout}).text, text);
  }
  const auto bytes = topic.key_bytes(
      {.text = R"( { "start": 1000, "key": 7 } )", .format = input_format::int64, .window = window_layout::time});
  EXPECT_EQ(
      topic.shown_key(bytes, {.key = requested_format::int64, .key_window = window_layout::time, .window_size_ms = 500})
          .text,
      R"({"key":7,)" + start + R"(,"end":"1970-01-01T00:00:01.500Z"})");
}

TEST(record_formats, invalid_windows_are_reported) {
  formatted_topic topic;
  const std::map<std::string, std::string> fields{{"{}", "key"},
                                                  {R"({"key":"a","key":"b","start":1,"end":1})", "key"},
                                                  {R"({"key":"a","start":"now","end":1})", "key.start"},
                                                  {R"({"key":"a","start":2,"end":1})", "key.end"},
                                                  {R"({"key":"a","start":2})", "key.end"},
                                                  {R"({"key":"a","strat":1})", "key.strat"}};
  for (const auto& [text, field] : fields)
    EXPECT_EQ(topic.rejected_field({.text = text, .window = window_layout::session}), field) << text;
  for (const char* key : {"short", "an ordinary text key"})
    EXPECT_TRUE(topic.shown_key(key, {.key_window = window_layout::time}).fallback_reason) << key;
}

TEST(record_formats, an_unreadable_subject_is_reported_and_is_no_evidence) {
  formatted_topic topic;
  topic.logs.resize(1);
  topic.logs[0].append("{}");
  omissions omitted;
  const scan_request request{.topic = "t", .filter = {.is_malformed = true}, .limit = 10};
  EXPECT_TRUE(scan_records(topic.client, request, topic.memory, omitted).records.empty());
  ASSERT_EQ(omitted.size(), 1U);
  EXPECT_NE(omitted.front().reason.find("subject 't-value' could not be read"), std::string::npos);
}

}  // namespace
}  // namespace jackdaw::admin
