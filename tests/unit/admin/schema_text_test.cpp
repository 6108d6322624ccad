#include "jackdaw/admin/schema_text.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

TEST(schema_text, has_a_line_for_each_field) {
  EXPECT_EQ(laid_out(R"({"type":"record","name":"Order","fields":[{"name":"id","type":"long"},)"
                     R"({"name":"note","type":["null","string"],"default":null}]})"),
            R"({
  "type": "record",
  "name": "Order",
  "fields": [
    {"name": "id", "type": "long"},
    {"name": "note", "type": ["null", "string"], "default": null}
  ]
})");
  EXPECT_EQ(laid_out(R"({"type":"object","properties":{"id":{"type":"integer"},"tags":{}}})"), R"({
  "type": "object",
  "properties": {
    "id": {"type": "integer"},
    "tags": {}
  }
})");
}

TEST(schema_text, keeps_numbers_and_strings_as_they_were_written) {
  EXPECT_EQ(laid_out(R"({"default":1.50,"doc":"a, b: {\"c\"}  [d]"})"), R"({
  "default": 1.50,
  "doc": "a, b: {\"c\"}  [d]"
})");
  EXPECT_EQ(laid_out("\"string\""), "\"string\"");
  EXPECT_EQ(laid_out("message A {}\n"), "message A {}\n");
}

TEST(schema_text, tells_its_type) {
  using enum schema::schema_type;
  EXPECT_EQ(guess_type("order.proto", ""), protobuf);
  EXPECT_EQ(guess_type("", "syntax = \"proto3\"; message A {}"), protobuf);
  EXPECT_EQ(guess_type("order.avsc", "{}"), avro);
  EXPECT_EQ(guess_type("order.json", R"({"type":"record","name":"A","fields":[]})"), avro);
  EXPECT_EQ(guess_type("order.json", R"({"type":"record",)"), avro);
  EXPECT_EQ(guess_type("order.json", "\"string\""), avro);
  EXPECT_EQ(guess_type("order.json", R"({"type":"object"})"), json);
  EXPECT_EQ(guess_type("", "// orders\n{\"type\":\"object\"}"), json);
  EXPECT_EQ(guess_type("order.json", R"({"$schema":"http://json-schema.org/draft-07/schema#"})"), json);
}

TEST(schema_text, differences_are_those_of_lines) {
  EXPECT_EQ(differences("a\nb\n", "a\nb\n", "one", "two"), "");
  const auto text = differences("a\nb\nc", "a\nB\nc", "orders version 1", "orders version 2");
  EXPECT_EQ(text, "--- orders version 1\n+++ orders version 2\n@@ -1,3 +1,3 @@\n a\n-b\n+B\n c\n");
}

TEST(schema_text, diff_replaces_all_lines_at_the_comparison_limit) {
  EXPECT_EQ(differences("a\nb", "a\nB\nc", "1", "2", 2), "--- 1\n+++ 2\n@@ -1,2 +1,3 @@\n-a\n-b\n+a\n+B\n+c\n");
}

TEST(schema_text, reasons_are_sentences_with_names) {
  const std::string now = R"({"type":"record","name":"Order","fields":[{"name":"id","type":"string"}]})";
  const auto why = read_messages(
      {R"({errorType:'TYPE_MISMATCH', description:'The type (path '/fields/0/type') of a field in the new schema does )"
       R"(not match with the old schema', additionalInfo:'reader type: STRING not compatible with writer type: LONG'})",
       "{oldSchemaVersion: 3}", R"({oldSchema: '{"type":"record"}'})",
       "{validateFields: 'false', compatibility: 'BACKWARD'}"},
      now);
  EXPECT_EQ(why.version, 3);
  EXPECT_EQ(why.level, "BACKWARD");
  ASSERT_EQ(why.reasons.size(), 1u);
  EXPECT_EQ(why.reasons[0],
            "id: The type (path '/fields/0/type') of a field in the new schema does not match with the old schema "
            "(reader type: STRING not compatible with writer type: LONG)");
}

// When the old schema is the one that has to read, the path is one in it.
TEST(schema_text, names_of_fields_come_from_the_schema_that_reads) {
  const auto why = read_messages(
      {R"({errorType:"TYPE_MISMATCH", description:"The type (path '/fields/1/type') of a field in the old schema does )"
       R"(not match with the new schema", additionalInfo:"reader type: INT not compatible with writer type: LONG"})",
       R"({oldSchema: '{"fields":[{"name":"a"},{"name":"old"}]}'})"},
      R"({"fields":[{"name":"a"},{"name":"new"}]})");
  ASSERT_EQ(why.reasons.size(), 1u);
  EXPECT_TRUE(why.reasons[0].starts_with("old: ")) << why.reasons[0];
}

TEST(schema_text, huge_field_names_are_not_repeated_in_each_reason) {
  const auto why =
      read_messages({"{description:'See '/0' in the new schema'}"}, R"([{"name":")" + std::string(1000, 'a') + "\"}]");
  EXPECT_EQ(why.reasons, std::vector<std::string>{"See '/0' in the new schema"});
}

TEST(schema_text, what_no_message_looks_like_is_told_as_it_came) {
  const auto why = read_messages({"Incompatible because of different schema type"}, "");
  EXPECT_EQ(why.reasons, std::vector<std::string>{"Incompatible because of different schema type"});
  EXPECT_EQ(why.version, 0);
}

}  // namespace
}  // namespace jackdaw::admin
