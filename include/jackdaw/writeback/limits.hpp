// The sizes that the writeback policy works with.
#pragma once

#include <cstdint>

namespace jackdaw::writeback {

// The simulator scales these down to its small logs.
struct write_sizes {
  // Only complete units are written, so the page that is being appended to is left alone. A multiple of the page size.
  std::uint64_t unit_bytes = 16 << 10;

  // The usual write. Cloud volumes count up to 256 KiB as one operation, and the slowest write it in a few ms.
  std::uint64_t chunk_bytes() const noexcept { return 16 * unit_bytes; }
};

// The kernel's limits on dirty pages.
struct dirty_limits {
  std::uint64_t background_bytes = 0;  // above this, the kernel's own writeback fills the disk's queue
  std::uint64_t ceiling_bytes = 0;     // above this, the kernel pauses the threads that write
};

}  // namespace jackdaw::writeback
