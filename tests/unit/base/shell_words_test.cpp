// Names in commands that are offered for pasting: a shell reads each as one word, and runs no part of it.
#include "jackdaw/base/shell_words.hpp"

#include <gtest/gtest.h>

namespace jackdaw {
namespace {

TEST(shell_words, a_name_stays_one_word_whatever_is_in_it) {
  EXPECT_EQ(word_for_shell("User:a-1.b"), "User:a-1.b");
  EXPECT_EQ(word_for_shell(""), "''");
  EXPECT_EQ(word_for_shell("a';b"), R"('a'\'';b')");
  EXPECT_EQ(word_for_shell("a\nb"), "'a?b'");
}

}  // namespace
}  // namespace jackdaw
