// Which tombstones and transaction markers a log lacks because compaction removed them, here or in the log that it was
// copied from. A follower that has older records but missed such a removal must copy the log again.
// docs/development/formats/log.md has the rules and the file format.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/protocol/removal_mark.hpp"

namespace jackdaw::log {

class partition_log;

inline constexpr std::string_view removal_checkpoint_name = "removal-checkpoint";

// A leader's log between two removals.
struct copy_source {
  broker_id leader{-1};
  std::int64_t mark_id = 0;
  bool operator==(const copy_source&) const noexcept = default;
};

struct removal_checkpoint {
  protocol::removal_mark mark;
  copy_source source{};    // of all local records, while the log ends below the end of that source's mark
  bool is_stored = false;  // the file has these values
  // Assumed for a topic that was not compacted when its log was opened. It applies only if the topic is compacted
  // later.
  bool is_dormant = false;
  // Only in memory: a source without a mark applies while the log ends below this offset, or below the local mark.
  offset unmarked_copy_end{0};

  // Durable when it returns, and only after all earlier renames in the directory. Waits for the disk.
  result<void> write(disk& d, const std::string& directory) const;
  // errc::not_found, errc::corrupt, errc::io.
  static result<removal_checkpoint> read(disk& d, const std::string& directory);
  bool operator==(const removal_checkpoint&) const noexcept = default;
};

// The default value for a log without segments, and during a truncation.
removal_checkpoint removals(const partition_log& log) noexcept;
// Changes only the memory. Does nothing in the same two cases.
void set_removals(partition_log& log, const removal_checkpoint& to) noexcept;
// Creates the first segment if there is none, because the checkpoint is valid only together with segments.
result<void> prepare_removals(partition_log& log, timestamp_ms now);
// A new leader writes its own records from `epoch_start` on, so what its source had removed there does not apply.
void limit_removals(partition_log& log, offset epoch_start) noexcept;
// True for a compacted log that was created since the start, until the cleaner's first pass. Followers would assume
// removals in all its gaps, so a new leader must give the mark an ID.
bool needs_mark_id(const partition_log& log) noexcept;
void set_mark_id(partition_log& log, std::int64_t id) noexcept;

// If the log is empty or still being copied, notes in memory that its records up to `end` will come from this leader,
// which reports no mark.
void note_unmarked_source(partition_log& log, broker_id leader, offset end, timestamp_ms now);

// What a follower must do before it appends at its log end offset.
enum class copy_step : std::uint8_t {
  append,
  adopt,    // store the leader's mark: the log is empty, and is about to inherit the leader's gaps
  limit,    // store that the local mark ends here: this leader has everything from here on
  restart,  // discard the log: it may have records whose tombstone or marker the leader has removed
};
copy_step next_copy_step(const partition_log& log, broker_id leader, const protocol::removal_mark& leaders_mark);

}  // namespace jackdaw::log
