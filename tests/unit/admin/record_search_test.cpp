#include <gtest/gtest.h>

#include "fake_topic.hpp"
#include "jackdaw/admin/records.hpp"

namespace jackdaw::admin {
namespace {

struct searched_values : fake_topic {
  net::client client{{}, std::make_unique<fake_topic_transport>(*this)};
  scan_request request{.topic = "t",
                       .start = {record_order::oldest_first},
                       .formats = {.text_bytes_max = 4096, .style = schema::json_style::readable},
                       .limit = 100};
  scan_page page;

  explicit searched_values(const std::vector<std::string>& values) {
    logs.resize(1);
    for (const auto& value : values) logs[0].append(value);
  }
  // The offsets as digits, and a question mark for each condition that compared nothing.
  std::string search() {
    record_memory memory([](std::size_t) {}, 48U << 20);
    omissions omitted;
    std::string out;
    std::vector<tested_condition> tested;
    request.cursor.clear();
    do {
      page = scan_records(client, request, memory, omitted);
      request.cursor = page.next_cursor.value_or("");
      for (const auto& record : page.records) out += std::to_string(record.at.value());
      merge_tested_conditions(tested, page.tested_conditions);
    } while (page.has_more);
    for (const auto& one : tested) out += one.is_compared ? "" : "?";
    return out;
  }
  std::string where(const std::string& condition) {
    request.filter.conditions = {need(parse_record_condition(condition))};
    return search();
  }
};

std::string connect_order(const std::string& payload) {
  return R"({"schema":{"type":"struct","fields":[
    {"field":"amount","type":"bytes","name":"org.apache.kafka.connect.data.Decimal","parameters":{"scale":"2"}},
    {"field":"rates","type":"array","items":{"type":"struct","name":"io.debezium.data.VariableScaleDecimal"}},
    {"field":"day","type":"int32","name":"io.debezium.time.Date"}]},"payload":)" +
         payload + '}';
}

TEST(record_search, rejects_an_ambiguous_operand) {
  for (const std::string operand : {"1,000", "1,000.00", "1000,00", "$1000", "-1 000", "5\u20ac", "5 EUR", "01/02/2024",
                                    "01.02.2024", "1.2.2024", "15.3.2024", "1-2-2024", "1000."}) {
    EXPECT_FALSE(parse_record_condition("value.amount > " + operand)) << operand;
    EXPECT_TRUE(parse_record_condition("value.amount = '" + operand + "'")) << operand;
  }
  for (const std::string operand : {"1000.00", "ORD-100", "2024-05", "2024/05/01", "09:30", "-1h", "EUR", "1.2.3",
                                    "10.10.10.1", "2024.05.01", "2024_05_01", "20240501 1200", "2024-05-01T10:20:30Z"})
    EXPECT_TRUE(parse_record_condition("value.amount > '" + operand + "'")) << operand;
}

TEST(record_search, words_versions_and_hex_ids_have_an_order_with_numeric_strings) {
  searched_values topic({R"({"v":"1.2.0"})", R"({"v":"2.0"})", R"({"v":"9f00"})", R"({"v":"9100"})"});
  EXPECT_EQ(topic.where("value.v > 1.2.3"), "123");
  EXPECT_EQ(topic.where("value.v > 8f00"), "23");
  EXPECT_EQ(topic.where("value.v < m"), "0123");
}

TEST(record_search, reports_a_condition_that_compared_nothing) {
  searched_values topic({R"({"amount":"22.10","paid":true})", R"({"amount":1500,"name":"UBQ="})", "{}"});
  topic.request.limit = 1;
  EXPECT_EQ(topic.where("value.amount > 1000"), "1");
  EXPECT_EQ(topic.where("value.amount > 2000"), "");
  EXPECT_EQ(topic.where("value.paid = false"), "");
  EXPECT_EQ(topic.where("offset > 5"), "");
  EXPECT_EQ(topic.where("value.amount > 1k"), "?");
  EXPECT_EQ(topic.where("value.amount > 1.000.000"), "?");
  EXPECT_EQ(topic.where("value.name > 100"), "?");
  EXPECT_EQ(topic.where("header.id = 1"), "?");
  EXPECT_EQ(topic.where("value.amuont != 1"), "012?");
  EXPECT_EQ(topic.page.tested_conditions.at(0).condition, "value.amuont != 1");
  topic.request.filter.conditions.push_back(need(parse_record_condition("offset > 5")));
  EXPECT_EQ(topic.search(), "");
}

TEST(record_search, reads_the_logical_types_of_a_connect_envelope) {
  const auto large = connect_order(R"({"amount":"UBQ=","rates":[{"scale":1,"value":"Dw=="}],"day":19844})");
  searched_values topic({connect_order(R"({"amount":"BAE=","day":1})"), large, connect_order(R"({"amount":100.50})"),
                         connect_order("null"), connect_order(R"({"amount":"?","rates":7,"day":[]})")});
  EXPECT_EQ(topic.where("value.payload.amount > 100"), "12");
  EXPECT_EQ(topic.where("value.payload.rates = 1.5"), "1");
  EXPECT_EQ(topic.where("value.payload.day > 19000"), "1");
  EXPECT_EQ(topic.where("value.payload.amount = UBQ="), "1");
  EXPECT_EQ(topic.where("value.payload.day starts_with 198"), "1");
  EXPECT_EQ(topic.where("value.payload.amount > 1k"), "4");  // the only text that is not a number
  topic.request.columns = {need(parse_record_field("value.payload.amount"))};
  ASSERT_EQ(topic.where("value.payload.day = 2024-05-01"), "1");
  EXPECT_EQ(topic.page.records.at(0).columns.at(0), "205.00");
  EXPECT_EQ(topic.page.records.at(0).value->text, large);
}

TEST(record_search, finds_text_however_it_is_escaped) {
  searched_values topic(
      {R"({"t":"\/api\/orders"})", R"({"t":"Cy \u0026 Sons"})", R"({"t":"M\u00FCller"})", R"({"t":"\u002B4420"})"});
  std::string found;
  for (const auto* text : {"/api/orders", "Cy & Sons", "\"t\": \"M\u00fcller\"", "+4420", "\\/api"}) {
    topic.request.filter.text = text;
    found += topic.search() + ' ';
  }
  EXPECT_EQ(found, "0 1 2 3 0 ");
}

}  // namespace
}  // namespace jackdaw::admin
