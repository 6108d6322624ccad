// JSON Schema through the module's interface: what is refused, what is compatible, and which values fit.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/schema/compatibility.hpp"
#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema {
namespace {

schema_ptr json_parsed(std::string_view text, std::vector<dependency> dependencies = {}) {
  auto schema = parse_json(text, dependencies);
  EXPECT_TRUE(schema.has_value()) << text << ": " << (schema ? "" : schema.error().detail);
  return schema ? *schema : nullptr;
}

std::string json_refusal_of(std::string_view text, std::vector<dependency> dependencies = {}) {
  const auto schema = parse_json(text, dependencies);
  return schema ? "accepted" : schema.error().detail;
}

// "TYPE_CHANGED #/properties/age", one a line.
std::string json_unreadable(std::string_view writer, std::string_view reader) {
  std::string text;
  for (const difference& found : json_parsed(reader)->why_unreadable(*json_parsed(writer), 100))
    text += (text.empty() ? "" : "\n") + found.kind + " " + found.path;
  return text;
}

std::string json_misfit(std::string_view schema, std::string_view value) {
  const auto checked = json_parsed(schema)->check_value(as_bytes(value));
  return checked ? "" : checked.error().detail;
}

TEST(json_schema, canonical_text_keeps_order_and_numbers) {
  const auto schema =
      json_parsed(" { \"type\" : \"number\", \"default\": 1.0,\n\"maximum\": 1e3, \"title\": \"a\\u00e9\\/\\u001f\" }");
  EXPECT_EQ(schema->canonical(), R"({"type":"number","default":1.0,"maximum":1e3,"title":"aé/\u001F"})");
  EXPECT_EQ(schema->normalized(), R"({"default":1.0,"maximum":1e3,"title":"aé/\u001F","type":"number"})");
  EXPECT_EQ(schema->name(), "aé/\x1f");
}

TEST(json_schema, last_of_repeated_members_counts_at_the_first_ones_place) {
  EXPECT_EQ(json_parsed(R"({"a":1,"title":"x","a":2,"b":3,"a":4})")->canonical(), R"({"a":4,"title":"x","b":3})");
}

TEST(json_schema, mistakes_are_refused_with_their_place) {
  EXPECT_EQ(json_refusal_of(R"({"properties":{"age":{"type":"bad-object"}}})").find("#/properties/age: unknown type"),
            0U);
  EXPECT_EQ(json_refusal_of(R"({"minLength":"1"})"), R"(#: "minLength" must be a number, not a string)");
  EXPECT_NE(json_refusal_of("{invalid json{").find("invalid JSON"), std::string::npos);
  for (const std::string_view text :
       {"", "null", "7", "[]", "{} {}", R"({"properties":[]})", R"({"required":true})", R"({"pattern":"["})",
        R"({"multipleOf":0})", R"({"items":{"$ref":"#/definitions/a"}})", R"({"$ref":"#"})",
        R"({"properties":{"$$a":{}}})"})
    EXPECT_NE(json_refusal_of(text), "accepted") << text;
}

TEST(json_schema, too_deep_texts_are_refused) {
  const std::string open(300, '[');
  EXPECT_EQ(parse_json(open, {}).error().code, errc::too_large);
}

TEST(json_schema, references_lead_to_definitions_anchors_ids_and_dependencies) {
  constexpr std::string_view schema = R"({"$schema":"https://json-schema.org/draft/2020-12/schema",
    "$id":"https://example.com/order.json","properties":{
      "a":{"$ref":"#/$defs/text"},"b":{"$ref":"#whole"},"c":{"$ref":"item.json"},"d":{"$ref":"shared/money.json#/$defs/sum"}},
    "$defs":{"text":{"type":"string"},"n":{"$anchor":"whole","type":"integer"},
      "i":{"$id":"item.json","type":"boolean"}}})";
  const std::vector<dependency> money{{"shared/money.json", R"({"$defs":{"sum":{"$ref":"currency.json"}}})"},
                                      {"currency.json", R"({"enum":["EUR"]})"}};
  const auto order = json_parsed(schema, money);
  EXPECT_TRUE(order->check_value(as_bytes(R"({"a":"x","b":1,"c":true,"d":"EUR"})")));
  for (const std::string_view value : {R"({"a":1})", R"({"b":1.5})", R"({"c":1})", R"({"d":"USD"})"})
    EXPECT_FALSE(order->check_value(as_bytes(value))) << value;
  EXPECT_NE(json_refusal_of(schema), "accepted");
}

