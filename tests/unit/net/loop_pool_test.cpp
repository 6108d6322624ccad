// Which thread runs a loop, and that moving it loses no event.
#include "loop_pool.hpp"

#include <deque>
#include <thread>
#include <vector>

#include "jackdaw/disk/threads.hpp"
#include "loop_support.hpp"

namespace jackdaw::net::loop_support {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;

template <class Condition>
bool becomes_true(Condition condition) {
  const auto deadline = loop_clock() + std::chrono::seconds(20);
  while (!condition()) {
    if (loop_clock() > deadline) return false;
    std::this_thread::yield();
  }
  return true;
}

// Reads a socket, but only after its wait has completed.
class reading_loop {
 public:
  explicit reading_loop(loop_pool& pool) : loop(pool, user_), socket_(loop.sockets()) {
    watcher_.then = [this] {
      thread = std::this_thread::get_id();
      received_ += socket_.drain();
      socket_.stream->wait(readiness::readable, watcher_);
    };
    watcher_.then();
    user_.then = [this] { return end_batch(); };
  }

  bool receives_a_byte() {
    const int before = received_;
    socket_.say("x");
    return becomes_true([&] { return received_ == before + 1; });
  }
  void unblock() {
    should_block = false;
    should_block.notify_all();
  }
  int batches() const { return user_.ended; }

 private:
  counting_user user_;

 public:
  batch_loop loop;
  std::atomic<std::thread::id> thread;
  std::atomic<duration> sleep{hours(1)};
  std::atomic<bool> should_block{false};
  std::atomic<bool> is_blocked{false};
  std::atomic<bool> should_stop{false};

 private:
  time_point end_batch() {
    is_blocked = should_block.load();
    if (is_blocked) should_block.wait(true);
    EXPECT_EQ(user_.begun, user_.ended) << "batches overlap";
    if (should_stop) loop.stop();
    return user_.read_clock() + sleep.load();
  }

  recording_watcher watcher_;
  connected socket_;
  std::atomic<int> received_{0};
};

struct running_pool {
  running_pool(std::size_t count, const placement_limits& limits) : pool(limits) {
    for (std::size_t i = 0; i < count; ++i) loops.emplace_back(pool);
    pool.start();
    for (auto& one : loops) EXPECT_TRUE(one.receives_a_byte());
  }
  ~running_pool() {
    for (auto& one : loops) {
      one.should_stop = true;
      one.unblock();
      one.loop.wake();
    }
    pool.join();
  }
  bool ends_share_a_thread() {
    EXPECT_TRUE(loops.front().receives_a_byte() && loops.back().receives_a_byte());
    return loops.front().thread.load() == loops.back().thread.load();
  }

  loop_pool pool;
  std::deque<reading_loop> loops;
};

TEST(loop_placement, gathers_the_least_busy_loops_that_fit) {
  const std::vector<loop_load> loads{{0.3, true}, {1.0, false}, {0.2, false}, {0.0, false}, {0.25, false}};
  EXPECT_EQ(loops_to_gather(loads, 0.7), (std::vector<std::size_t>{3, 2}));
  EXPECT_TRUE(loops_to_gather(loads, 0.25).empty());
}

TEST(busy_time, includes_the_running_batch) {
  busy_time busy;
  const time_point start(hours(1));
  busy.begin(start);
  EXPECT_EQ(busy.until(start + milliseconds(2)), milliseconds(2));
  busy.end(start + milliseconds(3));
  EXPECT_EQ(busy.until(start + hours(1)), milliseconds(3));
}

TEST(loop_pool, quiet_loops_share_a_thread) {
  running_pool running(64, {.stall = hours(1), .spread_window = hours(1)});
  for (auto& one : running.loops) EXPECT_EQ(one.thread.load(), running.loops.front().thread.load());
}

TEST(loop_pool, loses_no_wake_up_from_a_low_priority_thread) {
  running_pool running(2, {});
  std::thread([&target = running.loops.back()] {
    disk::configure_thread("background", 1);
    for (int i = 0; i < 200; ++i) {
      const int before = target.batches();
      target.loop.wake();
      ASSERT_TRUE(becomes_true([&] { return target.batches() > before; }));
    }
  }).join();
}

TEST(loop_pool, overload_moves_loops_to_their_dedicated_threads) {
  running_pool running(2, {.stall = hours(1), .spread_above = 0.01, .gather_window = hours(1)});
  running.loops.back().sleep = duration::zero();
  EXPECT_TRUE(becomes_true([&] { return !running.ends_share_a_thread(); }));
}

TEST(loop_pool, stalled_loops_block_neither_the_sockets_nor_the_timer_of_another) {
  running_pool running(8, {.spread_window = hours(1), .gather_window = milliseconds(10)});
  auto& healthy = running.loops.front();
  for (std::size_t i = 1; i < running.loops.size(); ++i) {
    auto& stalled = running.loops[i];
    stalled.should_block = true;
    stalled.loop.wake();
    ASSERT_TRUE(becomes_true([&] { return stalled.is_blocked.load(); }));
  }
  healthy.sleep = milliseconds(1);
  ASSERT_TRUE(healthy.receives_a_byte());
  const int before = healthy.batches();
  ASSERT_TRUE(becomes_true([&] { return healthy.batches() > before + 5; }));
  for (auto& one : running.loops) one.unblock();
  EXPECT_TRUE(becomes_true([&] { return running.ends_share_a_thread(); }));
}

TEST(loop_pool, no_event_is_lost_while_loops_move) {
  constexpr std::chrono::microseconds often(200);
  running_pool running(3, {.check_interval = often,
                           .stall = duration::zero(),
                           .spread_above = 0,
                           .spread_window = often,
                           .gather_below = 4,
                           .gather_window = often});
  running.loops.back().sleep = often;
  for (std::size_t i = 0; i < 3000; ++i) {
    running.loops[i % 2].loop.wake();
    ASSERT_TRUE(running.loops[i % 3].receives_a_byte());
  }
}

}  // namespace
}  // namespace jackdaw::net::loop_support
