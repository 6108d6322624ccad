#include "jackdaw/base/text.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace jackdaw {
namespace {

TEST(ascii_text, trim_removes_whitespace_at_both_ends_only) {
  EXPECT_EQ(trim(" \t\r\na b\n\r\t "), "a b");
  EXPECT_EQ(trim("a"), "a");
  EXPECT_EQ(trim(" \n"), "");
  EXPECT_EQ(trim({}), "");
}

TEST(ascii_text, trim_removes_only_the_specified_characters) {
  EXPECT_EQ(trim("\fa\v"), "\fa\v");
  EXPECT_EQ(trim("\t \na\r \t", http_whitespace), "\na\r");
  EXPECT_EQ(trim(" a ", ""), " a ");
  EXPECT_EQ(trim(std::string_view("\0a\0", 3)).size(), 3U);
}

TEST(ascii_text, split_keeps_empty_parts_and_whitespace) {
  EXPECT_THAT(split("/a// b/", '/'), ::testing::ElementsAre("", "a", "", " b", ""));
  EXPECT_THAT(split("a", '/'), ::testing::ElementsAre("a"));
  EXPECT_THAT(split("", '/'), ::testing::ElementsAre(""));
}

TEST(ascii_text, list_items_are_trimmed_and_not_empty) {
  EXPECT_THAT(list_items(",a , ,\nb c,"), ::testing::ElementsAre("a", "b c"));
  EXPECT_THAT(list_items("a ,, ", ""), ::testing::ElementsAre("a ", " "));
  EXPECT_TRUE(list_items("").empty());
}

TEST(ascii_text, to_lower_changes_only_ascii_letters) {
  EXPECT_EQ(to_lower("@AZ[`az{09"), "@az[`az{09");
  EXPECT_EQ(to_lower("\u00c9MILE"), "\u00c9mile");
  EXPECT_EQ(to_lower('Q'), 'q');
}

TEST(ascii_text, comparison_ignores_the_case_of_ascii_letters_only) {
  EXPECT_TRUE(equal_ignoring_case("Content-type", "content-TYPE"));
  EXPECT_FALSE(equal_ignoring_case("gzip", "gzip2"));
  EXPECT_FALSE(equal_ignoring_case("[", "{"));
  EXPECT_FALSE(equal_ignoring_case("\u00c9", "\u00e9"));
}

}  // namespace
}  // namespace jackdaw
