// Gives missing offsets an empty segment, which a segment_repair then fills. A repair of any length thus writes each
// record once, and no segment outgrows its indexes.
#pragma once

#include <memory>
#include <string>

#include "jackdaw/log/corruption_scan.hpp"

namespace jackdaw::log {

class snapshot_lookup;

// The log must not be truncated, compacted or lose a segment from construction until put_into().
class segment_insertion {
 public:
  // `base` is below the first segment of a log with a lost start, or where a segment_repair has left a gap.
  segment_insertion(const partition_log& log, offset base);
  segment_insertion(const segment_insertion&) = delete;
  segment_insertion& operator=(const segment_insertion&) = delete;
  ~segment_insertion();

  // On any thread. errc::io, errc::no_space.
  result<void> run(disk& d);
  // After run() has succeeded. Also errc::busy, if the log no longer needs the segment.
  result<void> put_into(partition_log& log, timestamp_ms now);

 private:
  std::string directory_;
  offset base_;
  offset first_base_;                          // of the log
  std::unique_ptr<snapshot_lookup> snapshot_;  // null unless a snapshot is due at `base_`
};

bool has_open_transaction(const partition_log& log) noexcept;

// Removes the gap at the end from `damage`, and returns it as the damage of the inserted segment.
segment_damage split_off_gap(segment_damage& damage);

}  // namespace jackdaw::log
