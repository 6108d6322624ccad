// Facts about retries and their deduplication.
#pragma once

#include <cstdint>

#include "facts.hpp"

namespace jackdaw::sim {

// Per producer and partition, for deduplication.
inline constexpr int batches_remembered = 5;

// A request with these records has failed, and the client gives their sequence to whichever batch it sends next.
struct sequence_released {
  std::uint64_t first = 0;
  std::uint32_t count = 0;
};
// A batch of an idempotent producer in the final log, in offset order.
struct sequence_kept {
  log_number log = 0;
  offset base;
  producer_id producer;
  std::int32_t sequence = 0;
  std::uint64_t first_record = 0;
};

}  // namespace jackdaw::sim
