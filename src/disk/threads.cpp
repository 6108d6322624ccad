#include "jackdaw/disk/threads.hpp"

#include <fmt/format.h>
#include <pthread.h>

#include <signal.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <mutex>
#include <system_error>
#include <vector>

namespace jackdaw::disk {

// Not std::thread: each of those maps a stack of megabytes, and a heap of its own when it frees its function.
std::size_t available_threads(std::size_t wanted) {
  constexpr std::size_t stack_bytes = 256 * 1024;
  pthread_attr_t small;
  ::pthread_attr_init(&small);
  ::pthread_attr_setstacksize(&small, stack_bytes);
  std::mutex gate;
  std::unique_lock closed(gate);
  const auto pass = [](void* at) -> void* {
    const std::lock_guard passed(*static_cast<std::mutex*>(at));
    return nullptr;
  };
  std::vector<pthread_t> started;
  started.reserve(wanted);
  for (pthread_t one{}; started.size() < wanted && ::pthread_create(&one, &small, pass, &gate) == 0;)
    started.push_back(one);
  closed.unlock();
  for (const pthread_t one : started) ::pthread_join(one, nullptr);
  ::pthread_attr_destroy(&small);
  return started.size();
}

std::thread start_essential_thread(std::string_view purpose, const std::function<void()>& body) {
  // Linux counts a thread for a moment after it was joined.
  constexpr int attempts = 100;
  constexpr auto pause = std::chrono::milliseconds(10);
  for (int attempt = 1;; ++attempt) {
    try {
      return std::thread([body] {
        install_signal_stack();
        body();
      });
    } catch (const std::system_error& refused) {
      if (attempt == attempts) {
        const auto line =
            fmt::format("Failed to start a thread for {} ({}): {}\n", purpose, refused.what(), thread_limit_advice);
        std::fputs(line.c_str(), stderr);
        std::_Exit(1);
      }
    }
    std::this_thread::sleep_for(pause);
  }
}

namespace {
thread_local int thread_niceness = 0;

// Uses no physical memory until a signal handler runs on it.
class signal_stack {
 public:
  signal_stack() noexcept {
    stack_t current{};
    if (::sigaltstack(nullptr, &current) != 0 || current.ss_flags != SS_DISABLE) return;  // a sanitizer has its own
    memory_ = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK, -1, 0);
    if (memory_ != MAP_FAILED) configure(0);
  }
  ~signal_stack() {
    if (memory_ != MAP_FAILED && configure(SS_DISABLE)) ::munmap(memory_, size);
  }
  signal_stack(const signal_stack&) = delete;
  signal_stack& operator=(const signal_stack&) = delete;

 private:
  bool configure(int flags) const noexcept {
    const stack_t stack{.ss_sp = memory_, .ss_flags = flags, .ss_size = size};
    return ::sigaltstack(&stack, nullptr) == 0;
  }

  static constexpr std::size_t size = 65'536;
  void* memory_ = MAP_FAILED;
};
}  // namespace

void install_signal_stack() noexcept { thread_local const signal_stack stack; }

void configure_thread(const char* name, int niceness) noexcept {
  ::pthread_setname_np(::pthread_self(), name);
  install_signal_stack();
  thread_niceness = niceness;
  if (niceness == 0) return;
  // Relative to the main thread, so that a higher priority for the process does not starve its workers.
  const int base = ::getpriority(PRIO_PROCESS, static_cast<id_t>(::getpid()));
  // On Linux, this affects only the thread. If it fails, the work still gets done.
  static_cast<void>(::setpriority(PRIO_PROCESS, 0, base + niceness));
}

bool has_low_priority() noexcept { return thread_niceness > 0; }

}  // namespace jackdaw::disk
