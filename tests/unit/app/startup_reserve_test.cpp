#include "startup_reserve.hpp"

#include <gtest/gtest.h>

namespace jackdaw::app {
namespace {

constexpr std::uint64_t reserve_mib(std::uint64_t count) { return count << 20U; }
constexpr std::uint64_t large_volume = reserve_mib(100'000);

TEST(startup_reserve, takes_8_mib_or_a_hundredth_of_the_volume) {
  EXPECT_EQ(startup_reserve_size(0, large_volume, large_volume), reserve_mib(8));
  EXPECT_EQ(startup_reserve_size(0, reserve_mib(400), reserve_mib(400)), reserve_mib(4));
}

TEST(startup_reserve, releases_only_what_one_start_needs) {
  EXPECT_EQ(startup_reserve_size(reserve_mib(8), 0, large_volume), reserve_mib(6));
  EXPECT_EQ(startup_reserve_size(reserve_mib(8), reserve_mib(1), large_volume), reserve_mib(7));
  EXPECT_EQ(startup_reserve_size(reserve_mib(1), 0, large_volume), 0U);
}

TEST(startup_reserve, does_not_grow_into_the_last_free_space) {
  EXPECT_EQ(startup_reserve_size(reserve_mib(6), reserve_mib(2), large_volume), reserve_mib(6));
  EXPECT_EQ(startup_reserve_size(reserve_mib(6), reserve_mib(9), large_volume), reserve_mib(7));
}

}  // namespace
}  // namespace jackdaw::app
