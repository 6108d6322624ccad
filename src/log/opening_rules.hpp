// What a log must contain when it is opened, from its checkpoints, its side files and the journal. Pure: log_survey.cpp
// collects the facts, and log_open.cpp applies the plan. tests/unit/log/opening_table.txt has the outcomes.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "file_repairs.hpp"
#include "recovery.hpp"
#include "tiered_marker.hpp"

namespace jackdaw::log {

struct log_facts {
  std::optional<uuid> topic_id{};  // empty if partition.metadata is missing or corrupt
  std::vector<file_repair> repairs{};
  directory_content content{};             // after the repairs
  handed_over handed{};                    // all 0 without the file
  std::optional<imported_end> imported{};  // only at the first opening after an import
  std::optional<tiered_marker> tiered{};   // empty if the file is missing or corrupt
  offset journal_end = no_offset;          // of the journal's entries for this log
  bool has_added_segment = false;          // by an export, after a clean shutdown
};

struct opening_plan {
  std::vector<file_repair> repairs{};  // applied first
  uuid topic_id{};
  bool writes_topic_id = false;
  expected_log expected{};
  offset log_start{0};
  offset cleaned_to{0};
  offset recovery_point{0};  // the highest that any file claims
  offset synced_end{0};      // the same, lowered to `recovery-limit`
  offset restoring_until = no_offset;
  journal_id journal{};  // the ID that the log keeps
  std::optional<tiered_marker> tiered{};
  bool is_tiered_marker_lost = false;
  std::vector<std::string> leftovers{};  // names of the files to delete
};

// The checkpoints may be from before the log moved to this data directory, or before it lost segments.
checkpoint_offsets newest_checkpoints(const open_options& options, const handed_over& handed) noexcept;

opening_plan decide_opening(const open_options& options, const log_facts& facts);

// How far a segment's batches reach. Reading them needs the segment's index, so these facts follow the repairs.
struct surveyed_segment {
  offset base{0};
  std::optional<offset> overlap_end{};  // empty unless its batches reach into the next segment
  std::optional<offset> end{};          // empty if it is unreadable, or if no earlier segment reaches into it
};

// The base offsets of the segments that a compaction has merged into an earlier one. A second copy of the directory
// over a first one leaves them. `segments` has all of the log's segments, in order.
std::vector<offset> decide_merged_segments(std::span<const surveyed_segment> segments, offset synced_end);

}  // namespace jackdaw::log
