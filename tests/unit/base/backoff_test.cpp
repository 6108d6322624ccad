#include "jackdaw/base/backoff.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace jackdaw {
namespace {

TEST(backoff, doubles_up_to_the_maximum_until_it_is_reset) {
  backoff retries(duration_of_ms(100), duration_of_ms(1000));
  std::vector<int> attempts;
  for (int ms = 0; ms < 4000; ms += 100) {
    if (retries.try_attempt(time_point(duration_of_ms(ms)))) attempts.push_back(ms);
  }
  EXPECT_EQ(attempts, (std::vector{0, 100, 300, 700, 1500, 2500, 3500}));
  retries.reset();
  EXPECT_TRUE(retries.try_attempt(time_point(duration_of_ms(3600))));
  EXPECT_EQ(retries.next(), duration_of_ms(200));
}

TEST(backoff, counting_failures_gives_the_same_intervals) {
  auto retries = backoff::up_to(duration_of_ms(3200));
  EXPECT_EQ(retries.after(1), duration_of_ms(100));
  for (std::uint32_t failures = 1; failures < 10; ++failures) EXPECT_EQ(retries.after(failures), retries.next());
}

TEST(backoff, handles_extreme_settings) {
  EXPECT_EQ(backoff(duration_of_ms(1), duration::max()).after(UINT32_MAX), duration::max());
  EXPECT_EQ(backoff(duration_of_ms(5), duration_of_ms(2)).next(), duration_of_ms(2));
  EXPECT_EQ(backoff::up_to(duration::zero()).after(3), duration_of_ms(1));
}

}  // namespace
}  // namespace jackdaw
