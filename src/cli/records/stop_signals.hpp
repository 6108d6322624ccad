// SIGINT and SIGTERM for the tools that run until they are stopped.
#pragma once

#include <chrono>

namespace jackdaw::cli {

// Shorter than the 10 seconds after which Docker sends SIGKILL.
inline constexpr std::chrono::seconds shutdown_timeout{5};

// From now on a signal is only noted, and a closed pipe is an error of the write. A signal that follows the first
// within a second is taken for the same, since `timeout` sends two; a later one ends the process.
void catch_stop_signals();
// Exits with an error message `shutdown_timeout` after the signal, whichever request the producer is waiting for.
void limit_producer_shutdown();
bool is_stop_signalled();
// What a shell shows for a process that the signal has ended; 0 without a signal.
int stop_signal_status();

}  // namespace jackdaw::cli