TEST(json_schema, differences_name_their_kind_and_place) {
  EXPECT_EQ(
      json_unreadable(R"({"properties":{"age":{"type":"string"}}})", R"({"properties":{"age":{"type":"number"}}})"),
      "TYPE_CHANGED #/properties/age");
  EXPECT_EQ(json_unreadable(R"({"properties":{"a":{},"b":{}},"additionalProperties":false})",
                            R"({"properties":{"a":{"type":"string"}},"required":["a"],"additionalProperties":false})"),
            "REQUIRED_ATTRIBUTE_ADDED #/required/a\nTYPE_CHANGED #/properties/a\n"
            "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL #/properties/b");
  EXPECT_EQ(json_unreadable(R"({"type":"number"})", R"({"type":"integer","maximum":5})"),
            "TYPE_NARROWED #/\nMAXIMUM_ADDED #/maximum");
}

TEST(json_schema, no_more_differences_than_asked_for) {
  const auto writer = json_parsed(R"({"properties":{"a":{"type":"string"},"b":{"type":"string"}}})");
  const auto reader = json_parsed(R"({"properties":{"a":{"type":"null"},"b":{"type":"null"}}})");
  EXPECT_EQ(reader->why_unreadable(*writer, 1).size(), 1U);
}

TEST(json_schema, each_alternative_needs_a_partner_of_its_own) {
  constexpr std::string_view two = R"({"oneOf":[{"type":"integer"},{"type":"number"}]})";
  EXPECT_EQ(json_unreadable(two, R"({"oneOf":[{"type":"number"},{"type":"integer"},{"type":"null"}]})"), "");
  EXPECT_EQ(json_unreadable(two, R"({"oneOf":[{"type":"number"},{"type":"string"}]})"),
            "COMBINED_TYPE_SUBSCHEMAS_CHANGED #/");
}

TEST(json_schema, schemas_that_refer_to_themselves_are_compared) {
  const auto tree = [](std::string_view value) {
    return R"({"$ref":"#/definitions/node","definitions":{"node":{"type":"object","properties":{"value":{"type":")" +
           std::string(value) +
           R"("},"children":{"type":"array","items":{"oneOf":[{"type":"null"},{"$ref":"#/definitions/node"}]}}}}}})";
  };
  EXPECT_EQ(json_unreadable(tree("integer"), tree("number")), "");
  EXPECT_EQ(json_unreadable(tree("number"), tree("integer")),
            "TYPE_NARROWED #/properties/value\nCOMBINED_TYPE_SUBSCHEMAS_CHANGED #/properties/children/items");
}

TEST(json_schema, values_that_dont_fit_name_the_field) {
  constexpr std::string_view person = R"({"type":"object","required":["name"],"properties":{
    "name":{"type":"string","minLength":2,"pattern":"^[A-Z]"},"age":{"type":"integer","minimum":0},
    "tags":{"type":"array","items":{"enum":["a",1]},"uniqueItems":true}},"additionalProperties":false})";
  EXPECT_EQ(json_misfit(person, R"({"name":"Élan","age":3.0,"tags":["a",1.0]})"),
            "field /name doesn't match the pattern \"^[A-Z]\"");
  EXPECT_EQ(json_misfit(person, R"({"name":"Eli","age":3.0,"tags":["a",1.0]})"), "");
  EXPECT_EQ(json_misfit(person, "{}"), "the value is missing the required property \"name\"");
  EXPECT_EQ(json_misfit(person, R"({"name":"É"})"), "field /name has 1 characters, but the minimum is 2");
  EXPECT_EQ(json_misfit(person, R"({"name":"Eli","age":1.5})"), "field /age is 1.5, not integer");
  EXPECT_EQ(json_misfit(person, R"({"name":"Eli","tags":["a","b"]})"),
            "field /tags/1 is \"b\", which is not one of the \"enum\" values");
  EXPECT_EQ(json_misfit(person, R"({"name":"Eli","tags":[1,1.0]})"), "field /tags has duplicate items");
  EXPECT_EQ(json_misfit(person, R"({"name":"Eli","more":1})"), "field /more is not allowed");
  EXPECT_NE(json_misfit(person, "{").find("invalid JSON"), std::string::npos);
}

TEST(json_schema, numbers_are_exact) {
  EXPECT_EQ(json_misfit(R"({"multipleOf":0.01})", "19.99"), "");
  EXPECT_NE(json_misfit(R"({"multipleOf":0.01})", "19.999"), "");
  EXPECT_EQ(json_misfit(R"({"multipleOf":7})", "7e40"), "");
  EXPECT_NE(json_misfit(R"({"exclusiveMaximum":9007199254740993})", "9007199254740993"), "");
  EXPECT_EQ(json_misfit(R"({"exclusiveMaximum":9007199254740993})", "9007199254740992"), "");
}

