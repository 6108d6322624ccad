// The loop of a shard.
#include "batch_loop.hpp"

#include <thread>
#include <utility>

#include "loop_support.hpp"

namespace jackdaw::net::loop_support {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;

TEST(batch_loop, goes_on_at_once_when_told_to) {
  counting_user user;
  batch_loop loop(user);
  user.then = [&] {
    if (user.ended < 4) return time_point::min();
    loop.stop();
    return time_point::max();
  };
  loop.run();
  EXPECT_EQ(user.begun, 4);
  EXPECT_EQ(user.ended, 4);
}

TEST(batch_loop, what_is_ready_together_is_one_batch) {
  counting_user user;
  batch_loop loop(user);
  recording_watcher heard;
  connected a(loop.sockets());
  connected b(loop.sockets());
  a.stream->wait(readiness::readable, heard);
  b.stream->wait(readiness::readable, heard);
  a.say("x");
  b.say("y");
  user.then = [&] {
    if (!heard.heard.empty()) loop.stop();
    return time_point::max();
  };
  loop.run();
  EXPECT_EQ(heard.heard, "rr");
  EXPECT_EQ(user.ended, 2) << "the one that it begins with, and one for both";
}

TEST(batch_loop, sleeps_until_the_time_that_it_was_told_last_if_that_is_earlier) {
  counting_user user;
  batch_loop loop(user);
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
  loop.run();
  EXPECT_EQ(user.ended, 3);
}

TEST(batch_loop, a_time_that_has_passed_is_no_sleep) {
  counting_user user;
  batch_loop loop(user);
  user.then = [&] {
    if (user.ended == 3) loop.stop();
    return user.read_clock() - milliseconds(1);
  };
  loop.run();
  EXPECT_EQ(user.ended, 3);
}

TEST(batch_loop, wakes_come_from_any_thread_and_none_is_lost) {
  constexpr int wakes = 2000;
  counting_user user;
  batch_loop loop(user);
  std::atomic<int> asked{0};
  std::atomic<int> seen{0};
  user.then = [&] {
    seen = asked.load();
    if (seen == wakes) loop.stop();
    return time_point::max();
  };
  std::thread thread([&] { loop.run(); });
  for (int i = 1; i <= wakes; ++i) {
    asked = i;
    loop.wake();
    while (seen < i) std::this_thread::yield();
  }
  thread.join();
  EXPECT_EQ(seen, wakes);
}

TEST(batch_loop, another_thread_does_a_batch_while_none_is_under_way) {
  counting_user user;
  batch_loop loop(user);
  bool was_let_in = true;
  user.then = [&] {
    // Its own thread's batch, and then another's.
    std::thread([&] { was_let_in = loop.run_batch_elsewhere(); }).join();
    return time_point::max();
  };
  EXPECT_TRUE(loop.run_batch_elsewhere());
  EXPECT_FALSE(was_let_in);
  user.then = [&] {
    std::thread([&] { was_let_in = loop.run_batch_elsewhere(); }).join();
    loop.stop();
    return time_point::max();
  };
  was_let_in = true;
  loop.run();
  EXPECT_FALSE(was_let_in);
  EXPECT_EQ(user.begun, 2);
  EXPECT_EQ(user.ended, 2);
}

TEST(batch_loop, a_batch_elsewhere_decides_when_its_own_thread_wakes) {
  counting_user user;
  batch_loop loop(user);
  std::atomic<int> phase{0};
  time_point due{};
  user.then = [&] {
    switch (++phase) {
      case 2: return time_point::min();                          // elsewhere: the next at once
      case 4: return due = user.read_clock() + milliseconds(5);  // elsewhere: the next later
      case 5:
        EXPECT_GE(user.read_clock(), due);
        loop.stop();
        break;  // never earlier
      default: break;
    }
    return time_point::max();
  };
  const auto reaches = [&](int wanted) {
    while (phase < wanted) std::this_thread::yield();
  };
  std::thread thread([&] { loop.run(); });
  reaches(1);
  while (!loop.run_batch_elsewhere()) std::this_thread::yield();
  reaches(3);
  while (!loop.run_batch_elsewhere()) std::this_thread::yield();
  thread.join();
  EXPECT_EQ(phase, 5);
}

// What is said to two sockets is heard once each, in batches of whatever thread, one at a time.
TEST(batch_loop, no_event_is_lost_between_the_threads_that_do_its_batches) {
  constexpr int rounds = 3000;
  counting_user user;
  batch_loop loop(user);
  recording_watcher heard;
  connected c(loop.sockets());
  int read = 0;  // of whoever has the turn
  bool is_inside = false;
  std::atomic<int> seen{0};
  user.then = [&] {
    EXPECT_FALSE(std::exchange(is_inside, true));
    read += c.drain();
    c.stream->wait(readiness::readable, heard);
    seen = read;
    if (read == rounds) loop.stop();
    is_inside = false;
    return time_point::max();
  };
  std::thread thread([&] { loop.run(); });
  std::atomic<bool> is_over{false};
  std::thread helper([&] {
    while (!is_over) static_cast<void>(loop.run_batch_elsewhere());
  });
  for (int i = 1; i <= rounds; ++i) {
    c.say("x");
    if (i % 3 == 0) loop.wake();
    while (seen < i) std::this_thread::yield();
  }
  thread.join();
  is_over = true;
  helper.join();
  EXPECT_EQ(seen, rounds);
}

}  // namespace
}  // namespace jackdaw::net::loop_support
