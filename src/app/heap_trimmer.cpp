#include "heap_trimmer.hpp"

#include <malloc.h>
#include <pthread.h>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <new>
#include <utility>

#include "jackdaw/base/large_allocations.hpp"

namespace jackdaw::app {
namespace {

constexpr int mebibyte = 1024 * 1024;
constexpr int peak_signal = SIGURG;  // ignored by default
// Steady load must not keep the memory of an earlier peak forever.
constexpr int busy_seconds_max = 60;

// glibc's malloc_trim skips the free end of every arena but the main one. That end is released only when a large block
// of the arena is freed, by any thread. Each thread that takes part in a peak therefore leaves such a block behind.
struct arena_block {
  arena_block* next;
};

struct trimmer_state {
  std::atomic<int> trim_threshold = 4 * mebibyte;
  std::atomic<pthread_t> thread{};  // zero until a thread waits for peaks
  std::atomic<arena_block*> blocks = nullptr;
  std::atomic<std::uint64_t> peak = 1;
  std::atomic<bool> was_busy = false;
};
trimmer_state trimmer;

void on_large_allocation() noexcept {
  if (!trimmer.was_busy.load(std::memory_order_relaxed)) trimmer.was_busy = true;
  thread_local std::uint64_t last_peak = 0;
  const auto peak = trimmer.peak.load();
  if (std::exchange(last_peak, peak) == peak) return;
  void* memory = std::malloc(large_allocation_bytes);
  if (memory == nullptr) return;
  auto* next = trimmer.blocks.load();
  auto* block = new (memory) arena_block{next};
  while (!trimmer.blocks.compare_exchange_weak(next, block)) block->next = next;
  const pthread_t thread = trimmer.thread;
  if (next == nullptr && thread != pthread_t{}) ::pthread_kill(thread, peak_signal);
}

void keep_spare_memory() {
  ::mallopt(M_TRIM_THRESHOLD, trimmer.trim_threshold);
  ::mallopt(M_TOP_PAD, 256 * 1024);
}

void trim_heap() {
  auto* block = trimmer.blocks.exchange(nullptr);
  ++trimmer.peak;
  ::mallopt(M_TRIM_THRESHOLD, 0);
  ::mallopt(M_TOP_PAD, 0);
  while (block != nullptr) std::free(std::exchange(block, block->next));
  keep_spare_memory();
  ::malloc_trim(0);
}

}  // namespace

void tune_allocator(std::size_t threads, std::size_t spare_bytes) {
  // Mapping a 1 MiB request anew each time costs 250 page faults, more than receiving it.
  // The threshold also covers a follower's 10 MiB fetch responses.
  ::mallopt(M_MMAP_THRESHOLD, 12 * mebibyte);
  // Under load, each arena keeps space for a few such requests.
  trimmer.trim_threshold = std::clamp(static_cast<int>(spare_bytes / threads), 4 * mebibyte, 32 * mebibyte);
  keep_spare_memory();
  ::mallopt(M_ARENA_MAX, static_cast<int>(threads));
  large_allocation_observer = on_large_allocation;
}

int trim_heap_until_signal(sigset_t signals) {
  sigaddset(&signals, peak_signal);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  trimmer.thread = ::pthread_self();
  constexpr timespec second{1, 0};
  for (int busy_seconds = 0;;) {
    trimmer.was_busy = false;
    const int number = ::sigtimedwait(&signals, nullptr, trimmer.blocks.load() != nullptr ? &second : nullptr);
    if (number == peak_signal) continue;
    if (number > 0) return number;
    if (trimmer.was_busy && ++busy_seconds < busy_seconds_max) continue;
    busy_seconds = 0;
    trim_heap();
  }
}

}  // namespace jackdaw::app
