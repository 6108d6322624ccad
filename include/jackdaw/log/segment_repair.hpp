// Rewrites a segment with replacements for its corrupt ranges, corrected leader epochs and new indexes. The new files
// replace the old ones as after a compaction (segment_swap.hpp), so a crash leaves one or the other, and readers keep
// the files they hold.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/log/range_copy.hpp"

namespace jackdaw::log {

// What must happen before a segment can be rewritten.
enum class repair_prerequisite : std::uint8_t {
  none,
  roll,
  flush,
  swap,  // of an earlier rewrite or compaction; a removal_job runs it
};
// Only if is_current(log, damage).
repair_prerequisite prerequisite_for(const partition_log& log, const segment_damage& damage) noexcept;

class segment_repair {
 public:
  // Only without a prerequisite, and not during a compaction. `copies` has one entry for each range. Unreadable bytes
  // of a range become zeros: see should_rewrite().
  segment_repair(const partition_log& log, const segment_damage& damage, std::vector<range_copy> copies);
  segment_repair(const segment_repair&) = delete;
  segment_repair& operator=(const segment_repair&) = delete;
  ~segment_repair();

  // On any thread. Copies about `bytes_max`, and returns true when the new files are durable. errc::corrupt if the
  // segment has corruption that the scan did not find, errc::unsupported if its transaction index is corrupt and cannot
  // be rebuilt; errc::no_space, errc::io.
  result<bool> run(disk& d, std::uint64_t bytes_max);
  // After run() has returned true. False if the log has lost the segment, or was truncated.
  bool put_into(partition_log& log, timestamp_ms now);
  // The damage that is left in the new segment.
  const segment_damage& remaining() const noexcept;
  // Removes the new files. Call it, on any thread, unless put_into() has succeeded.
  void clear(disk& d);

 private:
  struct rewrite;
  std::unique_ptr<rewrite> rewrite_;
};

}  // namespace jackdaw::log
