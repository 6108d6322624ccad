#include "crash_handler.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <pthread.h>
#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <stdexcept>
#include <thread>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/disk/threads.hpp"

namespace jackdaw::app {
namespace {

class crash_handler : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!has_crash_handler()) GTEST_SKIP() << "the sanitizer reports crashes";
    GTEST_FLAG_SET(death_test_style, "threadsafe");
  }

  static void crash_in(void (*action)()) {
    ::prctl(PR_SET_DUMPABLE, 0);
    install_crash_handler({"1.2.3", "abcd"});
    action();
  }
};

int overflow_stack(int depth) {
  volatile int frame[64] = {depth};
  return depth < 0 ? 0 : overflow_stack(depth + 1) + frame[0];
}

void overflow_worker_stack() {
  std::thread([] {
    disk::configure_thread("worker", 0);
    std::_Exit(overflow_stack(0));
  }).join();
}

void overflow_shard_stack() {
  disk::start_essential_thread("a shard", [] { std::_Exit(overflow_stack(0)); }).join();
}

void abort_with_full_pipe() {
  sigset_t all;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_BLOCK, &all, nullptr);  // as inherited from a parent process
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_NONBLOCK) != 0) return;
  while (::write(ends[1], "x", 1) == 1) {
  }
  ::fcntl(ends[1], F_SETFL, 0);
  ::dup2(ends[1], STDERR_FILENO);
  std::abort();
}

TEST_F(crash_handler, logs_a_stack_overflow_of_the_main_thread) {
  EXPECT_EXIT(crash_in([] { std::_Exit(overflow_stack(0)); }), ::testing::KilledBySignal(SIGSEGV),
              "Fatal signal SIGSEGV .* in jackdawd 1.2.3 .commit abcd., build ID .*#0 jackdawd.0x.*#100 jackdawd.0x");
}

TEST_F(crash_handler, logs_a_stack_overflow_of_another_thread) {
  EXPECT_EXIT(crash_in(overflow_worker_stack), ::testing::KilledBySignal(SIGSEGV), "thread=worker.*#100 jackdawd.0x");
  EXPECT_EXIT(crash_in(overflow_shard_stack), ::testing::KilledBySignal(SIGSEGV), "#100 jackdawd.0x");
}

TEST_F(crash_handler, logs_a_failed_assertion_after_its_message) {
  EXPECT_EXIT(crash_in([] { JD_ASSERT(::getpid() == 0); }), ::testing::KilledBySignal(SIGABRT),
              "broken invariant.*Fatal signal SIGABRT.* jackdawd.0x");
}

TEST_F(crash_handler, logs_an_uncaught_exception) {
  EXPECT_EXIT(crash_in([] { std::thread([] { throw std::runtime_error("planted"); }).join(); }),
              ::testing::KilledBySignal(SIGABRT), "planted.*Fatal signal SIGABRT.* jackdawd.0x");
}

TEST_F(crash_handler, terminates_although_standard_error_is_blocked) {
  EXPECT_EXIT(crash_in(abort_with_full_pipe), ::testing::KilledBySignal(SIGABRT), "");
}

}  // namespace
}  // namespace jackdaw::app
