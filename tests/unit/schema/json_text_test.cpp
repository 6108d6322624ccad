#include "json_text.hpp"

#include <gtest/gtest.h>

namespace jackdaw::schema {
namespace {

// What is written of what was read.
std::string again(std::string_view text) {
  const auto value = read_json(text, 32);
  if (!value) return value.error().detail;
  std::string written;
  write_json(written, *value);
  return written;
}

TEST(json_text, numbers_keep_their_kind) {
  EXPECT_EQ(again("1"), "1");
  EXPECT_EQ(again("1.0"), "1.0");
  EXPECT_EQ(again("-0.0"), "-0.0");
  EXPECT_EQ(again("100.0"), "100.0");
  EXPECT_EQ(again("1e3"), "1000.0");
  EXPECT_EQ(again("9999999.5"), "9999999.5");
  EXPECT_EQ(again("10000000.0"), "1.0E7");
  EXPECT_EQ(again("1.25e+20"), "1.25E20");
  EXPECT_EQ(again("0.001"), "0.001");
  EXPECT_EQ(again("0.00099"), "9.9E-4");
  EXPECT_EQ(again("18446744073709551615"), "18446744073709551615");
  EXPECT_EQ(again("-9223372036854775808"), "-9223372036854775808");
}

TEST(json_text, no_digit_changes) {
  for (const std::string text : {"0.1", "0.3", "1.1", "3.141592653589793", "0.12345678901234568",
                                 "2.2250738585072014E-308", "1.7976931348623157E308", "123456.78901234567"})
    EXPECT_EQ(again(text), text);
}

TEST(json_text, only_what_must_be_is_escaped) {
  EXPECT_EQ(again(R"(["\u00e9\/\u0001\u001f\n\"\\", {"a" : null, "b":[true,false]} ])"),
            "[\"\u00e9/\\u0001\\u001F\\n\\\"\\\\\",{\"a\":null,\"b\":[true,false]}]");
}

TEST(json_text, comments_are_skipped_and_nothing_else) {
  EXPECT_EQ(again("/* ours */ [1, // one\n 2]"), "[1,2]");
  EXPECT_EQ(again("[1] x"), "trailing text after the JSON at byte 4");
  EXPECT_EQ(again("// only"), "invalid JSON: incomplete JSON at byte 7");
  EXPECT_FALSE(read_json("", 32).has_value());
  EXPECT_FALSE(read_json("[1,]", 32).has_value());
  EXPECT_EQ(read_json("[[[1]]]", 2).error().code, errc::too_large);
}

}  // namespace
}  // namespace jackdaw::schema
