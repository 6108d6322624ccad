// Whether this broker may change a partition's remote log.
#pragma once

#include "jackdaw/metadata/image.hpp"
#include "partitions/partition.hpp"

namespace jackdaw::broker {

// A replica takes the leader role only after its log continues the committed remote log (leader_reconciler.hpp).
inline bool may_upload(const partition& p, const metadata::image& image) {
  if (p.as_leading() == nullptr || p.is_placeholder() || p.health().has_unreported_fault()) return false;
  if (!p.may_start(operation::read)) return false;
  const auto* state = image.find_partition(p.topic_id(), p.name().partition);
  return state != nullptr && state->leader_epoch == p.epoch();
}

}  // namespace jackdaw::broker
