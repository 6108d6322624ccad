#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/stubs/strutil.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema {
namespace {

namespace pb = google::protobuf;

schema_ptr parsed_proto(std::string_view text, std::vector<dependency> dependencies = {}) {
  const auto schema = parse_protobuf(text, dependencies);
  EXPECT_TRUE(schema.has_value()) << schema.error().detail;
  return schema.has_value() ? *schema : nullptr;
}

std::string refusal_of(std::string_view text, std::vector<dependency> dependencies = {}) {
  const auto schema = parse_protobuf(text, dependencies);
  return schema.has_value() ? "accepted" : schema.error().detail;
}

constexpr std::string_view order_text = R"(// Orders of the shop
syntax = "proto3"; package shop;
option java_package = "com.shop"; import "google/protobuf/timestamp.proto";
enum Level { LOW = 0; HIGH = 1 [deprecated = true]; }
message Order {
  reserved 9, 11 to 12; reserved "old";
  message Parcel { double weight = 1; }
  string note = 2 [json_name = "text", deprecated = true]; int64 id = 1;
  optional Level level = 3;
  oneof payment { string card = 4; Parcel cash = 5; }
  map<string, Parcel> parcels = 6;
  google.protobuf.Timestamp at = 7;
}
service Orders { rpc Find (Order) returns (stream Order); }
)";

TEST(protobuf_schema, canonical_text_has_the_registrys_layout) {
  EXPECT_EQ(parsed_proto(order_text)->canonical(), R"(syntax = "proto3";
package shop;

import "google/protobuf/timestamp.proto";

option java_package = "com.shop";

message Order {
  reserved 9, 11 to 12;
  reserved "old";

  string note = 2 [
    deprecated = true,
    json_name = "text"
  ];
  int64 id = 1;
  optional Level level = 3;
  map<string, Parcel> parcels = 6;
  google.protobuf.Timestamp at = 7;

  oneof payment {
    string card = 4;
    Parcel cash = 5;
  }

  message Parcel {
    double weight = 1;
  }
}
enum Level {
  LOW = 0;
  HIGH = 1 [deprecated = true];
}

service Orders {
  rpc Find (Order) returns (stream Order);
}
)");
}

TEST(protobuf_schema, normalized_text_is_in_order_and_names_types_in_full) {
  EXPECT_EQ(parsed_proto(order_text)->normalized(), R"(syntax = "proto3";
package shop;

import "google/protobuf/timestamp.proto";

option java_package = "com.shop";

message Order {
  reserved 9;
  reserved 11 to 12;
  reserved "old";

  int64 id = 1;
  string note = 2 [
    deprecated = true,
    json_name = "text"
  ];
  optional .shop.Level level = 3;
  map<string, .shop.Order.Parcel> parcels = 6;
  .google.protobuf.Timestamp at = 7;

  oneof payment {
    string card = 4;
    .shop.Order.Parcel cash = 5;
  }

  message Parcel {
    double weight = 1;
  }
}
enum Level {
  LOW = 0;
  HIGH = 1 [deprecated = true];
}

service Orders {
  rpc Find (.shop.Order) returns (stream .shop.Order);
}
)");
}

TEST(protobuf_schema, normalized_enums_may_begin_below_zero) {
  const std::string normalized = parsed_proto("syntax = \"proto3\"; enum E { ZERO = 0; LESS = -1; }")->normalized();
  EXPECT_EQ(normalized, "syntax = \"proto3\";\n\nenum E {\n  LESS = -1;\n  ZERO = 0;\n}\n");
  EXPECT_EQ(parsed_proto(normalized)->canonical(), normalized);
}

// Older files have what newer ones lost.
constexpr std::string_view proto2_text = R"(package old;

import "confluent/meta.proto";
import public "google/protobuf/any.proto";

message Find {
  option (confluent.message_meta) = {
    doc: "a \"search\"",
    tags: [
      "PII",
      "x"
    ]
  };

  required string what = 1 [default = "all"];
  optional double share = 2 [default = 0.5];
  optional bytes key = 3 [default = "\001"];

  repeated group Result = 4 {
    required string url = 5;
  }

  extensions 100 to 199, 500 to max;

  message Nested {
    optional Nested inner = 1;

    enum Kind {
      option allow_alias = true;
      A = -1;
      B = -1;
    }
  }
}

extend Find {
  optional int32 age = 100 [(unknown.option).part = 1.0];
  optional int32 size = 101;
}
)";

