// The console's memory budget and worker threads.
#include <gtest/gtest.h>

#include <atomic>
#include <latch>

#include "service/call_budget.hpp"
#include "service/request_workers.hpp"

namespace jackdaw::console {
namespace {

int reservation_status(call_budget& budget, std::size_t bytes) {
  try {
    budget.reserve(bytes);
    return 200;
  } catch (const api_error& rejection) {
    return rejection.status;
  }
}

TEST(console_shared_limit, each_owner_leaves_a_share_for_the_next) {
  shared_limit limit(32, 1);
  const auto acquire_all = [&limit](const std::string& owner) {
    int count = 0;
    while (limit.try_acquire(owner, 1)) ++count;
    return count;
  };
  EXPECT_EQ(acquire_all("a"), 16);
  EXPECT_EQ(acquire_all("b"), 8);
  EXPECT_EQ(acquire_all("c"), 4);
  limit.release("a", 16);
  EXPECT_EQ(acquire_all("b"), 6);
  EXPECT_FALSE(limit.try_acquire("b", SIZE_MAX));
}

TEST(console_call_budget, distinguishes_busy_from_too_large) {
  const auto memory = std::make_shared<console_memory>(8000);
  call_budget first(memory, "a", route_effect::read);
  call_budget second(memory, "a", route_effect::read);
  call_budget other_user(memory, "b", route_effect::read);
  EXPECT_EQ(reservation_status(first, first.limit()), 200);
  EXPECT_EQ(reservation_status(first, 500), 413);
  EXPECT_EQ(reservation_status(second, 500), 429);
  EXPECT_EQ(reservation_status(other_user, 500), 200);
}

TEST(console_call_budget, a_lost_response_fails_a_read_but_never_a_change) {
  const auto memory = std::make_shared<console_memory>(8000);
  call_budget change(memory, "a", route_effect::change);
  call_budget read(memory, "a", route_effect::read);
  change.reserve(change.limit());
  EXPECT_FALSE(read.charge_response(100));
  EXPECT_EQ(read.finish({}).status, 429);
  EXPECT_TRUE(change.charge_response(100));
  EXPECT_EQ(change.finish({}).status, 200);
}

TEST(console_call_budget, a_response_is_charged_until_it_is_sent) {
  const auto memory = std::make_shared<console_memory>(8000);
  http::response response;
  {
    call_budget finished(memory, "a", route_effect::read);
    finished.reserve(7000);
    response = finished.finish({.body = std::string(3000, 'x')});
  }
  call_budget next(memory, "a", route_effect::read);
  EXPECT_EQ(reservation_status(next, 4000), 200);
  EXPECT_EQ(reservation_status(next, 3000), 429);
  response = {};
  EXPECT_EQ(reservation_status(next, 3000), 200);
}

TEST(console_workers, a_busy_owner_is_queued_then_rejected_and_blocks_no_other) {
  std::latch release(1);
  std::latch other_has_run(1);
  std::atomic<int> completed = 0;
  request_workers workers({.threads = 4, .queued = 6});
  const auto blocked = [&] {
    release.wait();
    ++completed;
  };
  int accepted = 0;
  while (workers.try_run("a", blocked)) ++accepted;
  EXPECT_EQ(accepted, 5);
  EXPECT_EQ(workers.thread_count(), 2U);
  EXPECT_TRUE(workers.try_run("b", [&] { other_has_run.count_down(); }));
  other_has_run.wait();
  EXPECT_FALSE(workers.drain(std::chrono::milliseconds(1)));
  release.count_down();
  workers.stop();
  EXPECT_EQ(completed, accepted);
  EXPECT_FALSE(workers.try_run("a", [] {}));
}

TEST(console_workers, threads_start_on_demand_and_exit_when_idle) {
  std::atomic<int> completed = 0;
  request_workers workers({.idle_timeout = std::chrono::milliseconds(1)});
  EXPECT_EQ(workers.thread_count(), 0U);
  for (int round = 1; round <= 3; ++round) {
    for (int i = 0; i < 40; ++i) EXPECT_TRUE(workers.try_run("a", [&] { ++completed; }));
    while (workers.thread_count() != 0) std::this_thread::yield();
    EXPECT_EQ(completed, round * 40);
  }
}

}  // namespace
}  // namespace jackdaw::console
