// Returns free heap memory to the operating system after load peaks. The main thread does it, so no shard is delayed.
#pragma once

#include <csignal>
#include <cstddef>

namespace jackdaw::app {

// Call before starting threads. `threads` is the number of threads that allocate heavily. Under load, they keep
// about `spare_bytes` of free memory together.
void tune_allocator(std::size_t threads, std::size_t spare_bytes);

// Waits for one of `signals`, which must be blocked, and returns its number. Sleeps without a timer between peaks.
int trim_heap_until_signal(sigset_t signals);

}  // namespace jackdaw::app
