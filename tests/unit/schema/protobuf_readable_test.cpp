#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema {
namespace {

using namespace std::string_literals;

class protobuf_readable : public testing::Test {
 protected:
  // Returns the value, or "!" and the invalid field.
  std::string encode(std::string_view message, std::string_view json,
                     std::optional<json_style> style = json_style::readable) const {
    std::string field;
    const auto value = schema_->encode_json(json, {style, message}, field);
    return value ? std::string(as_text(*value)) : '!' + field;
  }
  std::string print(const std::string& value, std::size_t memory_bytes = 1 << 20) const {
    const auto json = schema_->to_readable_json(as_bytes(value), memory_bytes);
    return json ? *json : json.error().detail;
  }

  schema_ptr schema_ = parse_protobuf(R"(syntax = "proto3"; package shop;
import "google/protobuf/any.proto"; import "google/protobuf/duration.proto"; import "google/protobuf/field_mask.proto";
import "google/protobuf/struct.proto"; import "google/protobuf/timestamp.proto";
import "google/protobuf/wrappers.proto"; import "google/type/date.proto"; import "google/type/timeofday.proto";
import "google/type/money.proto"; import "google/type/decimal.proto"; import "confluent/type/decimal.proto";
message Order {
  map<int32, string> notes = 1;
  message Item { sint32 unit_price = 1; }
  repeated Item items = 2;
  oneof payment { Order parent = 3; string card = 4; bool cash = 5; }
}
message Known {
  message Item {}
  google.protobuf.Timestamp at = 1; google.protobuf.Duration took = 2; google.protobuf.Int32Value count = 3;
  google.protobuf.Struct extra = 4; google.protobuf.FieldMask mask = 5; google.protobuf.Any any = 6;
  google.type.Date day = 7; google.type.TimeOfDay time = 8; google.type.Money total = 9;
  google.type.Decimal rate = 10; confluent.type.Decimal tax = 11; google.protobuf.Value value = 12;
}
message Scalars {
  enum Kind { NONE = 0; BIG = 1; }
  int32 a = 1; sint64 b = 2; fixed64 c = 3; sfixed32 d = 4; float e = 5; repeated double f = 6; bytes g = 7;
  repeated Kind h = 8; optional bool i = 9;
})",
                                      {})
                           .value();
};

TEST_F(protobuf_readable, any_message_can_be_encoded) {
  EXPECT_EQ(schema_->message_names(), (std::vector<std::string>{"shop.Order", "shop.Order.Item", "shop.Known",
                                                                "shop.Known.Item", "shop.Scalars"}));
  EXPECT_EQ(encode("", "{}"), "\x00"s);
  EXPECT_EQ(encode("Scalars", R"({"a":7})", std::nullopt), "\x02\x04\x08\x07");
  EXPECT_EQ(encode("Order.Item", R"({"unitPrice":-1})"), "\x04\x00\x00\x08\x01"s);
  EXPECT_EQ(schema_->message_of(as_bytes("\x04\x02\x00"s)), "shop.Known.Item");
  EXPECT_EQ(schema_->message_prefix("Item").error().detail,
            "Ambiguous Protobuf message \"Item\": specify one of shop.Order.Item, shop.Known.Item");
  EXPECT_FALSE(schema_->message_prefix("rder"));
}

TEST_F(protobuf_readable, values_round_trip) {
  for (const std::string json : {
           R"({"at":"2024-05-01T10:20:30.500Z","took":"-0.5s","count":0,"mask":"a.b_c,d"})",
           R"({"day":"2024-05-01","time":"10:20:30","total":"-12.34 EUR","rate":"1.50","tax":"12.34"})",
           R"({"extra":{"a":[1.5,null,"x",{"b":true}]},"value":null})",
           R"({"any":{"@type":"x/shop.Order.Item","unit_price":3}})",
           R"({"any":{"@type":"x/google.protobuf.Duration","value":"3s"}})",
           R"({"any":{"type_url":"x/Other","value":"CAE="}})",
           R"({"at":{"seconds":"1","nanos":-1},"day":{"year":0,"month":5,"day":1}})",
           R"({"total":{"currency_code":"EUR","units":"1","nanos":-5},"tax":{"value":"BNI=","precision":9,"scale":2}})",
           R"({"extra":{"a":{"@google.protobuf.Value":""}}})",
       })
    EXPECT_EQ(print(encode("Known", json)), json);
  const std::string scalars = R"({"a":-1,"b":"-9223372036854775808","c":"18446744073709551615","d":-2,"e":-0.0,)"
                              R"("f":[0.1,"NaN"],"g":"AP8=","h":["BIG",7],"i":false})";
  EXPECT_EQ(print(encode("Scalars", scalars)), scalars);
  const std::string negative = R"({"a":-1,"b":"-5","d":-2,"e":-0.1,"g":"AP8="})";
  EXPECT_EQ(encode("Scalars", negative), encode("Scalars", negative, json_style::raw));
  EXPECT_EQ(encode("Known", R"({"tax":12.34})"), "\x02\x02\x5a\x08\x0a\x02\x04\xd2\x10\x04\x18\x02");
}

