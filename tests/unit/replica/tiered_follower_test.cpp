#include <gtest/gtest.h>

#include "jackdaw/replica/partition_follower.hpp"

namespace jackdaw::replica {
namespace {

struct tiered_follower : ::testing::Test {
  using step_kind = follower_step::kind;
  static constexpr time_point now{std::chrono::seconds(1)};

  static partition_follower with_log(std::int64_t start, std::int64_t end) {
    const leader_epoch last{start < end ? 1 : -1};
    return {leader_epoch{5}, {offset{start}, offset{end}, last}, offset{end}, std::chrono::seconds(1)};
  }
  static follower_step respond(partition_follower& follower, const fetch_result& response) {
    EXPECT_EQ(follower.next(now).what, step_kind::fetch);
    follower.fetched(response, now);
    return follower.next(now);
  }
  static fetch_result moved_to(std::int64_t local_start) {
    return {.what = fetch_result::outcome::tiered, .high_watermark = offset{100}, .local_start = offset{local_start}};
  }
};

TEST_F(tiered_follower, continues_at_the_boundary_with_the_stored_epoch) {
  for (auto follower : {with_log(0, 0), with_log(0, 10), with_log(7, 7)}) {
    EXPECT_EQ(respond(follower, moved_to(70)), (follower_step{step_kind::restart_remote, offset{70}}));
    follower.done({offset{0}, offset{80}, leader_epoch{3}});
    EXPECT_EQ(follower.high_watermark(), offset{80});
    EXPECT_EQ(follower.next(now), (follower_step{step_kind::fetch, offset{80}, leader_epoch{3}}));
  }
}

TEST_F(tiered_follower, reports_its_lag_and_fetches_again_after_a_store_failure) {
  auto follower = with_log(0, 10);
  respond(follower, moved_to(70));
  follower.failed(now);
  EXPECT_EQ(follower.lag(), 90);
  const auto backoff = follower.next(now);
  ASSERT_EQ(backoff.what, step_kind::pause);
  EXPECT_EQ(follower.next(backoff.until), (follower_step{step_kind::fetch, offset{10}, leader_epoch{1}}));
}

TEST_F(tiered_follower, keeps_its_log_if_the_local_start_is_invalid) {
  for (const std::int64_t local_start : {-1, 10}) {
    auto follower = with_log(0, 10);
    EXPECT_EQ(respond(follower, moved_to(local_start)).what, step_kind::pause);
  }
}

TEST_F(tiered_follower, log_start_can_pass_a_pending_truncation) {
  auto follower = with_log(0, 10);
  ASSERT_EQ(respond(follower, {.what = fetch_result::outcome::diverged, .diverged_at = offset{4}}).what,
            step_kind::cut);
  follower.log_start_moved(offset{6});
  follower.done({offset{6}, offset{6}, {}});
  EXPECT_EQ(follower.high_watermark(), offset{6});
}

}  // namespace
}  // namespace jackdaw::replica