TEST(json_schema, combinations_conditions_and_the_rest) {
  EXPECT_EQ(json_misfit(R"({"oneOf":[{"type":"integer"},{"minimum":5}]})", "7"),
            "the value is 7, which matches 2 of the \"oneOf\" schemas instead of exactly one");
  constexpr std::string_view chosen =
      R"({"if":{"properties":{"k":{"const":1}}},"then":{"required":["a"]},"else":{"not":{"required":["a"]}}})";
  EXPECT_EQ(json_misfit(chosen, R"({"k":1,"a":0})"), "");
  EXPECT_NE(json_misfit(chosen, R"({"k":1})"), "");
  EXPECT_NE(json_misfit(chosen, R"({"k":2,"a":0})"), "");
  constexpr std::string_view rest =
      R"({"$schema":"https://json-schema.org/draft/2020-12/schema","unevaluatedProperties":false,
    "anyOf":[{"properties":{"a":{"const":1}},"required":["a"]},{"properties":{"b":true},"required":["b"]}]})";
  EXPECT_EQ(json_misfit(rest, R"({"a":1,"b":2})"), "");
  EXPECT_EQ(json_misfit(rest, R"({"a":2,"b":2})"), "field /a is not allowed");
}

TEST(json_schema, items_that_contains_found_are_evaluated_since_2020_12) {
  const auto schema_of = [](std::string_view draft, std::string_view rules) {
    return fmt::format(R"({{"$schema":"https://json-schema.org/draft/{}/schema",{}}})", draft, rules);
  };
  constexpr std::string_view beside = R"("contains":{"type":"string"},"unevaluatedItems":false)";
  EXPECT_EQ(json_misfit(schema_of("2020-12", beside), R"(["a","b"])"), "");
  EXPECT_EQ(json_misfit(schema_of("2020-12", beside), R"(["a",1])"), "field /1 is not allowed");
  EXPECT_EQ(json_misfit(schema_of("2019-09", beside), R"(["a","b"])"), "field /0 is not allowed");
  constexpr std::string_view within = R"("allOf":[{"contains":{"const":1}}],"unevaluatedItems":{"type":"string"})";
  EXPECT_EQ(json_misfit(schema_of("2020-12", within), R"([1,"a"])"), "");
  EXPECT_EQ(json_misfit(schema_of("2019-09", within), R"([1,"a"])"), "field /0 is 1, not string");
}

TEST(json_schema, older_drafts_are_read_by_their_own_rules) {
  constexpr std::string_view draft_04 = R"({"$schema":"http://json-schema.org/draft-04/schema#","id":"a","minimum":1,
    "exclusiveMinimum":true,"const":7})";
  EXPECT_EQ(json_misfit(draft_04, "2"), "");
  EXPECT_EQ(json_misfit(draft_04, "1"), "the value is 1, which violates \"exclusiveMinimum\"");
  constexpr std::string_view draft_07 =
      R"({"dependencies":{"a":["b"],"c":{"maxProperties":1}},"propertyNames":{"maxLength":1},
    "properties":{"d":{"$ref":"#/definitions/list","maxItems":0}},"definitions":{"list":{"contains":{"type":"null"}},"bad":7}})";
  EXPECT_EQ(json_misfit(draft_07, R"({"a":1,"b":1,"d":[1,null]})"), "");
  for (const std::string_view value : {R"({"a":1})", R"({"c":1,"b":1})", R"({"ab":1})", R"({"d":[1]})"})
    EXPECT_NE(json_misfit(draft_07, value), "") << value;
}

TEST(json_schema, patterns_that_re2_lacks_are_kept_and_not_checked) {
  EXPECT_EQ(json_misfit(R"~({"pattern":"^(?!x)"})~", R"("xy")"), "");
  EXPECT_EQ(json_misfit(R"({"pattern":"\\p{Alpha}"})", R"("1")"), "");
  EXPECT_EQ(json_unreadable(R"({"type":"string","pattern":"(a)\\1"})", R"({"type":"string","pattern":"(b)\\1"})"),
            "PATTERN_CHANGED #/pattern");
}

TEST(json_schema, values_are_compact_json) {
  const auto schema = json_parsed("true");
  EXPECT_EQ(schema->to_json(as_bytes("{ \"b\": 1.0, \"a\": [ ] }")).value(), R"({"b":1.0,"a":[]})");
  const auto bytes = schema->from_json(" [1, 2] ");
  ASSERT_TRUE(bytes);
  EXPECT_EQ(as_text(*bytes), "[1,2]");
  EXPECT_EQ(json_parsed("false")->from_json("1").error().code, errc::invalid_argument);
}

