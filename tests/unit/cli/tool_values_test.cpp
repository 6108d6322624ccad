#include <gmock/gmock.h>

#include "tools/config_arguments.hpp"
#include "tools/java_forms.hpp"
#include "tools/topic_arguments.hpp"

namespace jackdaw::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::Pair;

TEST(tool_values, a_pattern_matches_whole_names) {
  const std::vector<std::string> names{"orders", "orders-dlq", "pay"};
  EXPECT_THAT(names_matching_list("orders", names), ElementsAre("orders"));
  EXPECT_THAT(names_matching_list("'orders, pay'", names), ElementsAre("orders", "pay"));
  EXPECT_THAT(names_matching_list("", names), ElementsAre());
  EXPECT_THROW(names_matching_list("*", names), failure);
}

TEST(tool_values, an_assignment_has_equally_many_distinct_replicas) {
  EXPECT_THAT(parse_replica_assignment("1:2, 2 : 3"),
              ElementsAre(broker_ids{broker_id{1}, broker_id{2}}, broker_ids{broker_id{2}, broker_id{3}}));
  for (const char* text : {"", "1:1", "1:2,3", "1,,2", "x", "-1"})
    EXPECT_THROW(parse_replica_assignment(text), failure) << text;
}

TEST(tool_values, brackets_keep_a_value_together) {
  EXPECT_THAT(parse_added_configs("a=[x,y=z], b = 2,c=,"),
              ElementsAre(Pair("a", "x,y=z"), Pair("b", "2"), Pair("c", "")));
  for (const char* text : {"", "a", "a=x,y", "a=b=c"}) EXPECT_THROW(parse_added_configs(text), misuse) << text;
}

TEST(tool_values, a_scram_password_is_the_rest_of_the_text) {
  const auto parsed = parse_scram_password("iterations=8192,password=a,b=c");
  EXPECT_EQ(parsed.iterations, 8192);
  EXPECT_EQ(parsed.password, "a,b=c");
  for (const char* text : {"secret", "password=", "iterations=2000000000,password=a", "iterations=,password=a"})
    EXPECT_THROW(parse_scram_password(text), misuse) << text;
}

TEST(tool_values, doubles_are_written_as_by_java) {
  EXPECT_EQ(java_text_of(0), "0.0");
  EXPECT_EQ(java_text_of(0.5), "0.5");
  EXPECT_EQ(java_text_of(9'999'999), "9999999.0");
  EXPECT_EQ(java_text_of(1e7), "1.0E7");
  EXPECT_EQ(java_text_of(10'485'760), "1.048576E7");
  EXPECT_EQ(java_text_of(0.0001), "1.0E-4");
}

}  // namespace
}  // namespace jackdaw::cli
