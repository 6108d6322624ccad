// `jackdaw dev --detach`: the supervisor runs in a background process, and the caller waits only until it is ready.
#pragma once

#include <functional>
#include <string>

namespace jackdaw::cli::dev {

// Lets the foreground process exit with status 0, and redirects later errors to `log_file`.
using detach_callback = std::function<void(const std::string& log_file)>;

// Calls `work` in a new process, which shares standard output and error with this one, and gets SIGTERM if this one
// exits, until it detaches. Returns in both processes, with the status that each should exit with.
int run_in_background(const std::function<int(const detach_callback&)>& work);

}  // namespace jackdaw::cli::dev
