// Avro values in the readable JSON style.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema::avro_readable_tests {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

constexpr std::size_t ample_memory = 64 << 20;

schema_ptr avro_of(std::string_view text) { return parse(schema_type::avro, text, {}, schema_age::old).value(); }

std::string logical(std::string_view type, std::string_view name) {
  return fmt::format(R"({{"type": "{}", "logicalType": "{}"}})", type, name);
}
std::string connect_type(std::string_view type, std::string_view name) {
  return fmt::format(R"({{"type": "{}", "connect.name": "{}"}})", type, name);
}
std::string record_with(std::string_view fields, std::string_view name = "R") {
  return fmt::format(R"({{"type": "record", "name": "{}", "fields": [{}]}})", name, fields);
}

const std::string money = R"({"type": "bytes", "logicalType": "decimal", "precision": 20, "scale": 2})";
const std::string fixed_money =
    R"({"type": "fixed", "name": "M", "size": 4, "logicalType": "decimal", "precision": 9, "scale": 2})";
const std::string fixed_uuid = R"({"type": "fixed", "name": "U", "size": 16, "logicalType": "uuid"})";
const std::string fixed_duration = R"({"type": "fixed", "name": "D", "size": 12, "logicalType": "duration"})";
const std::string connect_decimal = R"({"type": "bytes", "connect.name": "org.apache.kafka.connect.data.Decimal",
    "connect.parameters": {"scale": "-2"}})";
const std::string variable_decimal = record_with(
    R"({"name": "scale", "type": "int"}, {"name": "value", "type": "bytes"})", "io.debezium.data.VariableScaleDecimal");
const std::string big_decimal = logical("bytes", "big-decimal");
const std::string instant = logical("long", "timestamp-millis");
const std::string micro_duration = connect_type("long", "io.debezium.time.MicroDuration");

// The value in the raw style, or the path and the error message.
std::string stored(std::string_view schema, std::string_view json,
                   std::optional<json_style> style = json_style::readable) {
  const schema_ptr parsed = avro_of(schema);
  std::string path;
  const auto bytes = parsed->encode_json(json, {.style = style}, path);
  return bytes ? parsed->to_json(*bytes).value() : fmt::format("[{}] {}", path, bytes.error().detail);
}

std::string shown(std::string_view schema, std::string_view raw) {
  const schema_ptr parsed = avro_of(schema);
  return parsed->to_readable_json(parsed->from_json(raw).value(), ample_memory).value();
}

struct value_pair {
  std::string schema;
  std::string_view raw;
  std::string_view readable;
};

void expect_both_directions(const std::vector<value_pair>& pairs) {
  for (const auto& [schema, raw, readable] : pairs) {
    EXPECT_EQ(shown(schema, raw), readable) << schema;
    EXPECT_EQ(stored(schema, readable), stored(schema, raw, json_style::raw)) << schema << readable;
  }
}

TEST(avro_readable, decimals_and_bytes) {
  expect_both_directions({
      {money, R"("\u0004\u00d2")", R"("12.34")"},
      {money, R"("\u00ff")", R"("-0.01")"},
      {money, R"("\u0080")", R"("-1.28")"},
      {money, R"("\u0000\u0080")", R"("1.28")"},
      {money, R"("\u0000")", R"("0.00")"},
      {money, R"("")", R"({"base64":""})"},
      {fixed_money, R"("\u00ff\u00ff\u00fb.")", R"("-12.34")"},
      {connect_decimal, R"("\u000c")", R"("12E+2")"},
      {big_decimal, R"("\u0004\u0004\u00d2\u0006")", R"("1.234")"},
      {big_decimal, R"("x")", R"({"base64":"eA=="})"},
      {variable_decimal, R"({"scale":2,"value":"\u0000\u0096"})", R"("1.50")"},
      {variable_decimal, R"({"scale":2147483647,"value":"\u0001"})", R"("1E-2147483647")"},
      {variable_decimal, R"({"scale":2,"value":""})", R"({"scale":2,"value":""})"},
      {fixed_uuid, R"("0123456789abcdef")", R"("30313233-3435-3637-3839-616263646566")"},
      {R"("bytes")", R"("\u0000\u00ff")", R"("AP8=")"},
      {R"({"type": "bytes", "logicalType": "decimal", "precision": 1, "scale": 2})", R"("a")", R"("YQ==")"},
      {R"({"type": "bytes", "logicalType": "decimal", "precision": 4, "scale": "2"})", R"("a")", R"("YQ==")"},
  });
}

