// What recovery does with a segment. Pure: segment_recovery.cpp collects the facts and applies the action. The same
// table is in docs/development/formats/log.md, and tests/unit/log/recovery_table.txt has its outcomes.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/log/partition_survey.hpp"

namespace jackdaw::log {

// The evidence about a whole log.
struct expected_log {
  offset complete_below{0};  // no batch below it is a torn write; the maximum after a clean shutdown
  bool was_clean = false;
  bool is_compacted = false;
  bool can_repair = false;                 // a repair can replace corrupt and missing batches
  std::optional<imported_end> imported{};  // only at the first opening after an import
};

// A segment as the directory lists it.
struct listed_segment {
  std::optional<offset> next_base{};  // empty for the last segment
  bool is_empty = false;
  bool is_indexed = true;
  bool is_next_empty = false;
};

enum class scan_depth : std::uint8_t {
  none,     // the segment is trusted
  indexes,  // if they list a batch, the empty segment is kept for a repair; otherwise it is scanned
  batches,
};
scan_depth decide_scan(const listed_segment& s, const expected_log& log) noexcept;

// Why a scan ended before the end of the file.
enum class batch_fault : std::uint8_t {
  none,
  invalid_bytes,    // the batch is incomplete, or fails its checksum
  invalid_offsets,  // it is intact, but its offsets or its epoch cannot follow the previous batch
  unreadable,       // the disk returned an error
};

// A segment after its scan.
struct segment_facts {
  offset base{0};
  offset end{0};  // of the valid batches
  std::optional<offset> next_base{};
  batch_fault fault = batch_fault::none;
  bool is_salvaged = false;  // keep_corrupt_ranges has been applied

  // Only if the next segment does not start at `end`.
  bool must_reach_next = false;     // nothing could have left a gap after this segment
  offset last_indexed = no_offset;  // in the time index, before the scan
  bool is_imported_gap = false;     // Kafka may have left it

  // Of the bytes from the fault on.
  bool is_legacy = false;  // a valid message of format v0 or v1
  bool is_preallocated = false;
  bool has_valid_batch = false;

  bool is_last() const noexcept { return !next_base; }
  bool has_gap() const noexcept { return next_base && *next_base != end; }
};

enum class recovery_action : std::uint8_t {
  keep,
  keep_corrupt_ranges,  // for a repair. Corrects headers by the checkpoints, continues the scan and decides again
  trim,                 // truncates the file without a report
  truncate,
  quarantine,  // the bytes from the fault on, and after a gap all later segments
  reject_import,
  reject_format,
  fail,  // with the read error
};

struct recovery_step {
  std::string_view name;
  recovery_action action;
};
recovery_step decide_recovery(const segment_facts& s, const expected_log& log) noexcept;

}  // namespace jackdaw::log
