// What the cluster metadata knows about a partition's records in tiered storage
// (docs/development/formats/tiered-storage.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::metadata {

// Increases when tiering is disabled for a topic, so that later uploads of the same offsets have another key prefix.
using remote_generation = strong_ordinal<struct remote_generation_tag, std::int32_t>;
// A position in the cluster's list of roots (key prefixes). A restore appends a root, and uploads go to the last one.
using root_index = strong<struct root_index_tag, std::int32_t>;
// Random for each upload, so that no key is ever written with two different contents.
using upload_id = strong<struct upload_id_tag, std::int64_t>;

// This many consecutive ranges of one level are replaced by a manifest of the next level.
inline constexpr std::size_t manifest_fan_out = 16;

// The offsets [base, end): one remote segment at level 0, otherwise a manifest that lists lower ranges. Compaction can
// have left gaps, and after DeleteRecords the first batch can start below `base`.
struct remote_range {
  offset base;
  offset end;
  std::int32_t level = 0;
  root_index root{};
  leader_epoch upload_epoch{};  // of the leader that wrote the object
  leader_epoch last_epoch{};    // of offset end - 1; a local log with another epoch there has diverged
  upload_id id{};
  std::int64_t size_bytes = 0;  // of the record batches
  std::int32_t segment_count = 1;
  std::int32_t index_bytes = 0;  // the size of the manifest, or of the part of a segment's index that reads need
  timestamp_ms max_timestamp{-1};
  timestamp_ms retention_timestamp{-1};  // retention.ms counts from here; also set if the records have no timestamps
  bool operator==(const remote_range&) const = default;
};

struct remote_log {
  offset start;       // the log start offset is at least this; never decreases
  offset end;         // the next upload starts here; equals `start` if there are no ranges
  offset deleted_to;  // objects that end at or below this offset are deleted; at most `start`
  // The segments in the first range, if it is a manifest, that end at or below `start`.
  std::int64_t expired_bytes = 0;
  std::int32_t expired_segments = 0;
  std::vector<remote_range> ranges{};  // contiguous; the first contains `start`, and the last ends at `end`
  // The latest quorum recovery whose lost uploads a leader has searched for.
  std::int64_t searched_generation = 0;

  std::int64_t size_bytes() const noexcept {
    std::int64_t total = -expired_bytes;
    for (const auto& range : ranges) total += range.size_bytes;
    return total;
  }
  std::int64_t segment_count() const noexcept {
    std::int64_t total = -expired_segments;
    for (const auto& range : ranges) total += range.segment_count;
    return total;
  }
  bool operator==(const remote_log&) const = default;
};

// A partition without a remote log behaves like one that is empty at offset 0.
inline const remote_log& log_or_empty(const remote_log* log) noexcept {
  static const remote_log empty{};
  return log != nullptr ? *log : empty;
}

}  // namespace jackdaw::metadata
