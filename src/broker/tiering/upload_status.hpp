// The progress of a partition's uploads, for `jackdaw log explain` and the lag gauges.
#pragma once

#include <cstdint>
#include <string>

#include "jackdaw/base/time.hpp"

namespace jackdaw::broker {

class tiering;
struct hosted_partition;

// Why the records at the tiered end have not been uploaded.
enum class upload_state : std::uint8_t {
  not_leader,        // or the topic is not tiered
  active_segment,    // all closed segments are uploaded
  not_replicated,    // the segment ends above the high watermark
  open_transaction,  // the segment ends above the last stable offset
  copy_lag,          // remote.copy.lag.ms, remote.copy.lag.bytes
  copy_disabled,     // remote.log.copy.disable
  store_unverified,  // this broker has not found the cluster marker in the store
  queued,            // waiting for the next check or an upload slot
  uploading,
  failed,  // the last attempt failed and will be retried
};

struct upload_status {
  upload_state state = upload_state::not_leader;
  std::string last_error{};
  // Closed segments that end above the tiered end. Zero while copying is disabled.
  std::int64_t copy_lag_bytes = 0;
  std::int64_t copy_lag_segments = 0;
  // How long the oldest of them has been eligible for upload on this leader.
  duration oldest_pending{};
  // Expired remote segments that are still in the store.
  std::int64_t delete_lag_bytes = 0;
  std::int64_t delete_lag_segments = 0;
};

// Computed from memory on each call, so the lag keeps growing while the store is down.
upload_status upload_status_of(const tiering& tiers, const hosted_partition& p);

}  // namespace jackdaw::broker
