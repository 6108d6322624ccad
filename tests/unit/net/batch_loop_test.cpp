// The loop of a shard.
#include "batch_loop.hpp"

#include <thread>

#include "loop_support.hpp"

namespace jackdaw::net::loop_support {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;

TEST(batch_loop, goes_on_at_once_when_told_to) {
  counting_user user;
  loop_pool pool;
  batch_loop loop(pool, user);
  user.then = [&] {
    if (user.ended < 4) return time_point::min();
    loop.stop();
    return time_point::max();
  };
  pool.start();
  pool.join();
  EXPECT_EQ(user.begun, 4);
  EXPECT_EQ(user.ended, 4);
}

TEST(batch_loop, sleeps_until_the_time_that_it_was_told_last_if_that_is_earlier) {
  counting_user user;
  loop_pool pool;
  batch_loop loop(pool, user);
  time_point due{};
  user.then = [&] {
    if (user.ended == 1) {
      loop.wake();
      return user.read_clock() + hours(1);
    }
    if (user.ended == 2) return due = user.read_clock() + milliseconds(5);
    EXPECT_GE(user.read_clock(), due);
    loop.stop();
    return time_point::max();
  };
  pool.start();
  pool.join();
  EXPECT_EQ(user.ended, 3);
}

TEST(batch_loop, a_time_that_has_passed_is_no_sleep) {
  counting_user user;
  loop_pool pool;
  batch_loop loop(pool, user);
  user.then = [&] {
    if (user.ended == 3) loop.stop();
    return user.read_clock() - milliseconds(1);
  };
  pool.start();
  pool.join();
  EXPECT_EQ(user.ended, 3);
}

TEST(batch_loop, wakes_come_from_any_thread_and_none_is_lost) {
  constexpr int wakes = 2000;
  counting_user user;
  loop_pool pool;
  batch_loop loop(pool, user);
  std::atomic<int> asked{0};
  std::atomic<int> seen{0};
  user.then = [&] {
    seen = asked.load();
    if (seen == wakes) loop.stop();
    return time_point::max();
  };
  pool.start();
  for (int i = 1; i <= wakes; ++i) {
    asked = i;
    loop.wake();
    while (seen < i) std::this_thread::yield();
  }
  pool.join();
  EXPECT_EQ(seen, wakes);
}

}  // namespace
}  // namespace jackdaw::net::loop_support
