// No checksum covers a batch's base offset, and no later batch contradicts that of the last one. If it is too high, the
// log seems to end with a gap and a batch, as a compacted log can. Only another replica can tell the difference.
#pragma once

#include <cstdint>
#include <optional>

#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

struct batch_after_gap {
  offset gap_start;
  offset base;
  offset end;
  std::uint32_t crc = 0;
  bool is_suspect = true;  // the gap is very likely corruption, so the batch must not count in an election
};

// Nothing unless the active segment's last batch follows a gap: the next segment's base offset confirms any other
// segment's. Waits for the disk.
std::optional<batch_after_gap> find_last_batch_after_gap(partition_log& log, offset checkpointed_high_watermark);
// Nothing if the active segment is empty or corrupt. Waits for the disk.
std::optional<std::uint32_t> last_batch_crc(partition_log& log);

}  // namespace jackdaw::log
