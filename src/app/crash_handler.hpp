// Logs a crash to standard error: the version, the signal and a stack trace (docs/operations/reporting-a-bug.md).
#pragma once

#include "jackdaw/base/build_info.hpp"

namespace jackdaw::app {

// Call once, before any thread starts. The process still terminates by the original signal, so its exit status and core
// dump do not change.
void install_crash_handler(const build_info& build);
// False in a sanitizer build, where the above does nothing: the sanitizer's own report is more useful.
bool has_crash_handler() noexcept;

}  // namespace jackdaw::app
