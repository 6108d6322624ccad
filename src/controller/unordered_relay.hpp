// A 0.2.0 broker relays Produce requests while it is marked as shutting down, and can relay a producer's second batch
// without the first. The new leader cannot always detect that, so the controller never marks such a broker.
#pragma once

#include "jackdaw/controller/features.hpp"
#include "jackdaw/metadata/compact_records.hpp"

namespace jackdaw::controller {

inline bool has_unordered_relay(const metadata::broker_registered& broker) {
  return supports(broker, metadata::format_feature, metadata::compact_partitions_level) &&
         !supports(broker, metadata::format_feature, metadata::compact_offsets_level);
}

}  // namespace jackdaw::controller
