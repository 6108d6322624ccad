#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema {
namespace {

using namespace std::string_literals;

schema_ptr proto_of_values() {
  const auto schema = parse_protobuf(R"(syntax = "proto3"; package shop; import "google/protobuf/timestamp.proto";
message Order {
  map<string, int32> counts = 1;
  message Parcel { repeated int32 weights = 1; string label = 2; }
  Parcel parcel = 2;
  int64 id = 3;
  google.protobuf.Timestamp at = 4;
}
message Other { int32 x = 1; })",
                                     {});
  EXPECT_TRUE(schema.has_value()) << schema.error().detail;
  return *schema;
}

std::string proto_json(const std::string& value) {
  const auto json = proto_of_values()->to_json(as_bytes(value));
  return json ? *json : json.error().detail;
}

TEST(protobuf_value, begins_with_the_indexes_of_its_message) {
  EXPECT_EQ(proto_json("\x00\x18\x05"s), R"({"counts":{},"id":"5"})");
  EXPECT_EQ(proto_json("\x02\x00\x18\x05"s), R"({"counts":{},"id":"5"})");
  EXPECT_EQ(proto_json("\x02\x02\x08\x07"s), R"({"x":7})");
  // Entries of maps have no index.
  EXPECT_EQ(proto_json("\x04\x00\x00\x0a\x02\x01\x02"s), R"({"weights":[1,2],"label":""})");
  EXPECT_EQ(proto_json("\x02\x04\x08\x07"s), "message index 2 is out of range: the schema defines 2 at that level");
  EXPECT_EQ(proto_json(""), "the value does not start with Protobuf message indexes");
}

TEST(protobuf_value, json_and_back) {
  const schema_ptr schema = proto_of_values();
  const std::string json =
      R"({"counts":{"a":1},"parcel":{"weights":[3],"label":"x"},"id":"9","at":"2024-05-06T07:08:09Z"})";
  const auto value = schema->from_json(json);
  ASSERT_TRUE(value.has_value()) << value.error().detail;
  EXPECT_EQ(value->front(), std::byte{0});
  EXPECT_TRUE(schema->check_value(*value));
  const auto back = schema->to_json(*value);
  ASSERT_TRUE(back.has_value()) << back.error().detail;
  EXPECT_EQ(*back, json);
  EXPECT_EQ(schema->from_json(R"({"parcel": {"label": 1.5, "none": 1}})").error().code, errc::invalid_argument);
  EXPECT_EQ(schema->from_json("{").error().code, errc::invalid_argument);
}

TEST(protobuf_value, misfits_are_named) {
  EXPECT_EQ(proto_json("\x00\x12\x02\x12\x05"s), "field parcel.label is truncated");
  EXPECT_EQ(proto_json("\x00\x1a\x01x"s), "field id has type int64, but wire type 2");
  EXPECT_EQ(proto_json("\x00\x12\x03\x12\x01\xff"s), "field parcel.label is not a valid UTF-8 string");
  EXPECT_TRUE(proto_of_values()->check_value(as_bytes("\x00\xa2\x06\x01x"s)));  // a newer writer's field 100
}

TEST(protobuf_value, required_fields_are_there) {
  const auto schema = parse_protobuf("message O { required int32 a = 1; optional O o = 2; }", {});
  ASSERT_TRUE(schema.has_value());
  EXPECT_TRUE((*schema)->check_value(as_bytes("\x00\x08\x01"s)));
  EXPECT_EQ((*schema)->check_value(as_bytes("\x00\x08\x01\x12\x00"s)).error().detail,
            "field o.a is required, but missing");
  EXPECT_EQ((*schema)->from_json("{}").error().code, errc::invalid_argument);
}

TEST(protobuf_value, groups_are_looked_into) {
  const auto schema = parse_protobuf("message O { optional group Place = 1 { required string city = 2; } }", {});
  ASSERT_TRUE(schema.has_value());
  const auto misfit = [&](const std::string& value) {
    const auto checked = (*schema)->check_value(as_bytes(value));
    return checked ? std::string() : checked.error().detail;
  };
  EXPECT_EQ(misfit("\x00\x0b\x12\x01x\x0c"s), "");
  EXPECT_EQ(misfit("\x00\x0b\x0c"s), "field place.city is required, but missing");
  EXPECT_EQ(misfit("\x00\x0b\x12\x01x"s), "field place has no end-group tag");
  EXPECT_EQ(misfit("\x00\x0b\x12\x01x\x1c"s), "field place has a truncated unknown field 3");
}

TEST(protobuf_value, packed_numbers_are_whole) {
  const auto schema =
      parse_protobuf("message O { repeated fixed32 a = 1 [packed = true]; repeated int32 b = 2; }", {}).value();
  EXPECT_TRUE(schema->check_value(as_bytes("\x00\x0a\x04\x01\x02\x03\x04\x12\x02\x80\x01"s)));
  EXPECT_EQ(schema->check_value(as_bytes("\x00\x0a\x03\x01\x02\x03"s)).error().detail,
            "field a has a truncated number");
  EXPECT_EQ(schema->check_value(as_bytes("\x00\x12\x02\x80\x80"s)).error().detail, "field b has a truncated number");
  EXPECT_EQ(schema->check_value(as_bytes("\x00\x12\x05\x01"s)).error().detail, "field b is truncated");
}

}  // namespace
}  // namespace jackdaw::schema
