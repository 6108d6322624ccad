#include "jackdaw/base/say_once.hpp"

#include <gtest/gtest.h>

namespace jackdaw {
namespace {

TEST(say_once, a_line_is_said_when_it_differs_from_the_last_one) {
  say_once lines;
  EXPECT_TRUE(lines.should_say("a"));
  EXPECT_FALSE(lines.should_say("a"));
  EXPECT_TRUE(lines.should_say("b"));
  EXPECT_TRUE(lines.should_say("a"));
  lines.clear();
  EXPECT_TRUE(lines.is_empty());
  EXPECT_TRUE(lines.should_say("a"));
}

TEST(say_once, each_key_is_said_again_after_its_own_time) {
  const auto second = [](int n) { return time_point(std::chrono::seconds(n)); };
  say_once lines({.keys_max = 2, .again_after = std::chrono::seconds(10)});
  EXPECT_TRUE(lines.should_say("a", second(0)));
  EXPECT_TRUE(lines.should_say("b", second(5)));
  EXPECT_FALSE(lines.should_say("a", second(9)));
  EXPECT_TRUE(lines.should_say("a", second(10)));
  EXPECT_FALSE(lines.should_say("b", second(10)));
  EXPECT_FALSE(lines.should_say("a", second(19)));
}

TEST(say_once, invented_keys_need_not_push_out_known_ones) {
  say_once lines({.keys_max = 2, .forgets_when_full = false});
  EXPECT_TRUE(lines.should_say("a"));
  EXPECT_TRUE(lines.should_say("b"));
  EXPECT_FALSE(lines.should_say("c"));
  EXPECT_FALSE(lines.should_say("a"));
}

}  // namespace
}  // namespace jackdaw
