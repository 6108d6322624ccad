#include "stop_signals.hpp"

#include <unistd.h>

#include <atomic>
#include <chrono>
#include <csignal>

namespace jackdaw::cli {
namespace {

constexpr int signalled_status_base = 128;
std::atomic<int> stop_signal{0};
std::atomic<std::chrono::steady_clock::time_point> stop_signal_time{};

void note_stop_signal(int number) {
  const auto now = std::chrono::steady_clock::now();
  if (stop_signal.exchange(number) == 0) stop_signal_time = now;
  if (now - stop_signal_time.load() > std::chrono::seconds(1)) ::_exit(signalled_status_base + number);
}

}  // namespace

void catch_stop_signals() {
  struct sigaction action {};
  action.sa_handler = note_stop_signal;
  action.sa_flags = SA_RESTART;  // a record isn't cut in the middle
  ::sigfillset(&action.sa_mask);
  ::sigaction(SIGINT, &action, nullptr);
  ::sigaction(SIGTERM, &action, nullptr);
  std::signal(SIGPIPE, SIG_IGN);
}

bool is_stop_signalled() { return stop_signal != 0; }

int stop_signal_status() { return is_stop_signalled() ? signalled_status_base + stop_signal : 0; }

}  // namespace jackdaw::cli
