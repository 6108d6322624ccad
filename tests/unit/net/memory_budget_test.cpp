// Two shards that draw from one pool.
#include "memory_budget.hpp"

#include <gtest/gtest.h>

namespace jackdaw::net {
namespace {

class memory_budget_test : public ::testing::Test {
 protected:
  using kind = memory_budget::kind;
  using hooks = std::vector<budget_hook*>;
  static constexpr std::size_t mib = 1024 * 1024;
  static constexpr memory_budget::demand batch{mib, mib, mib};

  static constexpr time_point now{std::chrono::hours(1)};
  static constexpr time_point later = now + std::chrono::seconds(1);

  memory_pool pool{64 * mib};
  budget_hook first;
  budget_hook second;
  budget_hook third;
  int wakes_of_b = 0;
  memory_budget a{pool, 64, [] {}};
  memory_budget b{pool, 64, [this] { ++wakes_of_b; }};
};

TEST_F(memory_budget_test, large_requests_wait_first_on_every_shard) {
  a.take(kind::complete, 32 * mib);
  EXPECT_FALSE(b.may_read(first, {9 * mib, mib, 8 * mib}, now));
  EXPECT_TRUE(b.may_read(second, batch, now));
  b.end_admission(second);
  a.take(kind::complete, 16 * mib);
  EXPECT_FALSE(b.may_read(second, batch, now));
  EXPECT_TRUE(b.may_read(third, {100, 0, 100}, now));
  EXPECT_EQ(b.use().refused, 2U);
}

TEST_F(memory_budget_test, released_memory_goes_to_the_waiter_on_another_shard) {
  const auto overdraft = pool.overdrafts[1].try_lease(1);
  a.take(kind::complete, 64 * mib);
  EXPECT_FALSE(b.may_read(first, batch, now));
  EXPECT_EQ(b.take_resumed(later), hooks{});
  EXPECT_TRUE(a.is_under_pressure());
  a.give_back(kind::complete, 17 * mib);
  EXPECT_EQ(wakes_of_b, 1);
  EXPECT_FALSE(a.may_read(second, batch, now));
  EXPECT_EQ(b.take_resumed(later), hooks{&first});
  EXPECT_TRUE(b.may_read(first, batch, now));
}

TEST_F(memory_budget_test, partial_requests_that_fill_the_pool_finish_one_at_a_time) {
  a.take(kind::partial, 64 * mib);
  EXPECT_FALSE(a.may_read(first, batch, now));
  EXPECT_FALSE(b.may_read(second, batch, now));
  EXPECT_EQ(a.take_resumed(later), hooks{&first});
  EXPECT_TRUE(a.may_read(first, batch, now));
  EXPECT_EQ(b.take_resumed(later), hooks{});
  a.end_admission(first);
  EXPECT_EQ(wakes_of_b, 1);
  EXPECT_EQ(b.take_resumed(later), hooks{&second});
}

TEST_F(memory_budget_test, no_overdraft_while_complete_requests_fill_the_pool) {
  a.take(kind::complete, 60 * mib);
  EXPECT_FALSE(b.may_read(first, {100 * mib, 75 * mib, 75 * mib}, now));
  EXPECT_EQ(b.take_resumed(later), hooks{});
  a.give_back(kind::complete, 10 * mib);
  EXPECT_EQ(wakes_of_b, 1);
  EXPECT_EQ(b.take_resumed(later), hooks{&first}) << "although it is larger than the pool";
}

TEST_F(memory_budget_test, a_closed_connection_returns_what_was_granted_to_it) {
  a.take(kind::complete, 64 * mib);
  EXPECT_FALSE(b.may_read(first, batch, now));
  EXPECT_EQ(b.take_resumed(later), hooks{});
  a.give_back(kind::complete, 64 * mib);
  b.forget(first);
  EXPECT_FALSE(b.is_under_pressure());
  EXPECT_EQ(pool.all.used(), 0U);
  EXPECT_EQ(pool.complete.used(), 0U);
  for (const auto& overdraft : pool.overdrafts) EXPECT_EQ(overdraft.used(), 0U);
}

TEST_F(memory_budget_test, the_bypass_serves_the_newest_request_of_any_shard_and_is_bounded) {
  const memory_budget::demand large{6 * mib, mib, 6 * mib};
  const auto overdraft = pool.overdrafts[2].try_lease(1);
  a.take(kind::partial, 64 * mib);
  EXPECT_FALSE(a.may_read(first, large, now));
  EXPECT_EQ(a.take_resumed(now), hooks{&first});
  EXPECT_FALSE(a.may_read(second, large, now));
  EXPECT_EQ(a.take_resumed(now), hooks{});
  EXPECT_FALSE(b.may_read(third, large, later));
  EXPECT_EQ(b.take_resumed(now), hooks{});
  a.forget(first);
  EXPECT_EQ(a.take_resumed(now), hooks{});
  EXPECT_EQ(b.take_resumed(now), hooks{&third});
  b.end_admission(third);
  EXPECT_EQ(a.take_resumed(later), hooks{}) << "it has waited too long";
  EXPECT_EQ(pool.bypasses[2].bytes.used(), 0U);
}

TEST_F(memory_budget_test, no_bypass_while_complete_requests_fill_the_pool) {
  a.take(kind::complete, 64 * mib);
  EXPECT_FALSE(a.may_read(first, batch, now));
  EXPECT_EQ(a.take_resumed(now), hooks{});
}

}  // namespace
}  // namespace jackdaw::net
