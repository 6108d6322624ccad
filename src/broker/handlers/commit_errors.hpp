// The errors of OffsetCommit and TxnOffsetCommit when the metadata log does not keep up (entry/commit_timeouts.hpp).
#pragma once

#include "entry/request.hpp"

namespace jackdaw::broker {

// A commit that has waited for its whole timeout gets Kafka's error, after which clients look for the coordinator
// again. Commits that fail without waiting are too frequent for that: the reconnections would suspend the heartbeats.
inline protocol::error_code commit_timeout_error(const request& r) noexcept {
  return r.is_refused() ? protocol::error_code::coordinator_not_available
                        : protocol::error_code::coordinator_load_in_progress;
}

}  // namespace jackdaw::broker
