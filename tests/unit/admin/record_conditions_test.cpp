#include <gtest/gtest.h>

#include <functional>
#include <random>

#include "records/scan_cursor.hpp"
#include "records/value_condition.hpp"

namespace jackdaw::admin {
namespace {

// Whether the JSON value meets the positive form of the comparison.
bool json_meets(std::string_view json, const std::string& test, bool ignores_case = false, json_path path = {}) {
  auto condition = need(parse_record_condition("value " + test));
  condition.ignores_case = ignores_case;
  const value_condition prepared(condition, 7'200'000);
  return any_json_value(json, path, [&](value_token token) { return prepared.accepts(token); });
}

TEST(record_conditions, compare_numbers_exactly) {
  const std::vector<std::vector<std::string>> ascending{{"-1e999999999999"},
                                                        {"-10", "-1.0e1"},
                                                        {"-0.5"},
                                                        {"0", "-0.00", "0e9"},
                                                        {"0.05", "5E-2"},
                                                        {"9.99"},
                                                        {"100", "100.00", "1e+2"},
                                                        {"100.000000000000000000001"},
                                                        {"9007199254740992"},
                                                        {"9007199254740993"},
                                                        {"1e999999999999"}};
  for (std::size_t i = 0; i < ascending.size(); ++i) {
    for (std::size_t j = 0; j < ascending.size(); ++j) {
      for (const auto& a : ascending[i]) {
        for (const auto& b : ascending[j]) {
          EXPECT_EQ(json_meets(a, "= " + b), i == j) << a << ' ' << b;
          EXPECT_EQ(json_meets('"' + a + '"', "< " + b), i < j) << a << ' ' << b;
        }
      }
    }
  }
  EXPECT_FALSE(json_meets(R"("007")", "= 7"));
  EXPECT_TRUE(json_meets(R"("007")", "< 10"));
  EXPECT_FALSE(json_meets("1e99999999999999999999", "= 1e99999999999999999998"));
}

TEST(record_conditions, compare_times_as_instants) {
  EXPECT_TRUE(json_meets(R"("2024-05-01T12:00:00\u002B02:00")", "= 2024-05-01T10:00:00.000Z"));
  EXPECT_TRUE(json_meets(R"("2024-05-01T10:00:00.000001Z")", "> 2024-05-01T10:00:00Z"));
  EXPECT_TRUE(json_meets(R"("1970-01-01T01:00:01Z")", "> -1h"));
  EXPECT_FALSE(json_meets(R"("1970-01-01T01:00:00Z")", "> -1h"));
  EXPECT_TRUE(json_meets(R"("now")", "= now"));
}

TEST(record_conditions, do_not_order_different_types) {
  for (const auto* json : {R"("abc")", "null", "true", "{}", "[]"}) {
    for (const auto* test : {"> 5", "<= 5", "> 2024-05-01"}) EXPECT_FALSE(json_meets(json, test)) << json << test;
  }
  EXPECT_TRUE(json_meets(R"([1, "b"])", "> a"));
  EXPECT_TRUE(json_meets("null", "= null"));
  EXPECT_FALSE(json_meets("null", "exists"));
  EXPECT_TRUE(json_meets("[]", "exists"));
}

TEST(record_conditions, fold_case_and_resolve_escapes) {
  EXPECT_TRUE(json_meets(R"("Stra\u00dfe \u0416")", "= 'STRASSE \xd0\xb6'", true));
  EXPECT_FALSE(json_meets(R"("Abc")", "= abc"));
  EXPECT_FALSE(json_meets(R"("Abcdefghijklmnopqrstuvwxyz")", "= a", true));
  EXPECT_TRUE(json_meets(R"("\ud83d\ude00\n")", "starts_with \xf0\x9f\x98\x80\n"));
  for (std::size_t size = 32'760; size < 32'772; ++size)
    EXPECT_TRUE(json_meets('"' + std::string(size, 'x') + "CAF\xc3\x89S\"", "contains caf\xc3\xa9s", true)) << size;
}

TEST(record_conditions, follow_avro_unions_and_protobuf_names) {
  const auto* avro = R"({"a": {"string": "x"}, "b": {"c": 1, "d": 2}})";
  EXPECT_TRUE(json_meets(avro, "= x", false, {"a", true}));
  EXPECT_FALSE(json_meets(avro, "contains ring", false, {"a", true}));
  EXPECT_EQ(json_field_text(avro, {"a", true}, 100), "x");
  EXPECT_EQ(json_field_text(avro, {"b", true}, 100), R"({"c": 1, "d": 2})");
  EXPECT_EQ(json_field_text(R"({"a": {"b": 1}, "b": 2})", {"b", true}, 100), "2");
  for (const auto* json : {R"({"lineItem": {"orderId": 1}})", R"({"line_item": {"order_id": 1}})"}) {
    for (const auto* path : {"line_item.order_id", "lineItem.orderId"})
      EXPECT_TRUE(has_json_field(json, {path, false, true}, "1")) << json << path;
    EXPECT_FALSE(has_json_field(json, {"line_item.order", false, true}, {}));
  }
  EXPECT_FALSE(has_json_field(R"({"orderId": 1})", {"order_id"}, {}));
}

TEST(record_conditions, extract_the_text_of_fields) {
  const auto* json = R"({"a.b": "x\"y", "l": [{"k": 1.50}, {"k": "z"}], "n": null})";
  EXPECT_EQ(json_field_text(json, {"a.b"}, SIZE_MAX), "x\"y");
  EXPECT_EQ(json_field_text(json, {"l.k"}, SIZE_MAX), R"([1.50,"z"])");
  EXPECT_EQ(json_field_text(json, {"l.0.k"}, SIZE_MAX), "1.50");
  EXPECT_FALSE(json_field_text(json, {"n"}, SIZE_MAX));
  EXPECT_FALSE(json_field_text(json, {"x"}, SIZE_MAX));
}

