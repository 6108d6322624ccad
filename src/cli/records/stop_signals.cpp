#include "stop_signals.hpp"

#include <unistd.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <string_view>
#include <tuple>

namespace jackdaw::cli {
namespace {

constexpr int signalled_status_base = 128;
std::atomic<int> stop_signal{0};
std::atomic<std::chrono::steady_clock::time_point> stop_signal_time{};

std::atomic<unsigned> shutdown_alarm_seconds{0};

void abort_producer(int) {
  constexpr std::string_view message = "ERROR shutdown timed out: unacknowledged records may be lost\n";
  std::ignore = ::write(STDERR_FILENO, message.data(), message.size());
  ::_exit(signalled_status_base + stop_signal);
}

void note_stop_signal(int number) {
  const auto now = std::chrono::steady_clock::now();
  if (stop_signal.exchange(number) == 0) {
    stop_signal_time = now;
    ::alarm(shutdown_alarm_seconds);
  }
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

void limit_producer_shutdown() {
  std::signal(SIGALRM, abort_producer);
  shutdown_alarm_seconds = static_cast<unsigned>(shutdown_timeout.count());
}

bool is_stop_signalled() { return stop_signal != 0; }

int stop_signal_status() { return is_stop_signalled() ? signalled_status_base + stop_signal : 0; }

}  // namespace jackdaw::cli