// Without remembering what was asked before, each level would triple the time.
TEST(json_schema, alternatives_within_alternatives_take_no_longer_than_their_number) {
  std::string schema = R"({"$ref":"#/definitions/n0","definitions":{)";
  for (int i = 0; i < 60; ++i) {
    const std::string next = "\"$ref\":\"#/definitions/n" + std::to_string(i + 1) + "\"";
    schema += "\"n" + std::to_string(i) + "\":{\"anyOf\":[{" + next + "},{\"title\":\"a\"," + next +
              "},{\"title\":\"b\"," + next + "}]},";
  }
  schema += R"("n60":{"type":"string"}}})";
  EXPECT_EQ(json_misfit(schema, R"("x")"), "");
  EXPECT_NE(json_misfit(schema, "1"), "");
  EXPECT_EQ(json_unreadable(schema, schema), "");
}

// Each name is held against each pattern: together they would take minutes.
TEST(json_schema, a_value_takes_no_longer_than_its_size_allows) {
  std::string patterns, members;
  for (int i = 0; i < 2'000; ++i) patterns += (i == 0 ? "\"^x" : ",\"^x") + std::to_string(i) + "\":true";
  for (int i = 0; i < 20'000; ++i) members += (i == 0 ? "\"a" : ",\"a") + std::to_string(i) + "\":1";
  EXPECT_NE(json_misfit("{\"patternProperties\":{" + patterns + "}}", "{" + members + "}").find("too expensive"),
            std::string::npos);
  EXPECT_EQ(json_misfit("{\"patternProperties\":{" + patterns + "}}", R"({"a":1,"b":2})"), "");
}

TEST(json_schema, a_decimal_of_connect_may_change_its_format) {
  const std::string_view number = R"({"type":"number","connect.type":"bytes"})";
  EXPECT_EQ(json_unreadable(number, R"({"type":"string","connect.type":"bytes"})"), "");
  EXPECT_EQ(json_unreadable(number, R"({"type":"string"})"), "TYPE_CHANGED #/");
  EXPECT_EQ(json_unreadable(number, R"({"type":"boolean","connect.type":"bytes"})"), "TYPE_CHANGED #/");
}

TEST(json_schema, permitted_values_may_become_optional_in_newer_drafts) {
  for (const std::string draft : {"2019-09", "2020-12"}) {
    const std::string head = R"({"$schema":"https://json-schema.org/draft/)" + draft + R"(/schema",)";
    const std::string writer = head + R"("type":"string","enum":["a","b"]})";
    EXPECT_EQ(json_unreadable(writer, head + R"("anyOf":[{"type":"string","enum":["a","b"]},{"type":"null"}]})"), "");
    EXPECT_NE(json_unreadable(writer, head + R"("anyOf":[{"type":"string","enum":["a"]},{"type":"null"}]})"), "");
  }
}

TEST(json_schema, additional_items_mean_nothing_beside_one_schema_for_all_items) {
  EXPECT_EQ(json_unreadable(R"({"items":{"type":"string"}})", R"({"items":{"type":"string"},"additionalItems":false})"),
            "");
  EXPECT_NE(json_unreadable(R"({"items":[{}]})", R"({"items":[{}],"additionalItems":false})"), "");
}

TEST(json_schema, the_lenient_policy_allows_optional_properties_and_nothing_else) {
  const auto is_taken = [](std::string_view old_text, std::string_view new_text) {
    const earlier_version history[] = {{1, json_parsed(old_text)}};
    return check(*json_parsed(new_text), history, compatibility::full, compatibility_policy::lenient).is_compatible;
  };
  const std::string_view one = R"({"oneOf":[{"type":"null"},{"properties":{"a":{"type":"string"}}}]})";
  EXPECT_TRUE(is_taken(one, R"({"oneOf":[{"type":"null"},{"properties":{"b":{"type":"string"}}}]})"));
  EXPECT_FALSE(is_taken(one, R"({"oneOf":[{"type":"null"},{"properties":{"a":{"type":"number"}}}]})"));
  EXPECT_FALSE(is_taken(one, R"({"oneOf":[{"type":"null"},{"properties":{"b":{"type":"string"}},"required":["b"]}]})"));
  EXPECT_TRUE(is_taken(R"({"additionalProperties":false})", R"({"properties":{"a":{}},"additionalProperties":false})"));
}

}  // namespace
}  // namespace jackdaw::schema
