// Encodes the control batch that completes a transaction.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::protocol {

struct marker_fields {
  producer_id id;
  producer_epoch epoch;
  std::int32_t coordinator_epoch = 0;
  bool commits = false;
};

std::vector<std::byte> encode_marker(const marker_fields& marker, timestamp_ms now);

}  // namespace jackdaw::protocol
