// Records' values between Avro's binary encoding and its JSON.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema {
namespace {

using ::testing::HasSubstr;

schema_ptr value_schema(std::string_view text) { return parse(schema_type::avro, text).value(); }

std::string hex_of(bytes_view bytes) {
  std::string hex;
  for (const std::byte byte : bytes) hex += fmt::format("{:02x}", std::to_integer<unsigned>(byte));
  return hex;
}

std::vector<std::byte> bytes_of(std::string_view hex) {
  std::vector<std::byte> bytes;
  for (std::size_t i = 0; i < hex.size(); i += 2)
    bytes.push_back(static_cast<std::byte>(std::stoi(std::string(hex.substr(i, 2)), nullptr, 16)));
  return bytes;
}

std::string json_or_error(std::string_view schema, std::string_view hex) {
  const auto json = value_schema(schema)->to_json(bytes_of(hex));
  return json ? *json : json.error().detail;
}

std::string hex_or_error(std::string_view schema, std::string_view json) {
  const auto bytes = value_schema(schema)->from_json(json);
  return bytes ? hex_of(*bytes) : bytes.error().detail;
}

struct encoded_value {
  std::string_view schema;
  std::string_view hex;
  std::string_view json;
};

TEST(avro_value, both_encodings_of_each_type) {
  const encoded_value values[] = {
      {R"("null")", "", "null"},
      {R"("boolean")", "01", "true"},
      {R"("int")", "01", "-1"},
      {R"("int")", "ffffffff0f", "-2147483648"},
      {R"("long")", "8001", "64"},
      {R"("long")", "ffffffffffffffffff01", "-9223372036854775808"},
      {R"("float")", "0000c03f", "1.5"},
      {R"("double")", "000000000000f03f", "1.0"},
      {R"("double")", "000000000000f87f", "\"NaN\""},
      {R"({"type": "array", "items": "bytes"})", "020600ff4100", "[\"\\u0000\u00ffA\"]"},
      {R"("string")", "06c3a961", "\"\u00e9a\""},
      {R"({"type": "fixed", "name": "F", "size": 2})", "0102", "\"\\u0001\\u0002\""},
      {R"({"type": "enum", "name": "E", "symbols": ["A", "B"]})", "02", "\"B\""},
      {R"({"type": "array", "items": "int"})", "04020400", "[1,2]"},
      {R"({"type": "array", "items": "int"})", "00", "[]"},
      {R"({"type": "map", "values": "int"})", "0202610200", R"({"a":1})"},
      {R"(["null", "string", {"type": "record", "name": "n.A", "fields": []}])", "00", "null"},
      {R"(["null", "string", {"type": "record", "name": "n.A", "fields": []}])", "020261", R"({"string":"a"})"},
      {R"(["null", "string", {"type": "record", "name": "n.A", "fields": []}])", "04", R"({"n.A":{}})"},
      {R"({"type": "record", "name": "A", "fields": [{"name": "x", "type": "int"}, {"name": "y", "type": "string"}]})",
       "020261", R"({"x":1,"y":"a"})"},
  };
  for (const auto& [schema, hex, json] : values) {
    EXPECT_EQ(json_or_error(schema, hex), json) << schema;
    EXPECT_EQ(hex_or_error(schema, json), hex) << schema;
    EXPECT_TRUE(value_schema(schema)->check_value(bytes_of(hex)).has_value()) << schema;
  }
}

// The one exception of Confluent's format: its serializers write a byte[] without a length, and so it is read.
TEST(avro_value, bytes_that_are_the_whole_value_are_written_as_they_are) {
  EXPECT_EQ(json_or_error(R"("bytes")", "00ff41"), "\"\\u0000\u00ffA\"");
  EXPECT_EQ(json_or_error(R"({"type": "bytes"})", ""), "\"\"");
  EXPECT_EQ(hex_or_error(R"("bytes")", "\"\\u0000\u00ffA\""), "00ff41");
  EXPECT_TRUE(value_schema(R"("bytes")")->check_value(bytes_of("7f")).has_value());
}

TEST(avro_value, blocks_with_sizes_are_read) {
  EXPECT_EQ(json_or_error(R"({"type": "array", "items": "int"})", "0304020402060000"),
            "the value: 1 trailing bytes after the value");
  EXPECT_EQ(json_or_error(R"({"type": "array", "items": "int"})", "03040204020600"), "[1,2,3]");
}

constexpr std::string_view order_schema =
    R"({"type": "record", "name": "Order", "fields": [{"name": "id", "type": "int"}, {"name": "to", "type":
        {"type": "record", "name": "Address", "fields": [{"name": "zip", "type": ["null", "string"]}]}}]})";

TEST(avro_value, errors_name_the_field) {
  EXPECT_EQ(json_or_error(order_schema, ""), "field id: unexpected end of data");
  EXPECT_EQ(json_or_error(order_schema, "0206"), "field to.zip: branch index 3 is out of range (count: 2)");
  EXPECT_EQ(json_or_error(order_schema, "020204ff61"), "field to.zip: a string is not valid UTF-8");
  EXPECT_EQ(json_or_error(order_schema, "0202f00161"), "field to.zip: expected 120 bytes, but only 1 remain");
  EXPECT_EQ(value_schema(order_schema)->check_value(bytes_of("020000")).error().code, errc::corrupt);
  EXPECT_EQ(
      hex_or_error(order_schema, R"({"id": 1, "to": {"zip": "1"}})"),
      R"(field to.zip: a union value must be null or an object such as {"string": "a"}, whose key is the branch)");
  EXPECT_EQ(hex_or_error(order_schema, R"({"id": 1.5, "to": {"zip": null}})"), "field id: 1.5 is not a valid int");
  EXPECT_THAT(hex_or_error(order_schema, R"({"id": 1})"), HasSubstr("field to: missing value"));
  EXPECT_EQ(hex_or_error(order_schema, R"({"id": 1, "to": {"zip": null}, "x": 1})"),
            "the value: Order has no field 'x'");
}

TEST(avro_value, order_and_spelling_of_json_do_not_count) {
  EXPECT_EQ(hex_or_error(order_schema, R"({"to": {"zip": {"string": "a"}}, "id": 1e0})"), "02020261");
  EXPECT_EQ(hex_or_error(R"("double")", "1"), "000000000000f03f");
  EXPECT_EQ(hex_or_error(R"("bytes")", "\"\u0100\""),
            "the value: a bytes value must contain only characters up to U+00FF");
}

}  // namespace
}  // namespace jackdaw::schema