TEST(avro_readable, dates_times_and_durations) {
  expect_both_directions({
      {logical("int", "date"), "19753", R"("2024-01-31")"},
      {logical("int", "date"), "2147483647", "2147483647"},
      {logical("long", "date"), "1", "1"},
      {logical("int", "time-millis"), "34200001", R"("09:30:00.001")"},
      {logical("int", "time-millis"), "86400000", "86400000"},
      {instant, "-1", R"("1969-12-31T23:59:59.999Z")"},
      {instant, "9223372036854775807", "9223372036854775807"},
      {logical("long", "timestamp-nanos"), "-9223372036854775808", R"("1677-09-21T00:12:43.145224192Z")"},
      {logical("long", "local-timestamp-micros"), "1", R"("1970-01-01T00:00:00.000001")"},
      {connect_type("long", "org.apache.kafka.connect.data.Timestamp"), "0", R"("1970-01-01T00:00:00.000Z")"},
      {connect_type("long", "io.debezium.time.Timestamp"), "0", R"("1970-01-01T00:00:00.000")"},
      {connect_type("long", "io.debezium.time.NanoTime"), "1", R"("00:00:00.000000001")"},
      {micro_duration, "-3600500000", R"("-PT1H0.5S")"},
      {micro_duration, "0", R"("PT0S")"},
      {fixed_duration, R"("\u0001\u0000\u0000\u0000\u0002\u0000\u0000\u0000\u00bc\u000b\u0000\u0000")",
       R"("P1M2DT3.004S")"},
  });
}

TEST(avro_readable, unions_and_special_numbers) {
  expect_both_directions({
      {R"(["null", "string"])", R"({"string":"a"})", R"("a")"},
      {R"(["string", "null"])", "null", "null"},
      {R"(["null", {"type": "map", "values": "int"}])", R"({"map":{"map":1}})", R"({"map":1})"},
      {R"(["null", "int", "bytes"])", R"({"bytes":"a"})", R"({"bytes":"YQ=="})"},
      {R"({"type": "array", "items": "double"})", R"(["NaN","-Infinity",-0.0,4.9E-324])",
       R"(["NaN","-Infinity",-0.0,5.0E-324])"},
  });
}

