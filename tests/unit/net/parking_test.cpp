// When a shard's thread parks, and that its shard is served all the same.
#include "parking.hpp"

#include <unistd.h>

#include <fstream>
#include <thread>

#include "loop_support.hpp"

namespace jackdaw::net::loop_support {
namespace {

// Periods of simulated time, each with its own load.
class periods {
 public:
  periods() { policy.should_park(usage_); }

  const thread_usage& pass(double own_busy, double host_busy, std::uint64_t own_wakeups, std::uint64_t host_wakeups) {
    const auto period = policy.limits().period;
    usage_.at += period;
    usage_.own_busy += std::chrono::duration_cast<duration>(own_busy * period);
    usage_.host_busy += std::chrono::duration_cast<duration>(host_busy * period);
    usage_.own_wakeups += own_wakeups;
    usage_.host_wakeups += host_wakeups;
    return usage_;
  }

  parking policy{parking_limits{}};

 private:
  thread_usage usage_{.at = time_point(std::chrono::hours(1))};
};

TEST(parking, pays_while_both_threads_wake_often_and_one_core_has_room_for_both) {
  periods p;
  EXPECT_TRUE(p.policy.should_park(p.pass(0.2, 0.2, 50, 50)));
  EXPECT_FALSE(p.policy.should_park(p.pass(0.5, 0.5, 50, 50))) << "too much work";
  EXPECT_FALSE(p.policy.should_park(p.pass(0.01, 0.2, 1, 50))) << "nothing to save";
  EXPECT_FALSE(p.policy.should_park(p.pass(0.2, 0, 50, 0))) << "the host may hang";
}

TEST(parking, ends_when_the_host_is_busy_or_hangs_and_does_not_begin_again_at_once) {
  periods p;
  EXPECT_TRUE(p.policy.should_stay_parked(p.pass(0, 0.6, 50, 100)));
  EXPECT_FALSE(p.policy.should_stay_parked(p.pass(0, 0.95, 50, 100)));
  const auto last = p.pass(0, 0, 0, 0);
  EXPECT_FALSE(p.policy.should_stay_parked(last));
  EXPECT_FALSE(p.policy.is_due(last.at + p.policy.limits().period));
  EXPECT_TRUE(p.policy.is_due(last.at + p.policy.limits().pause));
}

TEST(awake_time, counts_a_stretch_that_has_not_ended) {
  using std::chrono::seconds;
  awake_time awake;
  const time_point start(seconds(100));
  awake.woke(start);
  awake.falls_asleep(start + seconds(2));
  EXPECT_EQ(awake.until(start + seconds(10)), seconds(2));
  awake.woke(start + seconds(10));
  EXPECT_EQ(awake.until(start + seconds(15)), seconds(7));
}

// A loop on a thread of its own, with a socket whose bytes it counts.
class running_loop {
 public:
  running_loop() {
    user_.then = [this] {
      if (hangs_away_from_home && std::this_thread::get_id() != home_) hangs = true;
      if (hangs_in_thread == std::this_thread::get_id()) hangs = true;
      while (hangs) std::this_thread::yield();
      const int bytes = socket_.drain();
      if (bytes != 0) was_read_at_home = std::this_thread::get_id() == home_;
      read_ += bytes;
      socket_.stream->wait(readiness::readable, watcher_);
      if (ends_) loop.stop();
      return time_point::max();
    };
  }
  ~running_loop() { end(); }

  void start() {
    thread_ = std::thread([this] {
      home_ = std::this_thread::get_id();
      task_id_ = ::gettid();
      loop.run();
    });
  }
  void end() {
    ends_ = true;
    loop.wake();
    if (thread_.joinable()) thread_.join();
  }
  // How often its thread has gone to sleep.
  long sleeps() const {
    std::ifstream status("/proc/self/task/" + std::to_string(task_id_) + "/status");
    long count = 0;
    for (std::string word; status >> word;) {
      if (word == "voluntary_ctxt_switches:") status >> count;
    }
    return count;
  }
  // Returns once the loop has read a byte.
  void ping() {
    socket_.say("x");
    for (++said_; read_ < said_;) std::this_thread::yield();
  }

 private:
  counting_user user_;

