// Divides a fetch's max.bytes among partitions that different shards read in parallel.
//
// Each pass reserves space for the unread partitions in response order (KIP-74). Only these may use the disk or a
// replication quota. The others are read speculatively from memory, so that a small fetch needs a single pass.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "partitions/requests/partition_jobs.hpp"

namespace jackdaw::broker {

struct planned_read {
  std::size_t item = 0;
  std::int32_t max_bytes = 0;
  bool is_speculative = false;
  bool is_first = false;  // no earlier partition has records, so its first batch may exceed the limits
};

// Plans the next pass over the items that are `is_deferred`. Empty when the response is complete.
std::vector<planned_read> plan_reads(std::span<const read_item> items, std::int64_t max_bytes, int passes_done);

// How much each of `owners` shards may read speculatively in one pass.
std::int64_t speculative_share(std::int64_t max_bytes, std::size_t owners);

}  // namespace jackdaw::broker
