#include "system_writeback.hpp"

#include <gtest/gtest.h>

namespace jackdaw::app {
namespace {

constexpr std::string_view vmstat = "nr_dirty 7\nnr_dirty_threshold 400\nnr_dirty_background_threshold 100\n";

TEST(dirty_limits, follow_the_kernels_thresholds) {
  const auto limits = dirty_limits_of(vmstat, {10, 10'000, {}});
  EXPECT_EQ(limits.background_bytes, 1000U);
  EXPECT_EQ(limits.ceiling_bytes, 2500U);
}

TEST(dirty_limits, scale_to_a_container) {
  EXPECT_EQ(dirty_limits_of(vmstat, {10, 10'000, 2500}).background_bytes, 250U);
  EXPECT_EQ(dirty_limits_of(vmstat, {10, 10'000, 50'000}).background_bytes, 1000U);
}

TEST(dirty_limits, assume_the_kernels_defaults_without_vmstat) {
  EXPECT_EQ(dirty_limits_of("", {10, 10'000, {}}).ceiling_bytes, 1500U);
}

}  // namespace
}  // namespace jackdaw::app
