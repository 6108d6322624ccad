// Completes prepared transactions during an export. Kafka can't be left to do it: it drops the marker of a partition
// that has no leader when the coordinator loads, which is common while a cluster starts.
//
// Each replica gets the markers in a new segment and in a leader epoch of its own, so followers truncate theirs and
// copy the leader's. These epochs are unused only if all nodes export the same state.
#pragma once

#include <map>
#include <vector>

#include "jackdaw/coordinator/views/state_records.hpp"
#include "jackdaw/migration/partition_files.hpp"

namespace jackdaw::migration {

struct missing_marker {
  producer_id producer;
  producer_epoch epoch;
  bool commits = false;
};
using marker_map = std::map<metadata::transaction_partition, std::vector<missing_marker>>;

// Some partitions may have their marker already. A second one has no effect.
marker_map missing_markers(const coordinator::state_source& from);

// The minimum leader epoch to export for a partition that gets markers.
leader_epoch epoch_after_markers(const metadata::partition_state& partition) noexcept;

// Read-only. Adds the segments for this broker's replicas to `changes`. The logs must have been closed cleanly.
result<void> add_marker_segments(log::disk& disk, const marker_map& markers, const metadata::image& image,
                                 broker_id self, raft_term term, timestamp_ms now,
                                 std::vector<directory_changes>& changes);

}  // namespace jackdaw::migration