TEST(avro_readable, random_values_round_trip) {
  std::mt19937_64 random(84);
  const auto expect_round_trip = [](const parsed_schema& schema, const std::vector<std::byte>& bytes) {
    const std::string json = schema.to_readable_json(bytes, ample_memory).value();
    std::string path;
    const auto again = schema.encode_json(json, {.style = json_style::readable}, path);
    ASSERT_TRUE(again.has_value()) << json;
    EXPECT_EQ(schema.to_json(*again).value(), schema.to_json(bytes).value()) << json;
  };
  for (const std::string& text : {instant, micro_duration, logical("long", "local-timestamp-nanos")}) {
    const schema_ptr schema = avro_of(text);
    for (int i = 0; i < 640; ++i)
      expect_round_trip(*schema,
                        schema->from_json(std::to_string(static_cast<std::int64_t>(random()) >> (i % 64))).value());
  }
  const std::pair<std::string, std::size_t> sized[] = {
      {fixed_uuid, 16}, {fixed_duration, 12}, {R"("float")", 4}, {R"("double")", 8}};
  for (const auto& [text, size] : sized) {
    const schema_ptr schema = avro_of(text);
    std::vector<std::byte> bytes(size);
    for (int i = 0; i < 500; ++i) {
      for (std::byte& byte : bytes) byte = static_cast<std::byte>(random());
      expect_round_trip(*schema, bytes);
    }
  }
  expect_round_trip(*avro_of(connect_decimal), std::vector(512, std::byte{0x80}));
  expect_round_trip(*avro_of(connect_decimal), std::vector(100'000, std::byte{0x80}));
}

TEST(avro_readable, numbers_are_never_rounded) {
  EXPECT_EQ(shown(money, stored(money, "123456789012345678.91")), R"("123456789012345678.91")");
  EXPECT_EQ(shown(money, stored(money, "12")), R"("12.00")");
  EXPECT_EQ(shown(money, stored(money, "1.2300e1")), R"("12.30")");
  EXPECT_THAT(stored(money, "12.345"), HasSubstr("12.345 is invalid: too many digits after the decimal point"));
  EXPECT_THAT(stored(fixed_money, "10000000"), HasSubstr("too many digits (precision: 9"));
  EXPECT_THAT(stored(connect_decimal, R"("1e999999999999")"), HasSubstr("too many digits"));
  EXPECT_EQ(stored(R"("long")", "9007199254740993.0"), "9007199254740993");
  EXPECT_THAT(stored(R"("long")", "-9223372036854775809"), HasSubstr("is not a valid long"));
  EXPECT_THAT(stored(R"("string")", "1.5"), HasSubstr("1.5 is not a valid string"));
  EXPECT_THAT(stored(instant, R"("1970-01-01T00:00:00.0001Z")"), HasSubstr("too many fractional digits"));
}

TEST(avro_readable, malformed_input_is_rejected) {
  EXPECT_EQ(stored(instant, R"("1970-01-01T01:00+01:00")"), "0");
  EXPECT_THAT(stored(instant, R"("1970-01-01T00:00:00")"), HasSubstr("with a UTC offset"));
  EXPECT_THAT(stored(logical("long", "local-timestamp-millis"), R"("1970-01-01T01:00+01:00")"),
              HasSubstr("without a UTC offset"));
  EXPECT_THAT(stored(logical("int", "date"), R"("2023-02-29")"), HasSubstr("expected a date"));
  EXPECT_THAT(stored(R"("bytes")", R"("hi there")"), HasSubstr("expected base64"));
  for (const char* text : {R"("P")", R"("PT")", R"("P1")", R"("PT.5S")", R"("PT1.S")", R"("PT1.")", R"("P1M")"})
    EXPECT_THAT(stored(micro_duration, text), HasSubstr("expected a duration")) << text;
}

TEST(avro_readable, ambiguous_values_need_a_style) {
  const std::string payment = record_with(R"({"name": "amount", "type": ["null", )" + money + "]}");
  EXPECT_EQ(stored(payment, R"({"amount":{"bytes":"12.34"}})", std::nullopt),
            R"([amount] field amount: "12.34" could be raw bytes or a readable value: )"
            "specify the JSON style as raw or readable");
  EXPECT_THAT(stored(fixed_money, R"("1234")", std::nullopt), HasSubstr("specify the JSON style"));
  EXPECT_THAT(stored(fixed_duration, R"("P1M2DT3.004S")", std::nullopt), HasSubstr("specify the JSON style"));
  EXPECT_EQ(stored(money, R"("12.34")", json_style::raw), R"("12.34")");
  EXPECT_EQ(stored(money, R"("\u0004A")", std::nullopt), R"("\u0004A")");
  EXPECT_EQ(stored(R"("bytes")", R"("test")", std::nullopt), R"("test")");
  EXPECT_EQ(stored(instant, "5", std::nullopt), "5");
}

TEST(avro_readable, errors_have_the_path_of_the_field) {
  const std::string order = record_with(R"({"name": "items", "type": {"type": "array", "items": )" +
                                        record_with(R"({"name": "price", "type": "int"})", "Item") + "}}");
  EXPECT_EQ(stored(order, R"({"items":[{"price":1},{"price":true}]})"),
            "[items.1.price] field items.1.price: true is not a valid int");
  EXPECT_EQ(stored(order, R"({"items":[{"prize":1}]})", json_style::raw),
            "[items.0.prize] field items.0: Item has no field 'prize'");
  EXPECT_THAT(stored(order, R"({"items":[{}]})"), StartsWith("[items.0.price] field items.0.price: missing value"));
  EXPECT_THAT(stored(R"({"type": "map", "values": "int"})", R"({"a":1,"b":null})"), StartsWith("[b] "));
}

TEST(avro_readable, omitted_fields_take_their_raw_defaults) {
  const std::string schema = record_with(R"({"name": "a", "default": "12", "type": )" + money + R"(},
      {"name": "b", "type": ["null", "int", "double"], "default": 1.0},
      {"name": "c", "type": ["null", "string"], "default": null})");
  EXPECT_EQ(stored(schema, "{}"), R"({"a":"12","b":{"double":1.0},"c":null})");
  EXPECT_THAT(stored(schema, "{}", std::nullopt), HasSubstr("field a: missing value"));
  EXPECT_EQ(stored(record_with(R"({"name": "a", "type": "R", "default": {}})"), "{}"),
            "[a] field a: missing value (the default is invalid)");
}

// A record of 2^levels empty records.
std::string doubling_schema(int levels, std::string_view attributes) {
  std::string text = record_with("", "R0");
  for (int i = 1; i <= levels; ++i)
    text = record_with(
        fmt::format(R"({{"name": "a", "type": {0}{1}}}, {{"name": "b", "type": "R{2}"{1}}})", text, attributes, i - 1),
        fmt::format("R{}", i));
  return text;
}

TEST(avro_readable, expansion_is_bounded) {
  EXPECT_THAT(stored(doubling_schema(40, R"(, "default": {})"), "{}"), HasSubstr("the encoded value is too large"));
  EXPECT_EQ(avro_of(doubling_schema(40, ""))->json_template("").error().code, errc::too_large);
  EXPECT_EQ(avro_of(R"(["null", )" + doubling_schema(40, "") + "]")->json_template("").value(), "null");
  EXPECT_EQ(avro_of(money)->to_readable_json(std::vector<std::byte>(100), 100).error().code, errc::too_large);
}

TEST(avro_readable, templates_are_valid_input) {
  const std::string node = record_with(R"({"name": "price", "type": ["null", )" + money + R"(]},
      {"name": "at", "type": )" + instant +
                                       R"(}, {"name": "unit", "type": "string", "default": "kg"},
      {"name": "next", "type": ["null", "R"]}, {"name": "children", "type": {"type": "array", "items": "R"}})");
  EXPECT_EQ(avro_of(node)->json_template("").value(),
            R"({"price":"0.00","at":"2024-01-31T09:30:00.000Z","unit":"kg","next":null,"children":[]})");
  const std::string schemas[] = {node,
                                 fixed_money,
                                 fixed_uuid,
                                 fixed_duration,
                                 connect_decimal,
                                 variable_decimal,
                                 big_decimal,
                                 micro_duration,
                                 logical("int", "date"),
                                 logical("long", "time-micros"),
                                 R"({"type": "map", "values": ["bytes", "int"]})",
                                 R"({"type": "fixed", "name": "F", "size": 5})",
                                 record_with(R"({"name": "a", "type": ["R", "int"]})")};
  for (const std::string& text : schemas) {
    const schema_ptr schema = avro_of(text);
    std::string path;
    EXPECT_TRUE(schema->encode_json(schema->json_template("").value(), {.style = json_style::readable}, path)) << text;
  }
}

}  // namespace
}  // namespace jackdaw::schema::avro_readable_tests
