// The batch headers of a partition's committed log, for comparing two clusters.
#pragma once

#include <cstdint>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/ids.hpp"

namespace jackdaw::sim {

enum class batch_role : std::uint8_t { plain, transactional, commit_marker, abort_marker };

struct batch_summary {
  offset base;
  offset next;
  leader_epoch epoch;
  std::uint32_t crc = 0;
  producer_id producer{};
  batch_role role = batch_role::plain;
  bool operator==(const batch_summary&) const = default;
};

struct log_summary {
  offset start;
  offset end;  // after the last batch
  std::vector<batch_summary> batches;

  // The offset of the first batch with at least this epoch, or the end.
  offset start_of_epoch(leader_epoch epoch) const;
  // The end of the last batch with a lower epoch. It is below start_of_epoch() if compaction has left a gap there.
  offset end_before_epoch(leader_epoch epoch) const;
};

// Omits the batches that lie outside [start, high_watermark).
log_summary summarize(bytes_view batches, offset start, offset high_watermark);

}  // namespace jackdaw::sim