TEST(protobuf_schema, canonical_text_stays_as_it_is) {
  // Blank lines within nested blocks are indented, as Confluent's are.
  std::string text(proto2_text);
  const std::string blank = "= 1;\n\n    enum";
  text.replace(text.find(blank), blank.size(), "= 1;\n  \n    enum");
  EXPECT_EQ(parsed_proto(text)->canonical(), text);
  for (const std::string_view other : {std::string_view(text), order_text}) {
    const std::string canonical = parsed_proto(other)->canonical(), normalized = parsed_proto(other)->normalized();
    EXPECT_EQ(parsed_proto(canonical)->canonical(), canonical);
    EXPECT_EQ(parsed_proto(normalized)->normalized(), normalized);
    EXPECT_EQ(parsed_proto(canonical)->normalized(), normalized);
  }
}

// A FileDescriptorProto as Confluent's clients for Python and Go send it.
constexpr std::string_view description =
    "CgtvcmRlci5wcm90bxIEc2hvcCLjAQoFT3JkZXISEgoEbm90ZRgBIAEoCVIEbm90ZRIvCgZjb3VudHMYAiADKAsyFy5zaG9wLk9yZGVyLkNvdW50"
    "c0VudHJ5UgZjb3VudHMSLAoHcGFyY2VscxgDIAMoCzISLnNob3AuT3JkZXIuUGFyY2VsUgdwYXJjZWxzGjkKC0NvdW50c0VudHJ5EhAKA2tleRgB"
    "IAEoCVIDa2V5EhQKBXZhbHVlGAIgASgFUgV2YWx1ZToCOAEaIAoGUGFyY2VsEhYKBndlaWdodBgBIAEoAVIGd2VpZ2h0SgQIBxAISgQICBAJQgoK"
    "CGNvbS5zaG9wYgZwcm90bzM=";

TEST(protobuf_schema, a_compilers_description_is_taken_for_text) {
  const schema_ptr schema = parsed_proto(description);
  EXPECT_EQ(schema->canonical(), R"(syntax = "proto3";
package shop;

option java_package = "com.shop";

message Order {
  reserved 7;
  reserved 8;

  string note = 1 [json_name = "note"];
  repeated .shop.Order.CountsEntry counts = 2 [json_name = "counts"];
  repeated .shop.Order.Parcel parcels = 3 [json_name = "parcels"];

  message CountsEntry {
    option map_entry = true;
)"
                                 "  \n"
                                 R"(    string key = 1 [json_name = "key"];
    int32 value = 2 [json_name = "value"];
  }
  message Parcel {
    double weight = 1 [json_name = "weight"];
  }
}
)");
  EXPECT_EQ(parsed_proto(schema->canonical())->canonical(), schema->canonical());
  EXPECT_NE(schema->normalized().find("\n  map<string, int32> counts = 2 ["), std::string::npos)
      << schema->normalized();
  EXPECT_EQ(schema->normalized().find("CountsEntry"), std::string::npos) << schema->normalized();
}

