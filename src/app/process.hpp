// Functions for the process as a whole: signals, limits, memory, cores.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace jackdaw::app {

// Before any thread starts: stop signals are held back for wait_for_stop_signal, broken pipes and files that may not
// grow are errors of the write, and as many files may be open as the system allows.
void prepare_process();
// How many files and connections this process may have open, after prepare_process().
std::size_t open_files_max();

// Whether a signal has come that wait_for_stop_signal waits for.
bool is_stop_signal_pending();
// Waits for SIGTERM, SIGINT or SIGHUP (not under nohup) and returns its name. From then on a second one ends the
// process at once.
std::string wait_for_stop_signal();

// 32 bytes that nobody can guess.
std::string random_secret();
std::uint64_t random_seed();

// Cores that this process may use, its control group's quota included; at least 1.
std::size_t usable_cores();
// The memory that its control group allows this process; nothing: it has no limit.
std::optional<std::uint64_t> memory_limit_bytes();

}  // namespace jackdaw::app
