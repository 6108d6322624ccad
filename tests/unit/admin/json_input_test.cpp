// JSON files that users pass to commands.
#include "jackdaw/admin/json_input.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

TEST(json_input, ignores_text_after_the_first_value) {
  const auto parsed = parse_first_json_value("{\"a\":1}\n\nSave this\n{\"a\":2}");
  ASSERT_TRUE(parsed);
  EXPECT_EQ(parsed->at("a").as_int64(), 1);
  EXPECT_TRUE(parse_first_json_value("{}\n\nSave this", second_json_object::reject));
}

TEST(json_input, errors_give_the_line_and_column) {
  const std::pair<const char*, const char*> cases[] = {
      {"", "line 1, column 1: unexpected end of file"},
      {"{\n\"a\":[", "line 2, column 6: unexpected end of file"},
      {"{\n\"\u00e9\":[1,]}", "line 2, column 8: syntax error near ']}'"},
      {"{}\nProposed\n{}", "line 3, column 1: unexpected second object"}};
  for (const auto& [text, expected] : cases) {
    const auto parsed = parse_first_json_value(text, second_json_object::reject);
    ASSERT_FALSE(parsed) << text;
    EXPECT_NE(parsed.error().detail.find(expected), std::string::npos) << parsed.error().detail;
  }
}

}  // namespace
}  // namespace jackdaw::admin
