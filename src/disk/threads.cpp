#include "jackdaw/disk/threads.hpp"

#include <fmt/format.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <mutex>
#include <system_error>
#include <vector>

namespace jackdaw::disk {

std::size_t available_threads(std::size_t wanted) {
  std::mutex gate;
  std::unique_lock closed(gate);
  std::vector<std::thread> started;
  started.reserve(wanted);
  try {
    while (started.size() < wanted) started.emplace_back([&gate] { const std::lock_guard passed(gate); });
  } catch (const std::system_error&) {
    // The limit is reached.
  }
  closed.unlock();
  for (auto& one : started) one.join();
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
        const auto line = fmt::format("No thread for {} ({}): {}\n", purpose, refused.what(), thread_limit_advice);
        std::fputs(line.c_str(), stderr);
        std::_Exit(1);
      }
    }
    std::this_thread::sleep_for(pause);
  }
}

}  // namespace jackdaw::disk