TEST_F(protobuf_readable, defaults_are_printed_and_the_last_occurrence_applies) {
  EXPECT_EQ(print("\x00\x12\x00"s), R"({"notes":{},"items":[{"unit_price":0}]})");
  EXPECT_EQ(print("\x00\x0a\x03\x12\x01x\x0a\x03\x12\x01y\x28\x01\x22\x00"s),
            R"({"notes":{"0":"y"},"items":[],"card":""})");
  EXPECT_EQ(print("\x02\x02\x12\x02\x08\x01\x12\x02\x10\x01"), R"({"took":"1.000000001s"})");
}

TEST_F(protobuf_readable, unknown_fields_survive_an_edit) {
  const std::string value = "\x04\x00\x00\x08\x02\x10\x05"s;
  EXPECT_EQ(print(value), R"({"unit_price":1,"@unknown_fields":"EAU="})");
  EXPECT_EQ(encode("Order.Item", print(value)), value);
  EXPECT_EQ(encode("Order.Item", R"({"@unknown_fields":"CAE="})"), "!@unknown_fields");
}

TEST_F(protobuf_readable, errors_have_the_path_of_the_field) {
  EXPECT_EQ(encode("", R"({"items":[{"unitPrice":1.5}]})"), "!items.0.unit_price");
  EXPECT_EQ(encode("", R"({"items":[{},{"unitPrice":"x"}]})", std::nullopt), "!items.1.unit_price");
  EXPECT_EQ(encode("", R"({"card":"1","cash":true})"), "!cash");
  EXPECT_EQ(encode("", R"({"parent":{"none":1}})"), "!parent.none");
  EXPECT_EQ(encode("Known", R"({"day":"2023-02-29"})"), "!day");
  EXPECT_EQ(encode("Scalars", R"({"a":2147483648})"), "!a");
}

TEST_F(protobuf_readable, plain_text_is_not_decoded_as_base64) {
  EXPECT_EQ(encode("Scalars", R"({"g":"a big cat ran"})"), "!g");
  EXPECT_EQ(encode("Scalars", R"({"g":"good luck"})"), "!g");
  EXPECT_EQ(encode("Scalars", R"({"g":"-_8"})"), "\x02\x04\x3a\x02\xfb\xff");
}

TEST_F(protobuf_readable, a_timestamp_outside_the_range_of_the_type_is_rejected) {
  EXPECT_EQ(encode("Known", R"({"at":"0001-01-01T00:00:00+01:00"})"), "!at");
  EXPECT_EQ(encode("Known", R"({"at":"9999-12-31T23:59:59-01:00"})"), "!at");
}

TEST_F(protobuf_readable, printed_defaults_count_against_the_memory_bound) {
  std::string value = "\x00"s;
  for (int i = 0; i < 1000; ++i) value += "\x12\x00"s;
  EXPECT_TRUE(print(value).starts_with('{'));
  EXPECT_EQ(print(value, 16'000), "the decoded value is too large or nested too deeply");
}

TEST_F(protobuf_readable, templates_are_valid_input) {
  EXPECT_EQ(schema_->json_template("").value(), R"({"notes":{"0":""},"items":[{"unit_price":0}],"card":""})");
  for (const std::string& name : schema_->message_names()) {
    const std::string json = schema_->json_template(name).value();
    EXPECT_EQ(print(encode(name, json)), json);
  }
}

TEST_F(protobuf_readable, proto2_groups_and_required_fields) {
  schema_ = parse_protobuf("message O { optional group Place = 1 { required string city = 2; } }", {}).value();
  EXPECT_EQ(encode("", R"({"place":{"city":"x"}})"), "\x00\x0b\x12\x01x\x0c"s);
  EXPECT_EQ(print("\x00\x0b\x12\x01x\x0c"s), R"({"place":{"city":"x"}})");
  EXPECT_EQ(encode("", R"({"place":{}})"), "!place.city");
  schema_ = parse_protobuf("message O { required O o = 1; }", {}).value();
  EXPECT_EQ(schema_->json_template("").error().code, errc::too_large);
}

}  // namespace
}  // namespace jackdaw::schema
