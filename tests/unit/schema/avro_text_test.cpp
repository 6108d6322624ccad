// Avro schemas as texts: what is accepted, and what the registry makes of it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema {
namespace {

using ::testing::HasSubstr;

std::string canonical_of(std::string_view text, std::vector<dependency> dependencies = {}) {
  const auto schema = parse(schema_type::avro, text, dependencies);
  return schema ? (*schema)->canonical() : schema.error().detail;
}

std::string normalized_of(std::string_view text) {
  const auto schema = parse(schema_type::avro, text);
  return schema ? (*schema)->normalized() : schema.error().detail;
}

TEST(avro_text, layout_and_spelling_do_not_count) {
  EXPECT_EQ(canonical_of(R"( {"type" : "string"} )"), R"("string")");
  EXPECT_EQ(
      canonical_of(R"({"fields": [{"type": {"type": "long"}, "name": "id"}], "name": "shop.Order", "type": "record"})"),
      R"({"type":"record","name":"Order","namespace":"shop","fields":[{"name":"id","type":"long"}]})");
}

TEST(avro_text, unknown_attributes_are_kept_where_avro_puts_them) {
  EXPECT_EQ(
      canonical_of(R"({"type": "record", "name": "A", "aliases": ["B"], "owner": {"team": 1.0}, "doc": "d", "fields": [
                {"order": "descending", "pii": true, "name": "x", "default": 1.0, "aliases": ["y"], "type": "double", "doc": ""}]})"),
      R"({"type":"record","name":"A","doc":"d","fields":[{"name":"x","type":"double","doc":"","default":1.0,)"
      R"("order":"descending","aliases":["y"],"pii":true}],"owner":{"team":1.0},"aliases":["B"]})");
  EXPECT_EQ(canonical_of(R"({"logicalType": "decimal", "scale": 2, "precision": 9, "type": "bytes"})"),
            R"({"type":"bytes","logicalType":"decimal","scale":2,"precision":9})");
}

TEST(avro_text, a_type_is_defined_where_it_first_occurs) {
  const std::string_view text = R"({"type": "record", "name": "A", "namespace": "n", "fields": [
      {"name": "first", "type": "B"}, {"name": "second", "type": {"type": "enum", "name": "B", "symbols": ["X"]}},
      {"name": "next", "type": ["null", "n.A"], "default": null}]})";
  EXPECT_EQ(canonical_of(text), R"({"type":"record","name":"A","namespace":"n","fields":[{"name":"first","type":)"
                                R"({"type":"enum","name":"B","symbols":["X"]}},{"name":"second","type":"B"},)"
                                R"({"name":"next","type":["null","A"],"default":null}]})");
}

TEST(avro_text, what_another_schema_defines_is_only_named) {
  const dependency address = {"shop.Address",
                              R"({"type": "record", "name": "Address", "namespace": "shop", "fields": []})"};
  EXPECT_EQ(
      canonical_of(
          R"({"type": "record", "name": "Order", "namespace": "shop", "fields": [{"name": "to", "type": "Address"}]})",
          {address}),
      R"({"type":"record","name":"Order","namespace":"shop","fields":[{"name":"to","type":"Address"}]})");
  EXPECT_THAT(canonical_of(R"({"type": "array", "items": "shop.Address"})"), HasSubstr("unknown type 'shop.Address'"));
  EXPECT_THAT(canonical_of(R"("a.B")", {{"a.B", "{}"}}), HasSubstr("schema a.B: "));
}

TEST(avro_text, the_name_is_a_record_s) {
  EXPECT_EQ((*parse(schema_type::avro, R"({"type": "record", "name": "a.B", "fields": []})"))->name(), "a.B");
  EXPECT_EQ((*parse(schema_type::avro, R"({"type": "fixed", "name": "a.B", "size": 1})"))->name(), "");
}

TEST(avro_text, normalized_texts_have_one_order) {
  const std::string_view one =
      R"({"type": "record", "name": "A", "doc": "", "z": 1, "a": {"y": 1, "x": 2}, "aliases": ["C", "B"],
      "fields": [{"name": "x", "type": "double", "default": 1, "q": 1, "p": 2}]})";
  EXPECT_EQ(normalized_of(one),
            R"({"type":"record","name":"A","fields":[{"name":"x","type":"double","default":1.0,"p":2,"q":1}],)"
            R"("a":{"x":2,"y":1},"z":1,"aliases":["B","C"]})");
  EXPECT_EQ(normalized_of(R"({"type": "bytes", "a": 1, "scale": 2, "precision": 9, "logicalType": "decimal"})"),
            R"({"type":"bytes","logicalType":"decimal","precision":9,"scale":2,"a":1})");
}

