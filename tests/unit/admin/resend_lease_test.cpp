#include "records/resend_lease.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

resend_lease_action action_of_producer_1(std::int64_t holder, std::int64_t expires_ms) {
  return decide_resend_lease(resend_lease{producer_id{holder}, expires_ms}, producer_id{1}, 100'000);
}

TEST(resend_lease, waits_only_for_a_running_resend) {
  EXPECT_EQ(decide_resend_lease(std::nullopt, producer_id{1}, 100'000), resend_lease_action::acquire);
  EXPECT_EQ(action_of_producer_1(2, 100'001), resend_lease_action::wait);
  for (const std::int64_t expires_ms : {0, 100'000, 900'000})
    EXPECT_EQ(action_of_producer_1(2, expires_ms), resend_lease_action::take_over);
}

TEST(resend_lease, holder_extends_it_even_after_it_expired) {
  EXPECT_EQ(action_of_producer_1(1, 119'000), resend_lease_action::proceed);
  EXPECT_EQ(action_of_producer_1(1, 105'000), resend_lease_action::extend);
  EXPECT_EQ(action_of_producer_1(1, 50'000), resend_lease_action::extend);
  EXPECT_EQ(action_of_producer_1(1, 0), resend_lease_action::proceed);
}

TEST(resend_lease, is_a_bounded_prefix_of_the_metadata) {
  const resend_lease lease{producer_id{INT64_MAX}, INT64_MAX};
  EXPECT_LE(resend_lease_prefix(lease).size(), resend_lease_bytes_max);
  const auto text = resend_lease_prefix(lease) + "rest";
  std::string_view metadata = text;
  EXPECT_TRUE(take_resend_lease(metadata) == lease);
  EXPECT_EQ(metadata, "rest");
  for (std::string_view other : {"", "lease:", "lease:1:2", "lease:1:-2;", "resent:1"})
    EXPECT_FALSE(take_resend_lease(other).has_value());
}

}  // namespace
}  // namespace jackdaw::admin
