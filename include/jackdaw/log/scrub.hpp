// One step of the scrub: verifies the framing, checksums and leader epochs of some batches of one segment, and after
// the last batch its transaction index. A step keeps no file open, and the log may change at any time, also between two
// steps.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

class epoch_check;
class expected_aborts;

// Where the scrub of one log continues. The default is the start of the log.
struct scrub_cursor {
  offset segment{0};  // a base offset; the next segment applies if that one is gone
  std::uint64_t position = 0;
  offset next{0};  // the offset after the last intact batch
  // The checksum of the header at `position`, which shows that the segment was not rewritten since the last step.
  // Nothing: `position` is 0, or inside a corrupt range that was already returned.
  std::optional<std::uint32_t> header_crc{};
  offset end = no_offset;  // the log end offset at the first step, so that a growing log does not delay the others
  // Of the batches before `position`. Null if the segment's transaction index is not verified in this pass.
  std::shared_ptr<expected_aborts> aborts{};
  leader_epoch epoch{};  // of the last intact batch; -1 at the start of a segment and after a restart

  bool operator==(const scrub_cursor&) const = default;
};

// The offsets between two intact batches.
struct scrub_finding {
  offset from;
  offset end;  // at most: the search for the next intact batch can take more steps

  bool operator==(const scrub_finding&) const = default;
};

struct scrub_result {
  std::optional<scrub_cursor> next;  // nothing: the log is complete
  std::uint64_t bytes = 0;
  std::vector<scrub_finding> corrupt{};
  // The first disk error. Unreadable batches are in `corrupt`, unless the file could not be opened.
  std::optional<error> disk_error{};
};

class scrub_step {
 public:
  // Does no I/O. Nothing if the log is complete. Not during a truncation or a repair.
  static std::optional<scrub_step> prepare(const partition_log& log, const scrub_cursor& cursor);

  // On any thread. Ends at the first batch boundary after `max_bytes`.
  scrub_result run(disk& d, std::uint64_t max_bytes) const;
  // If false, the file may have changed during run(), so that `corrupt` and `disk_error` mean nothing.
  bool is_current(const partition_log& log) const noexcept;

 private:
  class scan;
  scrub_step() = default;

  bool has_lost_end(disk& d, offset from) const;

  std::string directory_;
  std::shared_ptr<const segment> closed_;  // null for the active segment
  std::shared_ptr<const epoch_check> epochs_;
  scan_source source_ = scan_source::device;
  scrub_cursor cursor_;
  std::uint64_t size_bytes_ = 0;
  offset segment_end_;
  std::uint32_t truncations_ = 0;
  std::uint32_t compactions_ = 0;
};

}  // namespace jackdaw::log
