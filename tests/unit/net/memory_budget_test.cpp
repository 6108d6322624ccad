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
  static constexpr memory_budget::demand batch{mib, mib, true};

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
  EXPECT_FALSE(b.may_read(first, {9 * mib, mib, true}));
  EXPECT_TRUE(b.may_read(second, batch));
  second.reserved.reset();
  a.take(kind::complete, 16 * mib);
  EXPECT_FALSE(b.may_read(second, batch));
  EXPECT_TRUE(b.may_read(third, {}));
  EXPECT_EQ(b.use().refused, 2U);
}

TEST_F(memory_budget_test, released_memory_goes_to_the_waiter_on_another_shard) {
  a.take(kind::complete, 64 * mib);
  EXPECT_FALSE(b.may_read(first, {mib, mib, false}));
  EXPECT_EQ(b.take_resumed(), hooks{});
  EXPECT_TRUE(a.is_under_pressure());
  a.give_back(kind::complete, 17 * mib);
  EXPECT_EQ(wakes_of_b, 1);
  EXPECT_FALSE(a.may_read(second, batch));
  EXPECT_EQ(b.take_resumed(), hooks{&first});
  EXPECT_TRUE(b.may_read(first, batch));
}

TEST_F(memory_budget_test, partial_requests_that_fill_the_pool_finish_one_at_a_time) {
  a.take(kind::partial, 64 * mib);
  EXPECT_FALSE(a.may_read(first, batch));
  EXPECT_FALSE(b.may_read(second, batch));
  EXPECT_EQ(a.take_resumed(), hooks{&first});
  EXPECT_TRUE(a.may_read(first, batch));
  EXPECT_EQ(b.take_resumed(), hooks{});
  a.end_overdraft(first);
  EXPECT_EQ(wakes_of_b, 1);
  EXPECT_EQ(b.take_resumed(), hooks{&second});
}

TEST_F(memory_budget_test, no_overdraft_while_complete_requests_fill_the_pool) {
  a.take(kind::complete, 60 * mib);
  EXPECT_FALSE(b.may_read(first, {100 * mib, 75 * mib, true}));
  EXPECT_EQ(b.take_resumed(), hooks{});
  a.give_back(kind::complete, 10 * mib);
  EXPECT_EQ(wakes_of_b, 1);
  EXPECT_EQ(b.take_resumed(), hooks{&first}) << "although it is larger than the pool";
}

TEST_F(memory_budget_test, a_closed_connection_returns_what_was_granted_to_it) {
  a.take(kind::complete, 64 * mib);
  EXPECT_FALSE(b.may_read(first, batch));
  EXPECT_EQ(b.take_resumed(), hooks{});
  a.give_back(kind::complete, 64 * mib);
  b.forget(first);
  EXPECT_FALSE(b.is_under_pressure());
  EXPECT_EQ(pool.all.used(), 0U);
  EXPECT_EQ(pool.complete.used(), 0U);
  for (const auto& overdraft : pool.overdrafts) EXPECT_EQ(overdraft.used(), 0U);
}

}  // namespace
}  // namespace jackdaw::net
