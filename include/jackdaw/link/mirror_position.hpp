// What a link's fetcher and the owner of a mirror partition tell each other.
#pragma once

#include <algorithm>
#include <optional>
#include <string>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::link {

struct mirror_position {
  leader_epoch local_epoch;  // of this cluster's leader; a mirrored batch must have a lower one
  offset log_start;
  offset high_watermark;
  offset last_stable;
  offset log_end;
  leader_epoch last_epoch;     // of the last record; -1 if the log is empty
  bool is_backlogged = false;  // the followers or the disk must catch up first
  offset source_log_start{0};  // of the last write to this leader
  bool operator==(const mirror_position&) const = default;
};

struct mirror_write {
  offset from;            // the log end offset for which the batches were fetched
  mutable_bytes batches;  // complete and in order; may be empty
  offset source_log_start;
  // Set for a mirror with deletion protection, which keeps its records from this offset on.
  std::optional<offset> keep_from{};
  std::optional<timestamp_ms> late_arrival{};  // at the source, if that is Jackdaw: see log/arrivals.hpp

  offset wanted_log_start() const noexcept { return std::min(source_log_start, keep_from.value_or(source_log_start)); }
  // Whether the write is needed without batches. The source's log start offset limits a protected mirror's retention.
  bool moves_start(const mirror_position& at) const noexcept {
    return at.log_start < wanted_log_start() || (keep_from && at.source_log_start < source_log_start);
  }
};

struct mirror_outcome {
  std::optional<mirror_position> position;  // after the write
  std::string problem{};                    // why the batches are corrupt, or could not be written
};

}  // namespace jackdaw::link
