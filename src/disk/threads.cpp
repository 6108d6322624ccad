#include "jackdaw/disk/threads.hpp"

#include <fmt/format.h>
#include <pthread.h>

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
      return std::thread(body);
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
}  // namespace

void configure_thread(const char* name, int niceness) noexcept {
  ::pthread_setname_np(::pthread_self(), name);
  thread_niceness = niceness;
  if (niceness == 0) return;
  // Relative to the main thread, so that a higher priority for the process does not starve its workers.
  const int base = ::getpriority(PRIO_PROCESS, static_cast<id_t>(::getpid()));
  // On Linux, this affects only the thread. If it fails, the work still gets done.
  static_cast<void>(::setpriority(PRIO_PROCESS, 0, base + niceness));
}

bool has_low_priority() noexcept { return thread_niceness > 0; }

}  // namespace jackdaw::disk
