// Lets the process see load peaks on any thread, so that it can return memory to the system after them.
#pragma once

#include <atomic>
#include <cstddef>

namespace jackdaw {

inline constexpr std::size_t large_allocation_bytes = 64 * 1024;

inline std::atomic<void (*)() noexcept> large_allocation_observer{nullptr};

// The calling thread allocates or frees more than large_allocation_bytes.
inline void note_large_allocation() noexcept {
  if (const auto observer = large_allocation_observer.load(std::memory_order_acquire)) observer();
}

}  // namespace jackdaw
