// Protobuf schemas as Confluent's serializers send them and its registry keeps them.
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/stubs/strutil.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "jackdaw/schema/protobuf_fields.hpp"
#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema {
namespace {

std::string in_proto3(std::string_view text) { return "syntax = \"proto3\"; " + std::string(text); }

std::string verdict_on_new(const std::string& text, const std::vector<dependency>& references = {}) {
  const auto schema = parse(schema_type::protobuf, text, references);
  return schema ? "accepted" : schema.error().detail;
}

schema_ptr old_proto(const std::string& text, const std::vector<dependency>& references = {}) {
  const auto schema = parse(schema_type::protobuf, text, references, schema_age::old);
  if (!schema) throw std::runtime_error(schema.error().detail);
  return *schema;
}

std::string json_through(const schema_ptr& schema, std::string_view json) {
  const auto value = schema->from_json(json);
  if (!value) return value.error().detail;
  const auto shown = schema->to_json(*value);
  return shown ? *shown : shown.error().detail;
}

TEST(protobuf_known_files, need_no_reference) {
  const std::pair<std::string, std::string> google_types[] = {{"calendar_period", "CalendarPeriod"},
                                                              {"color", "Color"},
                                                              {"date", "Date"},
                                                              {"datetime", "DateTime"},
                                                              {"dayofweek", "DayOfWeek"},
                                                              {"decimal", "Decimal"},
                                                              {"expr", "Expr"},
                                                              {"fraction", "Fraction"},
                                                              {"interval", "Interval"},
                                                              {"latlng", "LatLng"},
                                                              {"localized_text", "LocalizedText"},
                                                              {"money", "Money"},
                                                              {"month", "Month"},
                                                              {"phone_number", "PhoneNumber"},
                                                              {"postal_address", "PostalAddress"},
                                                              {"quaternion", "Quaternion"},
                                                              {"timeofday", "TimeOfDay"}};
  const auto verdict = [](const std::string& file, const std::string& type) {
    return verdict_on_new(in_proto3("import '" + file + ".proto'; message A { " + type + " a = 1; }"));
  };
  for (const auto& [file, type] : google_types)
    EXPECT_EQ(verdict("google/type/" + file, "google.type." + type), "accepted");
  EXPECT_EQ(verdict("confluent/type/variant", "confluent.type.Variant"), "accepted");
  EXPECT_EQ(verdict("confluent/type/decimal", "confluent.type.Decimal"), "accepted");
  EXPECT_EQ(verdict("confluent/types/decimal", "confluent.type.Decimal"), "accepted");
}

TEST(protobuf_known_files, give_way_to_a_reference_of_their_name) {
  const std::string text = in_proto3("import 'google/type/money.proto'; message A { google.type.Money a = 1; }");
  const schema_ptr known = old_proto(text);
  const schema_ptr own = old_proto(
      text, {{"google/type/money.proto", in_proto3("package google.type; message Money { int32 cents = 1; }")}});
  EXPECT_EQ(json_through(own, R"({"a":{"cents":5}})"), R"({"a":{"cents":5}})");
  EXPECT_EQ(json_through(known, R"({"a":{"nanos":5}})"), R"({"a":{"currencyCode":"","units":"0","nanos":5}})");
  EXPECT_FALSE(known->why_unreadable(*own, 1).empty());
  EXPECT_TRUE(known->why_unreadable(*old_proto(text), 1).empty());
}

TEST(protobuf_known_files, give_way_to_a_copy_of_their_enum) {
  const dependency copy{"month.proto", in_proto3("package google.type; enum Month { NONE = 0; }")};
  const std::string text = in_proto3("import 'google/type/month.proto'; message A { google.type.Month a = 1; }");
  EXPECT_EQ(verdict_on_new(text, {copy}), "accepted");
  EXPECT_EQ(json_through(old_proto(text, {copy}), "{}"), R"({"a":"NONE"})");
}

const std::string address_text = in_proto3("package x.y; message Address { string city = 1; }");

TEST(protobuf_references, need_not_be_named_as_the_import) {
  const std::vector<dependency> references{{"Address", address_text}};
  for (const std::string use :
       {"message A { x.y.Address a = 1; }", "package x; message A { message B { y.Address a = 1; } }",
        "message A { map<string, .x.y.Address> a = 1; }",
        "package x.y; service S { rpc Find (Address) returns (Address); }"}) {
    const std::string text = in_proto3("import 'common/address.proto'; " + use);
    ASSERT_EQ(verdict_on_new(text, references), "accepted") << use;
    EXPECT_NE(old_proto(text, references)->normalized().find("import \"common/address.proto\";"), std::string::npos);
    EXPECT_NE(verdict_on_new(text).find("isn't among the references"), std::string::npos);
  }
}

TEST(protobuf_references, without_any_import_serve_old_schemas_only) {
  const std::string text = in_proto3("message A { x.y.Address a = 1; }");
  EXPECT_NE(verdict_on_new(text, {{"a", address_text}}).find("not imported"), std::string::npos);
  EXPECT_EQ(json_through(old_proto(text, {{"a", address_text}}), R"({"a":{"city":"Ulm"}})"), R"({"a":{"city":"Ulm"}})");
}

TEST(protobuf_references, may_have_two_names) {
  const std::vector<dependency> references{
      {"address.proto", address_text},
      {"shop.proto", in_proto3("import 'common/address.proto'; message Shop { x.y.Address at = 1; }")},
      {"common/address.proto", address_text}};
  EXPECT_EQ(verdict_on_new(in_proto3("import 'shop.proto'; import 'common/address.proto';"
                                     "message A { Shop from = 1; x.y.Address to = 2; }"),
                           references),
            "accepted");
}

struct old_case {
  std::string text;
  std::string json;  // as it is written and shown
};

TEST(protobuf_old_schemas, are_refused_as_new_and_read_as_written) {
  const old_case cases[] = {
      {in_proto3("message A { int32 foo_bar = 1; string fooBar = 2; }"), R"({"foo_bar":1,"fooBar":"b"})"},
      {in_proto3("message A { int32 fooBar = 1; map<string, int32> foo_bar = 2; }"),
       R"({"fooBar":1,"foo_bar":{"k":2}})"},
      {in_proto3("message A { int32 a_b = 1 [json_name = 'aB']; int32 aB = 2 [json_name = 'aB']; }"),
       R"({"a_b":1,"aB":2})"},
      {in_proto3("message A { E e = 1; F f = 2; } enum E { X = 1; Y = 2; } enum F { Z = 3; }"), R"({"e":"Y","f":"Z"})"},
      {in_proto3("message A { E e = 1; F f = 2; enum E { N = 0; X = 1; } enum F { N = 0; X = 2; } }"),
       R"({"e":"X","f":"X"})"},
      {in_proto3("message A { E e = 1; } enum E { E_ON = 0; ON = 1; on = 2; A = 3; }"), R"({"e":"on"})"},
      {in_proto3("message A { E e = 1; } enum E { X = 0; Y = 1; Z = 1; }"), R"({"e":"Y"})"}};
  for (const auto& [text, json] : cases) {
    SCOPED_TRACE(text);
    EXPECT_NE(verdict_on_new(text).find("is invalid"), std::string::npos);
    const schema_ptr schema = old_proto(text);
    EXPECT_EQ(json_through(schema, json), json);
    for (const std::string& stored : {schema->canonical(), schema->normalized(), *schema->formatted("serialized")}) {
      const schema_ptr again = old_proto(stored);
      EXPECT_EQ(again->canonical().find("jackdaw"), std::string::npos) << again->canonical();
      EXPECT_TRUE(again->why_unreadable(*schema, 1).empty());
      EXPECT_EQ(*again->to_json(*schema->from_json(json)), json);
    }
  }
}

TEST(protobuf_old_schemas, keep_their_defaults) {
  const schema_ptr schema =
      old_proto("message A { optional F f = 1 [default = X]; } enum E { X = 1; } enum F { W = 1; X = 2; }");
  EXPECT_EQ(json_through(schema, "{}"), R"({"f":"X"})");
}

TEST(protobuf_old_schemas, may_share_a_value_with_a_reference_and_be_referred_to) {
  const std::vector<dependency> references{{"e.proto", in_proto3("package p; enum E { NONE = 0; }")},
                                           {"f.proto", in_proto3("package p; enum F { NONE = 0; }")}};
  const std::string text = in_proto3("import 'e.proto'; import 'f.proto'; message A { p.E e = 1; p.F f = 2; }");
  EXPECT_EQ(verdict_on_new(text, references), "accepted");
  EXPECT_EQ(json_through(old_proto(text, references), "{}"), R"({"e":"NONE","f":"NONE"})");
}

TEST(protobuf_old_schemas, name_their_fields_as_written) {
  const schema_ptr schema = old_proto(in_proto3("message A { int32 foo_bar = 1; string fooBar = 2; }"));
  EXPECT_EQ(schema->check_value(as_bytes(std::string_view("\0\x12\x01\xff", 4))).error().detail,
            "field fooBar is not a valid UTF-8 string");
  const auto why = schema->why_unreadable(*old_proto(in_proto3("message A { int32 other = 2; }")), 1);
  ASSERT_EQ(why.size(), 1U);
  EXPECT_NE(why[0].description.find("fooBar has type string"), std::string::npos) << why[0].description;
}

TEST(protobuf_old_schemas, with_other_mistakes_stay_refused) {
  for (const char* text : {"message A { int32 a = 1; int32 a = 2; }", "enum E { X = 0; X = 1; }",
                           "message A { int32 a_b = 1; int32 aB = 1; }", "message A { B b = 1; }"}) {
    const auto schema = parse(schema_type::protobuf, in_proto3(text), {}, schema_age::old);
    ASSERT_FALSE(schema) << text;
    EXPECT_EQ(schema.error().detail.find("jackdaw"), std::string::npos);
  }
}

TEST(protobuf_editions, a_description_is_taken_as_proto2) {
  google::protobuf::FileDescriptorProto file;
  file.set_syntax("editions");
  auto& message = *file.add_message_type();
  message.set_name("A");
  auto& field = *message.add_field();
  field.set_name("id");
  field.set_number(1);
  field.set_type(google::protobuf::FieldDescriptorProto::TYPE_INT32);
  std::string base64;
  google::protobuf::Base64Escape(file.SerializeAsString() + "\x70\xe8\x07", &base64);  // edition = EDITION_2023
  EXPECT_EQ(verdict_on_new(base64), "accepted");
  EXPECT_EQ(old_proto(base64)->canonical(), old_proto("message A { optional int32 id = 1; }")->canonical());
}

TEST(protobuf_fields, are_found_in_all_messages) {
  const auto names = protobuf_field_names(in_proto3(
      "message A { map<string, int32> a = 1; oneof choice { int32 b = 2; } message N { int32 c = 1; } }"
      "enum E { X = 0; } message B { gone.T d = 1; message FEntry { option map_entry = true; int32 key = 1; } }"));
  EXPECT_EQ(*names, (std::set<std::string>{"a", "b", "c", "d"}));
}

}  // namespace
}  // namespace jackdaw::schema
