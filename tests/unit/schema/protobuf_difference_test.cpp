#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema {
namespace {

constexpr std::size_t all_reasons = 1000;

// "FIELD_KIND_CHANGED #/Order/1", for each reason.
std::vector<std::string> proto_reasons(std::string_view old_text, std::string_view new_text,
                                       std::vector<dependency> old_files = {}, std::vector<dependency> new_files = {}) {
  const auto writer = parse_protobuf(old_text, old_files), reader = parse_protobuf(new_text, new_files);
  if (!writer) return {writer.error().detail};
  if (!reader) return {reader.error().detail};
  std::vector<std::string> reasons;
  for (const difference& one : (*reader)->why_unreadable(**writer, all_reasons))
    reasons.push_back(one.kind + ' ' + one.path);
  return reasons;
}

std::vector<std::string> in_message(std::string_view old_fields, std::string_view new_fields) {
  const std::string begin = "syntax = \"proto3\"; message O { ";
  return proto_reasons(begin + std::string(old_fields) + " }", begin + std::string(new_fields) + " }");
}

using reasons = std::vector<std::string>;

TEST(protobuf_difference, scalars_change_within_their_encoding) {
  EXPECT_EQ(in_message("int32 a = 1; string b = 2; fixed32 c = 3; sint32 d = 4;",
                       "bool a = 1; bytes b = 2; sfixed32 c = 3; sint64 d = 4;"),
            reasons());
  EXPECT_EQ(in_message("int32 a = 1;", "sint32 a = 1;"), reasons{"FIELD_SCALAR_KIND_CHANGED #/O/1"});
  EXPECT_EQ(in_message("map<int32, int32> a = 1;", "map<int32, string> a = 1;"),
            reasons{"FIELD_SCALAR_KIND_CHANGED #/O/1"});
  EXPECT_EQ(in_message("int32 a = 1;", "O a = 1;"), reasons{"FIELD_KIND_CHANGED #/O/1"});
}

TEST(protobuf_difference, labels_count_for_numbers) {
  EXPECT_EQ(in_message("optional int32 a = 1; optional string b = 2;", "repeated int32 a = 1; repeated string b = 2;"),
            reasons{"FIELD_NUMERIC_LABEL_CHANGED #/O/1"});
}

TEST(protobuf_difference, oneofs_must_not_join_fields) {
  EXPECT_EQ(in_message("int32 a = 1; int32 b = 2;", "oneof x { int32 a = 1; } int32 b = 2;"), reasons());
  EXPECT_EQ(in_message("int32 a = 1; int32 b = 2;", "oneof x { int32 a = 1; int32 b = 2; }"),
            reasons{"MULTIPLE_FIELDS_MOVED_TO_ONEOF #/O/x"});
  EXPECT_EQ(in_message("oneof x { int32 a = 1; } int32 b = 2;", "oneof x { int32 a = 1; int32 b = 2; }"),
            reasons{"FIELD_MOVED_TO_EXISTING_ONEOF #/O/x"});
  EXPECT_EQ(in_message("oneof x { int32 a = 1; int32 b = 2; }", "oneof x { int32 a = 1; }"),
            reasons{"ONEOF_FIELD_REMOVED #/O/x/2"});
  EXPECT_EQ(in_message("oneof x { int32 a = 1; int32 b = 2; } int32 c = 3;", "int32 c = 3;"), reasons());
}

TEST(protobuf_difference, messages_packages_and_required_fields_must_stay) {
  EXPECT_EQ(in_message("message N { message M {} }", "message N {}"), reasons{"MESSAGE_REMOVED #/O/N/M"});
  EXPECT_EQ(
      proto_reasons("package a; message M { required int32 a = 1; }", "package b; message M { required int32 b = 2; }"),
      (reasons{"PACKAGE_CHANGED #/", "REQUIRED_FIELD_REMOVED #/M/1", "REQUIRED_FIELD_ADDED #/M/2"}));
}

TEST(protobuf_difference, imported_messages_are_compared_through_the_fields_that_refer_to_them) {
  const std::string text = "syntax = \"proto3\"; import \"n.proto\"; message O { n.N n = 1; }";
  const std::string begin = "syntax = \"proto3\"; package n; message N { N again = 1; ";
  const dependency old_file{"n.proto", begin + "int32 a = 2; }"};
  EXPECT_EQ(proto_reasons(text, text, {old_file}, {{"n.proto", begin + "int64 a = 2; }"}}), reasons());
  EXPECT_EQ(
      proto_reasons(text, text, {old_file}, {{"n.proto", begin + "string a = 2; }"}}),
      (reasons{"FIELD_SCALAR_KIND_CHANGED #/N/2", "FIELD_NAMED_TYPE_CHANGED #/O/1", "FIELD_NAMED_TYPE_CHANGED #/N/1"}));
}

TEST(protobuf_difference, no_more_reasons_than_asked_for) {
  const auto writer = parse_protobuf("message O { optional int32 a = 1; optional int32 b = 2; }", {});
  const auto reader = parse_protobuf("message O { optional string a = 1; optional string b = 2; }", {});
  ASSERT_TRUE(writer.has_value() && reader.has_value());
  const auto found = (*reader)->why_unreadable(**writer, 1);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found.front().description,
            "At '#/O/1', a has type string in the {reader} schema and type int32 in the {writer} schema");
}

}  // namespace
}  // namespace jackdaw::schema
