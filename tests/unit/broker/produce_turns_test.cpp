#include "clients/produce_turns.hpp"

#include <gtest/gtest.h>

#include <array>
#include <string>

namespace jackdaw::broker {
namespace {

TEST(produce_turns, whoever_is_done_early_waits_for_all_before_him) {
  produce_turns turns;
  const std::array<char, 3> requests{};
  std::string order;
  const auto* first = &requests[0];
  ASSERT_TRUE(turns.try_dispatch(first, false));
  const auto* second = &requests[1];
  ASSERT_TRUE(turns.try_dispatch(second, false));
  const auto* third = &requests[2];
  ASSERT_TRUE(turns.try_dispatch(third, false));
  EXPECT_TRUE(turns.is_first(first));
  EXPECT_FALSE(turns.is_first(third));
  turns.wait(third, [&order] { order += 'c'; });
  turns.wait(second, [&order] { order += 'b'; });
  auto next = turns.end(first);
  ASSERT_TRUE(next);
  next();
  EXPECT_EQ(order, "b");
  next = turns.end(second);
  ASSERT_TRUE(next);
  next();
  EXPECT_EQ(order, "bc");
  EXPECT_FALSE(turns.end(third));
  EXPECT_FALSE(turns.end(third)) << "once is enough";
}

TEST(produce_turns, who_waits_for_nobody_holds_up_nobody) {
  produce_turns turns;
  const std::array<char, 3> requests{};
  const auto* first = &requests[0];
  ASSERT_TRUE(turns.try_dispatch(first, false));
  const auto* second = &requests[1];
  ASSERT_TRUE(turns.try_dispatch(second, false));
  EXPECT_FALSE(turns.end(second));
  EXPECT_TRUE(turns.is_first(first));
  EXPECT_FALSE(turns.end(first));
}

TEST(produce_turns, blocked_request_delays_later_ones_until_it_is_dispatched_or_ends) {
  produce_turns turns;
  const char first = 0;
  const char second = 1;
  const char third = 2;
  EXPECT_FALSE(turns.try_dispatch(&first, true));
  EXPECT_FALSE(turns.try_dispatch(&second, false));
  EXPECT_TRUE(turns.try_dispatch(&first, false));
  EXPECT_FALSE(turns.try_dispatch(&third, false));
  EXPECT_FALSE(turns.end(&second));
  EXPECT_TRUE(turns.try_dispatch(&third, false));
}

}  // namespace
}  // namespace jackdaw::broker
