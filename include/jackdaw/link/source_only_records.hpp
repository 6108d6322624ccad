// The records that a promoted topic lacks: those that a failover left behind, and those written to the source later.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "jackdaw/link/omissions.hpp"
#include "jackdaw/link/switchover.hpp"

namespace jackdaw::link {

struct promoted_partition {
  source_offsets source;
  offset copied_end = no_offset;  // -1: unknown
};

// The mirror's high watermark at its promotion, or -1. A failover can have copied a little more.
offset end_at_promotion(const metadata::mirror_topic& mirror, partition_id partition);

// Empty only if the source is known to have no such records. `partitions` are the source's, in order.
std::vector<omission> source_only_records(std::string_view topic, std::span<const promoted_partition> partitions);

omission not_compared(std::string_view topic, std::string_view cause);

}  // namespace jackdaw::link
