// Encodes the control batch that completes a transaction.
#pragma once

#include <cstdint>
#include <memory>

#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

struct marker_fields {
  producer_id id;
  producer_epoch epoch;
  std::int32_t coordinator_epoch = 0;
  bool commits = false;
};

std::shared_ptr<buffer> marker_batch(const marker_fields& marker, timestamp_ms now);

}  // namespace jackdaw::broker
