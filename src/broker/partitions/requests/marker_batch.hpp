// A transaction marker in a buffer that can be appended.
#pragma once

#include <memory>

#include "jackdaw/base/buffer.hpp"
#include "jackdaw/protocol/transaction_marker.hpp"

namespace jackdaw::broker {

using protocol::marker_fields;

std::shared_ptr<buffer> marker_batch(const marker_fields& marker, timestamp_ms now);

}  // namespace jackdaw::broker
