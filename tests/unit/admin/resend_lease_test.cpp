#include "records/resend_lease.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

using enum resend_step_action;

resend_position step_end_at(std::int64_t at) { return {partition_id{0}, offset{at}}; }

resend_lease lease_of(std::int64_t holder, std::int64_t expires_ms, std::int64_t step_end, bool is_writing = false) {
  return {producer_id{holder}, expires_ms, step_end_at(step_end), is_writing};
}

// For the step of producer 1 that ends at offset 20, at time 100,000.
resend_step_action action_after(const std::optional<resend_lease>& stored,
                                resend_overlap overlap = resend_overlap::none, bool accepts_duplicates = false) {
  return decide_resend_step(stored, {producer_id{1}, step_end_at(20), overlap, accepts_duplicates}, 100'000);
}

TEST(resend_lease, waits_only_for_a_running_resend) {
  EXPECT_TRUE(action_after(std::nullopt) == acquire);
  EXPECT_TRUE(action_after(lease_of(2, 100'001, 10)) == resend_step_action::wait);
  for (const std::int64_t expires_ms : {0, 100'000, 900'000})
    EXPECT_TRUE(action_after(lease_of(2, expires_ms, 10)) == acquire);
}

TEST(resend_lease, holder_acquires_it_again_after_it_expired) {
  EXPECT_TRUE(action_after(lease_of(1, 104'000, 10)) == resend_step_action::write);
  EXPECT_TRUE(action_after(lease_of(1, 50'000, 10)) == acquire);
}

TEST(resend_lease, an_unfinished_step_outlives_the_expiry) {
  const auto abandoned = lease_of(2, 50'000, 20, true);
  EXPECT_TRUE(action_after(abandoned) == stop_abandoned);
  EXPECT_TRUE(action_after(abandoned, resend_overlap::none, true) == acquire);
  EXPECT_TRUE(action_after(lease_of(1, 50'000, 20, true), resend_overlap::all) == retry);
}

TEST(resend_lease, replans_only_a_step_that_has_not_started) {
  EXPECT_TRUE(action_after(lease_of(1, 104'000, 10), resend_overlap::some) == replan);
  EXPECT_TRUE(action_after(lease_of(2, 0, 20), resend_overlap::all) == replan);
  for (const std::int64_t step_end : {20, 30})
    EXPECT_TRUE(action_after(lease_of(1, 0, step_end), resend_overlap::all) == repeat);
}

TEST(resend_lease, does_not_repeat_progress_that_erased_the_lease) {
  EXPECT_TRUE(action_after(std::nullopt, resend_overlap::all) == replan);
  EXPECT_TRUE(action_after(std::nullopt, resend_overlap::some) == stop_unleased);
  EXPECT_TRUE(action_after(std::nullopt, resend_overlap::some, true) == replan);
}

TEST(resend_lease, is_a_bounded_prefix_of_the_metadata) {
  const resend_lease lease{producer_id{INT64_MAX}, INT64_MAX, {partition_id{INT32_MAX}, offset{INT64_MAX}}, true};
  EXPECT_LE(resend_lease_prefix(lease).size(), resend_lease_bytes_max);
  const auto text = resend_lease_prefix(lease) + "rest";
  std::string_view metadata = text;
  EXPECT_TRUE(take_resend_lease(metadata) == lease);
  EXPECT_EQ(metadata, "rest");
  for (std::string_view other : {"", "lease:", "lease:1:2:0:0:1", "lease:1:-2:0:0:1;", "resent:1"})
    EXPECT_FALSE(take_resend_lease(other).has_value());
}

}  // namespace
}  // namespace jackdaw::admin
