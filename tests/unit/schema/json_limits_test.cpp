// JSON Schemas and values made to take long, or to be too deep for a stack. Without limits each takes minutes.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema {
namespace {

using ::testing::HasSubstr;

// "a0,a1,a2": `one` makes the element of a number.
template <class MakeOne>
std::string json_elements(int count, const MakeOne& one) {
  std::string text;
  for (int i = 0; i < count; ++i) text.append(i == 0 ? "" : ",").append(one(i));
  return text;
}

std::string checked_json(std::string_view schema, std::string_view value) {
  const auto parsed = parse_json(schema, {});
  if (!parsed) return parsed.error().detail;
  const auto checked = (*parsed)->check_value(as_bytes(value));
  return checked ? "fits" : checked.error().detail;
}

std::string first_difference(std::string_view writer, std::string_view reader) {
  const auto from = parse_json(writer, {}), to = parse_json(reader, {});
  if (!from || !to) return "refused";
  const auto found = (*to)->why_unreadable(**from, 1);
  return found.empty() ? "none" : found.front().kind;
}

// The second half of a chain was found to fit before the first is asked, so only what comes last looks at all of it.
TEST(json_limits, what_is_left_over_is_looked_for_no_deeper_than_a_stack_allows) {
  constexpr int links = 100'000, step = 200;
  const auto link = [](int i) { return fmt::format(R"("a{}":{{"allOf":[{{"$ref":"#/$defs/a{}"}}]}})", i, i + 1); };
  const auto known = [](int i) { return fmt::format(R"({{"$ref":"#/$defs/a{}"}})", links - i * step); };
  const std::string schema = fmt::format(
      R"({{"$schema":"https://json-schema.org/draft/2020-12/schema","allOf":[{},{{"$ref":"#/$defs/top"}}],"$defs":{{
          {},"a{}":{{}},"top":{{"allOf":[{{"$ref":"#/$defs/a0"}}],"properties":{{}},"unevaluatedProperties":true}}}}}})",
      json_elements(links / step + 1, known), json_elements(links, link), links);
  EXPECT_THAT(checked_json(schema, R"({"a":")" + std::string(100'000, 'x') + "\"}"), HasSubstr("too expensive"));
}

TEST(json_limits, long_names_and_values_count_for_each_schema_that_reads_them) {
  const std::string long_text(200'000, 'q');
  const std::string patterns = json_elements(40'000, [](int i) { return fmt::format(R"("q{}z":true)", i); });
  EXPECT_THAT(checked_json(R"({"patternProperties":{)" + patterns + "}}", R"({")" + long_text + R"(":1})"),
              HasSubstr("too expensive"));
  const std::string limits = json_elements(100'000, [](int i) { return fmt::format(R"({{"maxLength":{}}})", i); });
  EXPECT_THAT(checked_json(R"({"anyOf":[)" + limits + "]}", '"' + long_text + '"'), HasSubstr("too expensive"));
  const std::string minima = json_elements(100'000, [](int i) { return fmt::format(R"({{"maximum":{}}})", i); });
  EXPECT_THAT(checked_json(R"({"anyOf":[)" + minima + "]}", std::string(200'000, '9')), HasSubstr("too expensive"));
}

TEST(json_limits, members_that_no_schema_is_about_count_too) {
  const std::string members = json_elements(20'000, [](int i) { return fmt::format(R"("m{}":1)", i); });
  const std::string alternatives =
      json_elements(100'000, [](int i) { return fmt::format(R"({{"dependencies":{{"m19999":["n{}"]}}}})", i); });
  EXPECT_THAT(checked_json(R"({"anyOf":[)" + alternatives + "]}", "{" + members + "}"), HasSubstr("too expensive"));
}

TEST(json_limits, a_type_that_is_named_often_is_one) {
  const std::string types = json_elements(400'000, [](int) { return R"("null")"; });
  const std::string ones = json_elements(100'000, [](int) { return "1"; });
  EXPECT_EQ(checked_json(R"({"items":{"type":[)" + types + R"(,"integer"]}})", "[" + ones + "]"), "fits");
}

TEST(json_limits, a_long_pointer_is_followed_in_one_go) {
  std::string slashes;
  for (int i = 0; i < 2'000'000; ++i) slashes += "~1";
  EXPECT_THAT(checked_json(R"({"$ref":"#/)" + slashes + "\"}", "1"), HasSubstr("not found"));
  EXPECT_EQ(checked_json(R"({"$ref":"#/definitions/a~1~01","definitions":{"a/~1":{"type":"null"}}})", "null"), "fits");
}

TEST(json_limits, schemas_that_many_refer_to_are_not_gone_through_each_time) {
  const std::string referring =
      json_elements(20'000, [](int i) { return fmt::format(R"("p{}":{{"$ref":"#/definitions/a"}})", i); });
  const std::string strings =
      json_elements(20'000, [](int i) { return fmt::format(R"("p{}":{{"type":"string"}})", i); });
  const std::string lengths = json_elements(40'000, [](int i) { return fmt::format(R"({{"maxLength":{}}})", i); });
  const std::string writer = R"({"properties":{)" + strings + "}}";
  EXPECT_EQ(first_difference(writer, R"({"definitions":{"a":{"anyOf":[{"type":"string"},)" + lengths +
                                         R"(]}},"properties":{)" + referring + "}}"),
            "TYPE_CHANGED");
}

TEST(json_limits, names_are_held_against_patterns_no_longer_than_a_while) {
  const std::string names = json_elements(50'000, [](int i) { return fmt::format(R"("z{}":{{}})", i); });
  const std::string patterns = json_elements(50'000, [](int i) { return fmt::format(R"("^a{}":{{}})", i); });
  EXPECT_EQ(first_difference(R"({"properties":{)" + names + "}}",
                             R"({"patternProperties":{)" + patterns + R"(,"^z":{}},"additionalProperties":false})"),
            "TYPE_CHANGED");
}

TEST(json_limits, differences_with_long_names_are_few) {
  const auto schema = [](std::string_view type) {
    const auto one = [&](int i) { return fmt::format(R"("x{}":{{"type":"{}"}})", i, type); };
    return parse_json(fmt::format(R"({{"properties":{{"{}":{{"properties":{{{}}}}}}}}})", std::string(1'000'000, 'p'),
                                  json_elements(1000, one)),
                      {})
        .value();
  };
  const auto found = schema("string")->why_unreadable(*schema("null"), 1000);
  ASSERT_FALSE(found.empty());
  EXPECT_EQ(found.front().kind, "TYPE_CHANGED");
  EXPECT_LT(found.size(), 10U);
}

}  // namespace
}  // namespace jackdaw::schema
