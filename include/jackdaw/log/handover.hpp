// A log moves to another data directory: its records are copied, and the state that can't be made from them is handed
// over. That is the state from records that were deleted or compacted (producers, transactions, leader epochs), and the
// log's offsets in the checkpoints of the data directory.
//
//   log_handover handover(log, high_watermark);      // the log takes no records from now on
//   on a worker: the last batches are copied; handover.put_into(disk, directory of the copy);
//                take_handover(copy, disk, now);     // before its last flush, and before the directory is renamed
//   inherit(copy, log);                              // the copy is the log
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/log/removals.hpp"

namespace jackdaw::log {

class partition_log;

class log_handover {
 public:
  log_handover(const partition_log& from, offset high_watermark);
  // Writes the state as files that the opening of that directory reads. Waits for the disk. errc::io, errc::no_space.
  result<void> put_into(disk& d, const std::string& directory) const;

 private:
  std::string offsets_;
  std::string epochs_;
  std::string arrivals_;  // empty: no record is late
  removal_checkpoint removals_;
  std::string snapshot_name_;
  std::optional<std::vector<std::byte>> producers_;  // nothing: the log has no files
};

// The copy takes the state that was put into its directory. errc::io, errc::no_space, errc::corrupt.
result<void> take_handover(partition_log& copy, disk& d, timestamp_ms now);
// The copy takes from `log` the changes since then, and the state that is only in memory. `log` can't be used
// afterwards.
void inherit(partition_log& copy, partition_log& log);

// Stores a log start offset in the log's own directory, until the data directory's checkpoint has it.
result<void> hand_over_log_start(disk& d, const std::string& directory, offset log_start);

// The high watermark of a log that has moved to this directory, which may not be in the checkpoint yet; 0 if there is
// none.
offset handed_over_high_watermark(disk& d, const std::string& directory);

}  // namespace jackdaw::log
