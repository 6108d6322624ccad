// Starting threads where the system limits their number: pids.max of a control group, TasksMax of systemd, ulimit -u.
#pragma once

#include <cstddef>
#include <functional>
#include <string_view>
#include <thread>

namespace jackdaw::disk {

inline constexpr std::string_view thread_limit_advice =
    "raise the thread limit (ulimit -u, systemd's TasksMax, or the container's pids limit)";

// How many more threads this process can have now, up to `wanted`. Starts and ends them to find out.
std::size_t available_threads(std::size_t wanted);

// For a thread without which the program can't begin. If the system refuses it for a second, the process ends with
// status 1 and a line that names `purpose`: threads that have started would wait for ever for the missing one.
std::thread start_essential_thread(std::string_view purpose, const std::function<void()>& body);

// Gives the calling thread a stack on which the crash handler can log a stack overflow. start_essential_thread and
// configure_thread call this. On other threads, a stack overflow terminates the process without a log.
void install_signal_stack() noexcept;

// Names the calling thread. With a positive `niceness`, it yields a busy core to the shards.
void configure_thread(const char* name, int niceness) noexcept;
// Whether configure_thread lowered the calling thread's priority.
bool has_low_priority() noexcept;

}  // namespace jackdaw::disk
