// Measures the memory that some work needs at its peak.
#pragma once

#include <malloc.h>

#include <cstddef>
#include <fstream>
#include <string>

namespace jackdaw::testing {

inline std::size_t peak_resident_bytes() {
  std::ifstream status("/proc/self/status");
  std::string word;
  while (status >> word && word != "VmHWM:") continue;
  std::size_t kib = 0;
  status >> kib;
  return kib * 1024;
}

// How far `work` raises the resident memory. Always 0 with a sanitizer, whose allocator keeps freed memory.
template <class Work>
std::size_t peak_memory_of(Work work) {
  ::malloc_trim(0);
  std::ofstream("/proc/self/clear_refs") << '5';  // resets the peak
  const std::size_t before = peak_resident_bytes();
  work();
  bool has_sanitizer = false;
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  has_sanitizer = true;
#elif defined(__has_feature)
  has_sanitizer = __has_feature(address_sanitizer) || __has_feature(thread_sanitizer);
#endif
  const std::size_t after = peak_resident_bytes();
  return has_sanitizer || after < before ? 0 : after - before;
}

}  // namespace jackdaw::testing
