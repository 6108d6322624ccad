// Rewinds a share group's state in a partition whose log a cluster link truncates.
#pragma once

#include <algorithm>

#include "jackdaw/metadata/share_group_records.hpp"

namespace jackdaw::coordinator {

// The offset after the last record for which the group has stored a state.
inline offset end_of_share_state(const metadata::share_partition_change& state) {
  return state.batches.empty() ? state.start : state.batches.back().last + 1;
}

// Removes the acknowledgments, so the group receives all records again from its start offset or from `limit`.
inline void rewind_share_state(metadata::share_partition_change& state, offset limit) {
  ++state.state_epoch;  // fences the writes of a leader that has the old state
  state.start = std::min(state.start, limit);
  state.complete_count = 0;
  state.batches.clear();
}

}  // namespace jackdaw::coordinator