TEST(record_conditions, parse_and_reject_text) {
  const auto condition = need(parse_record_condition(R"("header.a b">=" x ")"));
  EXPECT_EQ(to_string(condition.field), "header.a b");
  EXPECT_EQ(condition.op, comparison::greater_or_equal);
  EXPECT_EQ(condition.value, " x ");
  for (const auto* text : {"", "amount > 1", "value. = 1", "value", "value =", "value like x", "key exists x",
                           "header = x", "offset.a = 1", "offset > x", "offset contains 1", "timestamp > soon"})
    EXPECT_FALSE(parse_record_condition(text)) << text;
}

TEST(record_conditions, reject_more_than_a_value) {
  for (const auto* test : {"= 1 or value.a = 2", "!= a AND value != b", "!=a&&value!=b", R"(= "a" or value = "b")",
                           "='a'or'b'", "=< 5", "=> 5", "=== 1", "!== 1", "= 'a", "= 'a', 'b'", "= \u201ca\u201d",
                           R"(!= \"a\")", "!= \u00aba\u00bb", "!=\u00a0a"})
    EXPECT_FALSE(parse_record_condition(std::string("value ") + test)) << test;
  for (const auto* test : {"= John Smith", "=1,value.b=2", R"(= "a "b"")", R"(!= "A", "B")", "!= A,B", "!= A'",
                           "!= (A)", R"(contains "n":5)"})
    EXPECT_FALSE(parse_record_condition(std::string("value ") + test)) << test;
  for (const auto& [test, value] : {std::pair{"= O'Brien", "O'Brien"},
                                    {"=YQ==", "YQ=="},
                                    {"= OR", "OR"},
                                    {"= ''", ""},
                                    {R"(= 'it''s "a", b')", R"(it's "a", b)"}})
    EXPECT_EQ(need(parse_record_condition(std::string("value ") + test)).value, value);
}

TEST(record_conditions, typed_conditions_select_what_they_say_or_are_rejected) {
  using test = std::function<bool(const std::string&, const std::string&)>;
  const std::vector<std::pair<std::string, test>> operators{
      {"=", std::equal_to{}}, {"==", std::equal_to{}},   {"!=", std::not_equal_to{}}, {"<>", std::not_equal_to{}},
      {"<", std::less{}},     {"<=", std::less_equal{}}, {">", std::greater{}},       {">=", std::greater_equal{}}};
  const std::vector<std::string> values{"FAILED", "PAID", "a or b", "it's", "x = y", "<z>"};
  const std::vector<std::string> spaces{"", " ", "  ", "\t"};
  const std::vector<std::string> connectives{" or ", " AND ", "&&", " || "};
  std::mt19937 random(129);  // NOLINT(cert-msc32-c,cert-msc51-cpp)
  const auto pick = [&random](const auto& from) { return from[random() % from.size()]; };
  for (int round = 0; round < 2000; ++round) {
    const auto [spelling, holds] = pick(operators);
    const auto value = pick(values);
    std::vector<std::string> quotes{"\""};
    if (value != "it's") quotes.emplace_back("'");
    if (value.find_first_of(" <") == std::string::npos) quotes.emplace_back();
    const auto quote = pick(quotes);
    std::string text = "value.s";
    for (const auto& part : {pick(spaces), spelling, pick(spaces), quote, value, quote}) text += part;
    const auto condition = need(parse_record_condition(text));
    const value_condition prepared(condition, 0);
    for (const auto& stored : values) {
      const bool is_selected = prepared.accepts({token_kind::string, stored}) != prepared.is_negated();
      EXPECT_EQ(is_selected, holds(stored, value)) << text << " on " << stored;
    }
    const auto both = std::string(text).append(pick(connectives)).append(text);
    EXPECT_FALSE(parse_record_condition(both)) << both;
  }
}

TEST(record_conditions, relative_times_stay_fixed_between_steps) {
  scan_request request{.topic = "t"};
  request.start.order = record_order::oldest_first;
  EXPECT_FALSE(cursor_of_request(request, 5).now_ms);
  request.filter.conditions = {need(parse_record_condition("timestamp > -1h"))};
  auto first = cursor_of_request(request, 5);
  first.topic_id = uuid{1, 1};
  request.cursor = encode_cursor(first);
  EXPECT_EQ(cursor_of_request(request, 9).now_ms, 5);
}

}  // namespace
}  // namespace jackdaw::admin
