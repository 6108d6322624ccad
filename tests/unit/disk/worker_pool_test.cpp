#include "jackdaw/disk/worker_pool.hpp"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <algorithm>
#include <condition_variable>
#include <cstdlib>
#include <mutex>

namespace jackdaw::disk {
namespace {

TEST(worker_pool_test, runs_everything_before_it_stops) {
  std::mutex mutex;
  int ran = 0;
  {
    worker_pool workers({3});
    for (int i = 0; i < 100; ++i) {
      workers.run([&] {
        {
          const std::lock_guard held(mutex);
          ++ran;
        }
        workers.run([&] {
          const std::lock_guard held(mutex);
          ++ran;
        });
      });
    }
  }
  EXPECT_EQ(ran, 200);
}

TEST(worker_pools_test, one_class_does_not_wait_for_another) {
  std::mutex mutex;
  std::condition_variable changed;
  bool is_synced = false;
  worker_pools workers({{1}, {1}});
  workers.of(1).run([&] {
    std::unique_lock held(mutex);
    changed.wait(held, [&] { return is_synced; });
  });
  workers.of(0).run([&] {
    const std::lock_guard held(mutex);
    is_synced = true;
    changed.notify_all();
  });
  workers.stop();
  EXPECT_TRUE(is_synced);
}

TEST(worker_pool_test, threads_of_a_nice_pool_leave_the_processor_to_others) {
  int of_worker = -1;
  const int own = ::getpriority(PRIO_PROCESS, 0);
  worker_pool workers({1, 10});
  workers.run([&] { of_worker = ::getpriority(PRIO_PROCESS, 0); });
  workers.stop();
  EXPECT_EQ(of_worker, std::min(own + 10, 19));
  EXPECT_EQ(::getpriority(PRIO_PROCESS, 0), own);
}

[[noreturn]] void exit_with_worker_niceness(int process_niceness) {
  ::setpriority(PRIO_PROCESS, 0, process_niceness);
  int of_worker = -1;
  worker_pool workers({1, 2});
  workers.run([&] { of_worker = ::getpriority(PRIO_PROCESS, 0); });
  workers.stop();
  std::_Exit(of_worker);
}

// In a child process, because an unprivileged process cannot restore its priority.
TEST(worker_pool_test, niceness_is_relative_to_the_process) {
  const int base = std::max(::getpriority(PRIO_PROCESS, 0), 5);
  EXPECT_EXIT(exit_with_worker_niceness(base), ::testing::ExitedWithCode(std::min(base + 2, 19)), "");
}

}  // namespace
}  // namespace jackdaw::disk