 public:
  batch_loop loop{user_};
  std::atomic<bool> hangs{false};
  std::atomic<bool> hangs_away_from_home{false};
  std::atomic<std::thread::id> hangs_in_thread{};
  std::atomic<bool> was_read_at_home{true};

 private:
  recording_watcher watcher_;
  connected socket_{loop.sockets()};
  int said_ = 0;
  std::atomic<int> read_{0};
  std::atomic<bool> ends_{false};
  std::thread::id home_;
  std::atomic<pid_t> task_id_{0};
  std::thread thread_;
};

// The limits leave nothing to the machine's speed. A lost event is a wait without an end, which the alarm turns into
// the end of the program.
class parked_loop_test : public ::testing::Test {
 protected:
  void SetUp() override { ::alarm(patience_s); }
  void start(const parking_limits& limits) {
    guest.loop.set_host(host.loop, limits);
    host.start();
    guest.start();
  }
  void park() {
    do {
      host.ping();
      guest.ping();
    } while (guest.was_read_at_home);
  }
  void hang_host_in_batch_of_guest() {
    auto limits = always;
    limits.period = std::chrono::milliseconds(50);
    limits.wakeups_min = 1;
    start(limits);
    guest.hangs_away_from_home = true;
    while (!guest.hangs) {
      host.ping();
      guest.loop.wake();
    }
  }
  void TearDown() override {
    host.end();
    guest.end();
    ::alarm(0);
  }

  static constexpr unsigned patience_s = 120;
  static constexpr parking_limits always{.period = std::chrono::milliseconds(2),
                                         .wakeups_min = 0,
                                         .parks_below = 100,
                                         .returns_above = 100,
                                         .pause = std::chrono::milliseconds(2)};
  running_loop host;
  running_loop guest;
};

TEST_F(parked_loop_test, no_event_is_lost_while_the_thread_parks_and_returns) {
  auto limits = always;
  limits.returns_above = 0;
  start(limits);
  for (int round = 0; round < 20; ++round) {
    park();
    while (!guest.was_read_at_home) guest.ping();
  }
}

TEST_F(parked_loop_test, a_host_that_hangs_loses_its_guest) {
  auto limits = always;
  limits.period = std::chrono::milliseconds(50);
  limits.wakeups_min = 1;
  start(limits);
  park();
  host.hangs = true;
  host.loop.wake();
  while (!guest.was_read_at_home) guest.ping();
  host.hangs = false;
}

TEST_F(parked_loop_test, a_host_is_served_while_its_thread_hangs_in_a_batch_of_its_guest) {
  hang_host_in_batch_of_guest();
  host.ping();
  EXPECT_FALSE(host.was_read_at_home);
  guest.hangs_away_from_home = guest.hangs = false;
  guest.ping();
}

TEST_F(parked_loop_test, a_loop_with_too_many_sockets_does_not_park) {
  auto limits = always;
  limits.sockets_max = 0;
  start(limits);
  for (int round = 0; round < 1000; ++round) {
    host.ping();
    guest.ping();
    ASSERT_TRUE(guest.was_read_at_home);
  }
}

TEST_F(parked_loop_test, a_thread_that_stands_in_does_not_spin_while_the_turn_of_the_host_is_taken) {
  hang_host_in_batch_of_guest();
  host.ping();
  std::thread taker([this] {
    host.hangs_in_thread = std::this_thread::get_id();
    while (!host.loop.run_batch_elsewhere()) std::this_thread::yield();
  });
  while (!host.hangs) std::this_thread::yield();
  host.loop.wake();
  // A thread that spins never gives its core up of its own accord.
  for (const auto before = guest.sleeps(); guest.sleeps() < before + 20;) std::this_thread::yield();
  host.hangs_in_thread = std::thread::id();
  host.hangs = false;
  taker.join();
  guest.hangs_away_from_home = guest.hangs = false;
  host.ping();
  guest.ping();
}

TEST_F(parked_loop_test, a_guest_goes_on_after_its_host_has_stopped) {
  start(always);
  park();
  host.end();
  guest.ping();
  EXPECT_TRUE(guest.was_read_at_home);
}

TEST_F(parked_loop_test, a_host_goes_on_after_it_has_stopped_its_guest) {
  start(always);
  park();
  guest.end();
  host.ping();
  EXPECT_TRUE(host.was_read_at_home);
}

}  // namespace
}  // namespace jackdaw::net::loop_support
