// Avro schemas and values made to take long, or to be too deep for a stack.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "jackdaw/schema/schema.hpp"

namespace jackdaw::schema {
namespace {

using ::testing::HasSubstr;

// Records R0, R1, …: each has fields a and b of the next one, the last has none.
std::string doubling_records(int count, std::string_view last_fields = "") {
  std::string text = R"(["null")";
  for (int i = 0; i < count; ++i) {
    text += fmt::format(
        R"(,{{"type":"record","name":"R{0}","fields":[{{"name":"a","type":"R{1}"}},{{"name":"b","type":"R{1}"}}]}})", i,
        i + 1);
  }
  return text + fmt::format(R"(,{{"type":"record","name":"R{}","fields":[{}]}}])", count, last_fields);
}

TEST(avro_limits, texts_are_no_deeper_than_they_may_be) {
  const auto nested = [](int depth) {
    std::string text;
    for (int i = 0; i < depth; ++i) text += R"({"type":"array","items":)";
    return text + "\"int\"" + std::string(static_cast<std::size_t>(depth), '}');
  };
  EXPECT_TRUE(parse(schema_type::avro, nested(nesting_max)).has_value());
  EXPECT_EQ(parse(schema_type::avro, nested(nesting_max + 1)).error().code, errc::too_large);
  EXPECT_EQ(parse(schema_type::avro, std::string(text_bytes_max + 1, ' ')).error().code, errc::too_large);
}

// Written out, each type is within the one that uses it first.
TEST(avro_limits, names_do_not_nest_types_deeper_either) {
  EXPECT_TRUE(parse(schema_type::avro, doubling_records(50)).has_value());
  const auto deep = parse(schema_type::avro, doubling_records(200));
  ASSERT_FALSE(deep.has_value());
  EXPECT_EQ(deep.error().code, errc::too_large);
}

TEST(avro_limits, thousands_of_types_and_fields_are_compared_at_once) {
  std::string fields;
  std::string branches = R"("null")";
  for (int i = 0; i < 20'000; ++i) {
    fields += fmt::format(R"({}{{"name":"f{}","type":"int"}})", i == 0 ? "" : ",", i);
    branches += fmt::format(R"(,{{"type":"record","name":"B{}","fields":[{{"name":"x","type":"int"}}]}})", i);
  }
  const auto record =
      parse(schema_type::avro, fmt::format(R"({{"type":"record","name":"A","fields":[{}]}})", fields)).value();
  EXPECT_TRUE(record->why_unreadable(*record, 10).empty());
  const auto empty = parse(schema_type::avro, R"({"type":"record","name":"A","fields":[]})").value();
  EXPECT_EQ(record->why_unreadable(*empty, 10).size(), 10U);
  const auto many = parse(schema_type::avro, "[" + branches + "]").value();
  EXPECT_TRUE(many->why_unreadable(*many, 10).empty());
}

TEST(avro_limits, types_that_double_are_compared_once) {
  const auto reader = parse(schema_type::avro, doubling_records(60, R"({"name":"x","type":"int"})")).value();
  const auto writer = parse(schema_type::avro, doubling_records(60)).value();
  EXPECT_TRUE(reader->why_unreadable(*reader, 10).empty());
  EXPECT_EQ(reader->why_unreadable(*writer, 100).size(), 61U);  // one for each branch of the union
}

// Names are compared without namespace, so each record of one union might read each of the other.
TEST(avro_limits, a_comparison_that_would_take_long_is_given_up) {
  const auto records = [](std::string_view field_name) {
    std::string branches = R"("null")";
    for (int i = 0; i < 2000; ++i) {
      branches += fmt::format(R"(,{{"type":"record","name":"n{}.R","fields":[{{"name":"{}{}","type":"int"}}]}})", i,
                              field_name, i);
    }
    return parse(schema_type::avro, "[" + branches + "]").value();
  };
  const auto one = records("f");
  EXPECT_TRUE(one->why_unreadable(*one, 10).empty());
  EXPECT_FALSE(one->why_unreadable(*records("g"), 10).empty());
}

std::string avro_list(int count, std::string_view element) {
  std::string text;
  for (int i = 0; i < count; ++i) text.append(i == 0 ? "" : ",").append(fmt::format(fmt::runtime(element), i));
  return text;
}

TEST(avro_limits, many_aliases_take_no_longer_than_their_number) {
  const auto record = [](std::string_view name, int aliases) {
    return fmt::format(R"({{"type":"record","name":"{}","aliases":[{}],"fields":[]}})", name,
                       avro_list(aliases, R"("a{}")"));
  };
  EXPECT_TRUE(parse(schema_type::avro, record("A", 400'000)).has_value());
  // Each of the writer's types is looked for among the same names.
  const auto reader =
      parse(schema_type::avro, R"({"type":"record","name":"T","fields":[{"name":"x","type":)" + record("A", 100'000) +
                                   "}," + avro_list(50'000, R"({{"name":"f{}","type":"A"}})") + "]}")
          .value();
  const std::string other = R"({{"name":"f{0}","type":{{"type":"record","name":"W{0}","fields":[]}}}})";
  const auto writer = parse(schema_type::avro, R"({"type":"record","name":"T","fields":[{"name":"x","type":"int"},)" +
                                                   avro_list(50'000, other) + "]}")
                          .value();
  EXPECT_FALSE(reader->why_unreadable(*writer, 1).empty());
}

// A few megabytes of text would become gigabytes of names, or take minutes to say what is wrong with each part of one.
TEST(avro_limits, long_namespaces_are_not_repeated_without_end) {
  const std::string within = R"({"type":"record","name":"A","namespace":")" + std::string(1'000'000, 'n') + '"';
  const std::string types = avro_list(10'000, R"({{"name":"f{0}","type":{{"type":"fixed","name":"F{0}","size":1}}}})");
  const std::string references = avro_list(100'000, R"({{"name":"f{}","type":["null","A"]}})");
  const std::string aliases = avro_list(10'000, R"("a{}")");
  for (const std::string& rest : {R"(,"fields":[)" + types + "]}", R"(,"fields":[)" + references + "]}",
                                  R"(,"fields":[],"aliases":[)" + aliases + "]}"})
    EXPECT_EQ(parse(schema_type::avro, within + rest).error().code, errc::too_large) << rest.substr(0, 100);
  std::string dashes;
  for (int i = 0; i < 500'000; ++i) dashes += "-.";
  EXPECT_EQ(parse(schema_type::avro, R"({"type":"fixed","name":")" + dashes + R"(F","size":1})").error().code,
            errc::invalid_argument);
}

TEST(avro_limits, reasons_that_name_long_types_are_few) {
  const std::string within =
      R"({{"name":"f{0}","type":{{"type":"record","name":"n{0}.H","fields":[{{"name":"x","type":)";
  const auto reader = parse(schema_type::avro,
                            R"({"type":"record","name":"T","fields":[)" +
                                avro_list(1000, within + R"({{"type":"record","name":"R","fields":[]}}}}]}}}})") + "]}")
                          .value();
  const auto writer =
      parse(schema_type::avro, R"({"type":"record","name":"T","fields":[{"name":"h","type":{"type":"record","name":"H",
              "fields":[{"name":"x","type":{"type":"record","name":")" +
                                   std::string(1'000'000, 'w') + R"(","fields":[]}}]}},)" +
                                   avro_list(1000, R"({{"name":"f{}","type":"H"}})") + "]}")
          .value();
  const auto found = reader->why_unreadable(*writer, 1000);
  ASSERT_FALSE(found.empty());
  EXPECT_EQ(found.front().kind, "NAME_MISMATCH");
  EXPECT_LT(found.size(), 10U);
}

TEST(avro_limits, a_few_bytes_do_not_make_billions_of_values) {
  const auto nulls = parse(schema_type::avro, R"({"type":"array","items":"null"})").value();
  const std::byte billions[] = {std::byte{0x80}, std::byte{0x80}, std::byte{0x80},
                                std::byte{0x80}, std::byte{0x10}, std::byte{0}};
  EXPECT_THAT(nulls->check_value(billions).error().detail, HasSubstr("too many zero-length values"));
  const auto doubling = parse(schema_type::avro, doubling_records(60)).value();
  const std::byte first_record[] = {std::byte{2}};
  EXPECT_THAT(doubling->to_json(first_record).error().detail, HasSubstr("too many zero-length values"));
}

TEST(avro_limits, values_are_no_deeper_than_they_may_be) {
  const auto list =
      parse(schema_type::avro, R"({"type":"record","name":"L","fields":[{"name":"next","type":["null","L"]}]})")
          .value();
  std::vector<std::byte> value(400, std::byte{2});
  value.push_back(std::byte{0});
  const auto json = list->to_json(value).value();
  EXPECT_EQ(list->from_json(json).value(), value);
  value.insert(value.begin(), 100'000, std::byte{2});
  EXPECT_THAT(list->check_value(value).error().detail, HasSubstr("nested deeper"));
}

TEST(avro_limits, defaults_in_unions_of_records_are_checked_in_time) {
  // Each of two records may have a value of either within: a wrong one, 40 deep, has two to the power of 40 ways.
  std::string value = "\"no number\"";
  for (int i = 0; i < 40; ++i) value = R"({"a":)" + value + "}";
  const std::string text = R"({"type":"record","name":"A","fields":[{"name":"d","type":[
      {"type":"record","name":"X","fields":[{"name":"a","type":["int","X","Y"]}]},
      {"type":"record","name":"Y","fields":[{"name":"a","type":["int","X","Y"]}]}],"default":)" +
                           value + "}]}";
  EXPECT_EQ(parse(schema_type::avro, text).error().code, errc::too_large);
}

}  // namespace
}  // namespace jackdaw::schema
