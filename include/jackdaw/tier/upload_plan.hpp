// What a leader adds to the bucket next: local segments, and manifests that keep its metadata entry small.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "jackdaw/log/tiered.hpp"
#include "jackdaw/tier/keys.hpp"

namespace jackdaw::tier {

// Why a segment has not been uploaded.
enum class upload_state : std::uint8_t {
  not_leader,        // or the topic is not tiered
  active_segment,    // all closed segments are uploaded
  not_replicated,    // the segment ends above the high watermark
  open_transaction,  // the segment ends above the last stable offset
  copy_lag,          // remote.copy.lag.ms, remote.copy.lag.bytes
  copy_disabled,     // remote.log.copy.disable
  store_unverified,  // this broker has not found the cluster marker in the store
  queued,            // waiting for the next check, an upload slot or the copy quota
  uploading,
  failed,  // the last attempt failed and will be retried
};

// The leader's log at one moment.
struct local_view {
  std::vector<log::local_segment> segments;  // those that end above both the tiered end and the log start offset
  offset log_start;
  offset local_start;
  offset last_stable;
  offset high_watermark;
  timestamp_ms now;
  offset source_start{0};                      // of a mirror: its source has deleted the records below this offset
  offset retention_below{INT64_MAX};           // no segment that ends above it expires
  std::optional<timestamp_ms> cluster_time{};  // by which records expire; by default `now`
};

struct upload_plan {
  std::size_t eligible = 0;                          // so many of the first segments
  upload_state next = upload_state::active_segment;  // why the one after them is not eligible
};
upload_plan plan_uploads(const local_view& local, const log::log_config& config);

// The oldest ranges that fill a manifest, if any. The last range stays, because new replicas start from it.
std::span<const remote_range> plan_spill(std::span<const remote_range> ranges) noexcept;

}  // namespace jackdaw::tier