// Its text couldn't be read again, and the registry reads what it stored.
TEST(protobuf_schema, a_description_that_is_no_valid_text_is_refused) {
  pb::FileDescriptorProto file;
  file.add_message_type()->set_name("Order");
  pb::UninterpretedOption& option = *file.mutable_options()->add_uninterpreted_option();
  const auto refusal = [&] {
    std::string base64;
    pb::Base64Escape(file.SerializeAsString(), &base64);
    return refusal_of(base64);
  };
  option.set_identifier_value("x");
  EXPECT_NE(refusal(), "accepted");
  option.clear_identifier_value();
  option.add_name()->set_name_part("a");
  option.mutable_name(0)->set_is_extension(false);
  option.set_aggregate_value("b: 1");
  EXPECT_EQ(refusal(), "accepted");
  std::string deep;  // too deep for a stack
  for (int level = 0; level < 200'000; ++level) deep += "a{";
  option.set_aggregate_value(deep);
  EXPECT_NE(refusal().find("nested deeper"), std::string::npos) << refusal();
}

TEST(protobuf_schema, mistakes_are_named_by_line_and_column) {
  EXPECT_EQ(refusal_of("syntax = \"proto3\";\nmessage Order {\n  string note = ;\n}\n"),
            "The Protobuf schema is invalid: line 3, column 17: Expected field number.");
  EXPECT_EQ(refusal_of("message Order {\n  optional Parcel parcel = 1;\n}\n"),
            "The Protobuf schema is invalid: line 2, column 12: \"Parcel\" is not defined.");
  EXPECT_NE(refusal_of("this is not valid protobuf at all"), "accepted");
  EXPECT_NE(refusal_of("AAAA"), "accepted");
}

TEST(protobuf_schema, too_much_is_refused_before_the_library_reads_it) {
  std::string deep = "option (x) = {";
  for (int level = 0; level < 100'000; ++level) deep += "a {";
  EXPECT_EQ(parse_protobuf(deep, {}).error().code, errc::too_large);
  EXPECT_EQ(parse_protobuf(std::string(text_bytes_max, ' '), {}).error().code, errc::too_large);
  std::string package = "package a";
  for (int part = 0; part < 100'000; ++part) package += ".a";
  EXPECT_EQ(parse_protobuf(package + ';', {}).error().code, errc::too_large);
  // Normalized, each option is looked for in the message that it stands in.
  std::string options = "message " + std::string(300'000, 'M') + " {";
  for (int option = 0; option < 25'000; ++option) options += "option (a) = 1;";
  EXPECT_EQ(parse_protobuf(options + '}', {}).error().code, errc::too_large);
}

TEST(protobuf_schema, imports_are_references_or_known) {
  const dependency common{"common.proto", "syntax = \"proto3\"; package common; message Address { string city = 1; }"};
  const std::string text =
      "syntax = \"proto3\"; import \"common.proto\"; import \"confluent/type/decimal.proto\";"
      "message Person { common.Address home = 1; confluent.type.Decimal age = 2; }";
  EXPECT_EQ(parsed_proto(text, {common})->name(), "Person");
  EXPECT_NE(refusal_of(text).find("\"common.proto\" is imported, but isn't among the references"), std::string::npos);
  // Confluent's registry stores these: nothing of the file is needed.
  EXPECT_EQ(
      refusal_of("syntax = \"proto3\"; import \"gone.proto\"; message Person { string name = 1 [(gone.x) = {a: 1}]; }"),
      "accepted");
  EXPECT_NE(refusal_of(text, {{"common.proto", "{\"type\": \"string\"}"}}).find("\"common.proto\""), std::string::npos);
}

TEST(protobuf_schema, an_import_that_was_forgotten_is_named) {
  EXPECT_NE(refusal_of("syntax = \"proto3\"; message Order { google.protobuf.Timestamp at = 1; }")
                .find(R"("google/protobuf/timestamp.proto", which is not imported.)"),
            std::string::npos);
}

// Which ended the process, and with it the registry.
TEST(protobuf_schema, references_may_define_types_of_known_files) {
  const dependency copy{"copies/timestamp.proto",
                        "syntax = \"proto3\"; package google.protobuf; message Timestamp { int64 seconds = 1; }"};
  const std::string begin = "syntax = \"proto3\"; import \"google/protobuf/timestamp.proto\";";
  const std::string order = "message Order { google.protobuf.Timestamp at = 1; }";
  EXPECT_EQ(refusal_of(begin + "import \"copies/timestamp.proto\";" + order, {copy}), "accepted");
  EXPECT_EQ(refusal_of(begin + order, {copy}), "accepted");
  const dependency part{"part.proto", "syntax = \"proto3\"; package google.protobuf; message BoolValue {}"};
  EXPECT_NE(
      refusal_of("import \"google/protobuf/wrappers.proto\"; message A { optional google.protobuf.Int32Value a = 1; }",
                 {part})
          .find("a reference defines some of its types"),
      std::string::npos);
  const dependency meta{"meta.proto", "syntax = \"proto3\"; package confluent; message Meta {}"};
  EXPECT_EQ(refusal_of("syntax = \"proto3\"; import \"confluent/meta.proto\"; message Order {}", {meta}), "accepted");
}

TEST(protobuf_schema, has_other_formats) {
  const schema_ptr order = parsed_proto(R"(syntax = "proto3"; import "confluent/meta.proto";
message Order { int64 id = 1 [(confluent.field_meta).doc = "d", deprecated = true]; repeated Order parts = 2; })");
  const std::string serialized = order->formatted("serialized").value();
  const schema_ptr again = parsed_proto(serialized);
  EXPECT_TRUE(again->why_unreadable(*order, 1).empty());
  EXPECT_EQ(again->name(), "Order");
  const std::string without = order->formatted("ignore_extensions").value();
  EXPECT_EQ(without.find("field_meta"), std::string::npos);
  EXPECT_NE(without.find("int64 id = 1 [deprecated = true];"), std::string::npos) << without;
  EXPECT_EQ(order->formatted("anything").value(), order->canonical());
}

}  // namespace
}  // namespace jackdaw::schema