struct refused_text {
  std::string_view text;
  std::string_view reason;
};

TEST(avro_text, errors_say_what_is_wrong_and_where) {
  const refused_text refused[] = {
      {"", "invalid JSON"},
      {"{not valid json at all}", "invalid JSON"},
      {R"("str")", "the schema: unknown type 'str'"},
      {R"({"type": "record", "name": "A", "fields": [{"name": "f", "type": "str"}]})",
       "field 'f' of A: unknown type 'str'"},
      {R"({"type": "record", "name": "A"})", "A: a record requires a `fields` array"},
      {R"({"type": "record", "fields": []})", "has no `name`"},
      {R"({"type": "record", "name": "1A", "fields": []})", "'1A' in the name '1A'"},
      {R"({"type": "record", "name": "A", "namespace": "a-b", "fields": []})", "'a-b' in the name 'a-b.A'"},
      {R"({"type": "record", "name": "int", "fields": []})", "the name 'int' is reserved"},
      {R"({"type": "record", "name": "A", "fields": [{"name": "f", "type": "int"}, {"name": "f", "type": "int"}]})",
       "duplicate field name 'f'"},
      {R"({"type": "record", "name": "A", "fields": [{"name": "f", "type": "int", "default": "1"}]})",
       "field 'f' of A: default \"1\" is not a valid int"},
      {R"({"type": "record", "name": "A", "fields": [{"name": "f", "type": "int", "order": "up"}]})",
       "`order` must be"},
      {R"({"type": "enum", "name": "E", "symbols": ["A", "A"]})", "duplicate symbol 'A'"},
      {R"({"type": "enum", "name": "E", "symbols": ["A"], "default": "B"})", "not one of the enum's symbols"},
      {R"({"type": "fixed", "name": "F", "size": -1})", "requires a non-negative integer `size`"},
      {R"({"type": "array"})", "`items`"},
      {R"(["int", ["int"]])", "a union cannot directly contain another union"},
      {R"(["int", {"type": "int", "logicalType": "date"}])", "duplicate type 'int'"},
      {R"([{"type": "fixed", "name": "F", "size": 1}, {"type": "fixed", "name": "F", "size": 2}])",
       "conflicting definitions"},
      {"5", "a type must be a name, an object or an array of types, not 5"},
  };
  for (const auto& [text, reason] : refused) EXPECT_THAT(canonical_of(text), HasSubstr(std::string(reason))) << text;
}

TEST(avro_text, letters_of_any_script_are_letters) {
  EXPECT_EQ(canonical_of(R"({"type": "enum", "name": "Größe", "symbols": ["klein_1", "größer"]})"),
            R"({"type":"enum","name":"Größe","symbols":["klein_1","größer"]})");
}

TEST(avro_text, old_schemas_may_break_rules_that_new_ones_keep) {
  const std::string_view dashes =
      R"({"type":"record","name":"Order","namespace":"my-shop.eu","fields":[{"name":"to","type":["null","my-shop.eu.Order"]}]})";
  const std::string_view wrong_default =
      R"({"type":"record","name":"Order","fields":[{"name":"x","type":"int","default":"none"}]})";
  EXPECT_THAT(canonical_of(dashes), HasSubstr("'my-shop' in the name 'my-shop.eu.Order'"));
  EXPECT_THAT(canonical_of(wrong_default), HasSubstr("default \"none\" is not a valid int"));
  for (const std::string_view text : {dashes, wrong_default}) {
    const auto old = parse(schema_type::avro, text, {}, schema_age::old);
    ASSERT_TRUE(old.has_value()) << old.error().detail;
    EXPECT_TRUE(parse(schema_type::avro, (*old)->canonical(), {}, schema_age::old).has_value());
  }
  EXPECT_FALSE(parse(schema_type::avro, R"({"type":"record","name":"my-order","fields":[]})", {}, schema_age::old));
  EXPECT_FALSE(parse(schema_type::avro, R"({"type":"record","name":"a..Order","fields":[]})"));
}

TEST(avro_text, references_are_resolved_on_request) {
  const std::vector<dependency> address = {{"Address", R"({"type":"record","name":"Address","fields":[]})"}};
  const auto order = parse(schema_type::avro, R"({"type":"array","items":"Address"})", address).value();
  EXPECT_EQ(order->formatted("resolved").value(),
            R"({"type":"array","items":{"type":"record","name":"Address","fields":[]}})");
  EXPECT_EQ(order->formatted("serialized").value(), order->canonical());
}

}  // namespace
}  // namespace jackdaw::schema
