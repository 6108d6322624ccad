// Distinguishes a blocked partition from one whose consumer is still busy with its other partitions. Pure.
#pragma once

#include "jackdaw/admin/groups.hpp"
#include "jackdaw/admin/statistics.hpp"

namespace jackdaw::admin {

// Clients process the fetched records of one partition before those of the next. A partition is therefore only waiting
// while its consumer makes progress on records that are at least half as old as the stall. A consumer that has reached
// newer records has left the partition behind.
constexpr bool backlog_explains_stall(double backlog_seconds, double stalled_seconds) noexcept {
  return backlog_seconds * 2 >= stalled_seconds;
}

// Clears the stuck flag of the partitions that are only waiting for their member. `offsets` must be sorted. Returns
// the number of partitions that remain stuck.
std::int32_t clear_waiting_partitions(std::vector<offset_statistics>& offsets, const group_description& group);

}  // namespace jackdaw::admin
