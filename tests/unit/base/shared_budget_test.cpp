#include "jackdaw/base/shared_budget.hpp"

#include <gtest/gtest.h>

#include <condition_variable>
#include <string>
#include <thread>
#include <vector>

namespace jackdaw {
namespace {

TEST(shared_budget, leases_stay_within_the_limit_unless_forced) {
  shared_budget pool(10);
  auto first = pool.try_lease(6);
  EXPECT_FALSE(pool.try_lease(5));
  EXPECT_FALSE(pool.try_lease(4, 1));
  EXPECT_EQ(pool.use().refused, 2U);
  first.resize(12);
  EXPECT_EQ(pool.available(), 0U);
  first = pool.force_lease(3);
  EXPECT_EQ(pool.used(), 3U);
}

TEST(shared_budget, an_unused_pool_grants_an_oversized_request) {
  EXPECT_TRUE(shared_budget(10).try_acquire(11));
  EXPECT_FALSE(shared_budget(0).try_acquire(1));
}

TEST(shared_budget, waiters_are_served_by_priority_and_then_in_order) {
  shared_budget pool(10);
  std::string woken;
  budget_waiter low(pool, [&] { woken += 'l'; });
  budget_waiter big(pool, [&] { woken += 'b'; });
  budget_waiter small(pool, [&] { woken += 's'; });
  auto held = pool.try_lease(8);
  EXPECT_FALSE(low.acquire(1, 2));
  EXPECT_TRUE(pool.try_lease(1)) << "higher priority";
  EXPECT_FALSE(big.acquire(5));
  EXPECT_FALSE(small.acquire(1)) << "it fits, but would starve the large request";
  EXPECT_FALSE(big.acquire(5)) << "keeps its place";
  held.reset();
  EXPECT_EQ(woken, "bsl");
  EXPECT_EQ(pool.used(), 7U);
  EXPECT_EQ(big.acquire(5).amount(), 5U);
}

TEST(shared_budget, cancelled_and_revoked_grants_go_to_the_next_waiter) {
  shared_budget pool(0);
  budget_waiter cancelled(pool, [] {});
  budget_waiter stalled(pool, [] {});
  budget_waiter healthy(pool, [] {});
  for (auto* waiter : {&cancelled, &stalled, &healthy}) EXPECT_FALSE(waiter->acquire(1));
  pool.set_limit(1);
  cancelled.cancel();
  EXPECT_FALSE(healthy.acquire(1));
  pool.revoke_grants();
  EXPECT_FALSE(stalled.acquire(1));
  EXPECT_TRUE(healthy.acquire(1));
  EXPECT_TRUE(stalled.acquire(1));
  EXPECT_EQ(pool.used(), 0U);
}

TEST(shared_budget, a_cache_keeps_little_and_returns_it_to_waiters) {
  shared_budget pool(100);
  budget_cache cache(pool, 10);
  cache.force(90);
  cache.release(89);
  EXPECT_LE(pool.used(), 21U);
  budget_waiter waiter(pool, [] {});
  EXPECT_FALSE(waiter.acquire(100));
  cache.release(1);
  EXPECT_TRUE(waiter.acquire(100));
}

budget_lease acquire_blocking(shared_budget& pool, std::size_t amount, std::size_t headroom) {
  std::mutex mutex;
  std::condition_variable changed;
  bool is_woken = false;
  budget_waiter waiter(pool, [&] {
    const std::lock_guard lock(mutex);
    is_woken = true;
    changed.notify_one();
  });
  for (;;) {
    if (auto lease = waiter.acquire(amount, headroom)) return lease;
    std::unique_lock lock(mutex);
    changed.wait(lock, [&] { return std::exchange(is_woken, false); });
  }
}

// A lost wake-up would hang this test.
TEST(shared_budget, threads_never_exceed_the_limit) {
  shared_budget pool(5);
  std::atomic<std::size_t> in_use = 0;
  const auto work = [&] {
    for (std::size_t i = 0; i < 300; ++i) {
      const auto lease = acquire_blocking(pool, 1 + i % 3, i % 2);
      EXPECT_LE(in_use += lease.amount(), 5U);
      if (i % 10 == 0) std::this_thread::yield();
      if (i % 7 == 0) pool.revoke_grants();
      budget_waiter abandoned(pool, [] {});
      static_cast<void>(abandoned.acquire(1));
      in_use -= lease.amount();
    }
  };
  std::vector<std::thread> threads(16);
  for (auto& t : threads) t = std::thread(work);
  for (auto& t : threads) t.join();
  EXPECT_EQ(pool.used(), 0U);
  EXPECT_FALSE(pool.has_waiters());
}

}  // namespace
}  // namespace jackdaw
