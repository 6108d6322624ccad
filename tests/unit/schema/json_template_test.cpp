#include <gtest/gtest.h>

#include <string>

#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema {
namespace {

std::string valid_json_template(std::string_view text) {
  const schema_ptr schema = parse_json(text, {}).value();
  const std::string json = schema->json_template({}).value();
  EXPECT_TRUE(schema->from_json(json)) << json;
  return json;
}

TEST(json_schema_template, uses_annotations_and_constraints) {
  EXPECT_EQ(valid_json_template(R"({"type":"object","properties":{
    "a":{"type":"integer","default":5}, "b":{"const":"x"}, "c":{"enum":["r","g"]},
    "d":{"type":"string","examples":["e"]}, "e":{"type":"string","format":"date"},
    "f":{"type":"integer","exclusiveMinimum":3,"default":"invalid"}, "g":{"type":"string","minLength":2},
    "h":{"oneOf":[{"type":"null"},{"type":"array","items":{"type":"boolean"}}]}}})"),
            R"({"a":5,"b":"x","c":"r","d":"e","e":"1970-01-01","f":4,"g":"xx","h":[false]})");
}

TEST(json_schema_template, follows_references_and_stops_at_recursion) {
  EXPECT_EQ(valid_json_template(R"({"definitions":{"base":{"properties":{"id":{"type":"integer"}}}},
    "allOf":[{"$ref":"#/definitions/base"}], "required":["next"],
    "properties":{"next":{"anyOf":[{"type":"null"},{"$ref":"#"}]}, "parent":{"$ref":"#"},
                  "children":{"type":"array","items":{"$ref":"#"}}}})"),
            R"({"next":null,"children":[],"id":0})");
  const auto endless = parse_json(R"({"type":"array","minItems":1000000,"items":{"$ref":"#"}})", {}).value();
  EXPECT_LT(endless->json_template({}).value().size(), 100'000U);
}

TEST(json_schema_template, errors_have_the_path_of_the_field) {
  const auto schema = parse_json(R"({"required":["items"],"properties":{"items":{"items":
    {"required":["price"],"properties":{"price":{"type":"number"}}}}}})",
                                 {})
                          .value();
  const auto field_of = [&](std::string_view json) {
    std::string field;
    EXPECT_FALSE(schema->encode_json(json, {}, field));
    return field;
  };
  EXPECT_EQ(field_of(R"({"items":[{"price":"x"}]})"), "items.0.price");
  EXPECT_EQ(field_of(R"({"items":[{"price":1},{}]})"), "items.1.price");
  EXPECT_EQ(field_of("{}"), "items");
}

}  // namespace
}  // namespace jackdaw::schema
