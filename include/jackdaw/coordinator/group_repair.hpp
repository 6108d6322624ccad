// Establishes the coordinator's invariants for group state that another coordinator wrote. Members that violate them
// are removed and have to rejoin. An assignment that is not provably current is followed by a rebalance.
#pragma once

#include "jackdaw/metadata/consumer_group_records.hpp"
#include "jackdaw/metadata/group_records.hpp"
#include "jackdaw/metadata/streams_group_records.hpp"

namespace jackdaw::coordinator {

void repair_group(metadata::group_stored& group);

// The change holds the whole group, with unique member IDs and sorted lists. The topics hash and the subtopology sizes
// are derived from the target assignment, so the first heartbeat starts a rebalance only if that no longer covers the
// topics.
void repair_group(metadata::consumer_group_change& group);
// An invalid topology is removed.
void repair_group(metadata::streams_group_change& group);

}  // namespace jackdaw::coordinator
