// Rejects a transaction marker that arrives after its retry. With transaction protocol 1, all transactions of a
// producer can have the same epoch, so such a marker would end the producer's next transaction. Pure.
//
// A coordinator retries only after a response, or after it has abandoned the request and incremented the attempt
// number for that broker. A retry at the same leader therefore fences the abandoned request by its attempt, and a
// retry at another leader fences it by its leader epoch.
#pragma once

#include <compare>
#include <cstdint>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/protocol/error_codes.hpp"

namespace jackdaw::broker {

struct marker_attempt {
  raft_term term;  // of the coordinator
  std::int64_t number = 0;
  auto operator<=>(const marker_attempt&) const = default;
};

struct marker_origin {
  marker_attempt attempt;
  leader_epoch epoch;  // of the partition, when the coordinator sent the marker
};

// One per shard, so that it outlives a log that is closed and reopened. It need not be stored, because a restart
// changes the leader epoch.
class marker_fence {
 public:
  // Returns a retriable error for a marker that must not be appended.
  protocol::error_code admit(const marker_origin& marker, leader_epoch current) noexcept {
    if (marker.attempt < newest_ || marker.epoch < current) return protocol::error_code::fenced_leader_epoch;
    newest_ = marker.attempt;
    return protocol::error_code::none;
  }

 private:
  marker_attempt newest_;
};

}  // namespace jackdaw::broker
