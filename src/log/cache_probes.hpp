// A guess by few probes whether a range of a file is in the page cache.
#pragma once

#include <cstdint>

namespace jackdaw::log {

// The probes are the range's ends and a byte of each MiB between them. file::is_cached() has eight times as many, which
// would add a twentieth to what a reader near a log's end costs. The ends alone don't tell: the read before warms the
// first page, and an append the last. `File` has is_cached() as log::file does.
template <class File>
bool seems_cached(File& file, std::uint64_t position, std::uint64_t size_bytes) {
  constexpr std::uint64_t step_bytes = 1 << 20;
  if (size_bytes == 0) return true;
  const std::uint64_t last = position + size_bytes - 1;
  for (std::uint64_t at = position; at < last; at += step_bytes) {
    if (!file.is_cached(at, 1)) return false;
  }
  return file.is_cached(last, 1);
}

}  // namespace jackdaw::log
