// Opening a partition's directory: what is there, what of it can be trusted, what must be cut or put aside.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "handed_over.hpp"
#include "jackdaw/log/partition_log.hpp"
#include "jackdaw/log/partition_survey.hpp"
#include "log_state.hpp"
#include "recovery_rules.hpp"

namespace jackdaw::log {

// "00000000000000000042.log" -> 42
std::optional<offset> base_of_file(std::string_view name);
std::string segment_file_name(offset base, const char* suffix);

// The files of a partition's directory, by kind.
struct directory_content {
  std::vector<offset> segments;   // rising
  std::vector<offset> snapshots;  // rising
  std::vector<offset> txn_indexes;
  std::vector<std::string> indexes;    // names
  std::vector<offset> indexed;         // rising: segments that have an offset index
  std::vector<std::string> leftovers;  // names of files that the log doesn't need any more
  bool has_metadata = false;
  std::optional<offset> recovery_limit;
  journal_id journal;
  offset restoring_until = no_offset;
  bool has_failed_sync = false;
  bool has_tiered_marker = false;
  bool has_removal_checkpoint = false;
  bool has_imported_end = false;
  bool has_imported_gaps = false;
  bool allows_epoch_decrease = false;  // see imported_epochs.hpp
  bool has_moved = false;              // a file `handed-over` is there
};
directory_content classify_files(const std::vector<directory_entry>& entries);

// A file in a partition's directory, text: an offset. The log was cut to this offset after more had been synced, and
// the batches written since may not be on the disk, whatever the recovery point's checkpoint says.
inline constexpr std::string_view recovery_limit_name = "recovery-limit";
result<offset> read_recovery_limit(disk& d, const std::string& directory);

// An empty file in a partition's directory: a sync failed, and the repair (repair_job) hasn't written all batches
// again. Bytes from the page cache may not be on the disk then, though the next sync, even that of the next process,
// succeeds. The file itself needn't outlive more than the process: after a power cut only what is on the disk is read.
inline constexpr std::string_view sync_failed_name = "sync-failed";
void note_failed_sync(disk& d, const std::string& directory);

// A file in a partition's directory, text: the import boundary, then a line with the first and end offset of each gap.
inline constexpr std::string_view imported_gaps_name = "imported-gaps";
// The copy of a move has its gaps inside segments, except for `gap` at the end, which can be empty. Its list has the
// boundary 0, and is valid in any data directory. Only an imported log needs an empty list.
result<void> store_moved_gap(disk& d, const std::string& directory, offset_range gap);
// The log was truncated to the end of `gap`, which compaction has left and which can be empty. Replaces the later gaps
// of the list. Errors are ignored, because without the entry a repair only finds that no record is missing.
void store_truncated_gap(disk& d, const partition_log& log, offset_range gap);

// An empty file that is named like a segment: a repair is restoring the missing segments before that offset.
inline constexpr const char* restoring_suffix = ".restoring";

// The file partition.metadata.
result<uuid> decode_partition_metadata(std::string_view text);

// What is known of a segment's offsets without its batches.
struct offset_bounds {
  offset limit{INT64_MAX};       // all batches are below it
  offset batch_end = no_offset;  // a batch ends here

  // Whether `batch` follows a gap, and would end at `batch_end` without it. No checksum covers a base offset.
  bool is_displaced(const protocol::batch_view& batch, offset next) const noexcept {
    return batch.base_offset() > next && next + batch.last_offset_delta() + 1 == batch_end;
  }
};

// Verifies and notes the batches from a segment's rewound end. Stops before the first that is corrupt or contradicts
// `bounds`. `noted` has the epochs that began in compaction gaps.
struct segment_check {
  batch_fault fault = batch_fault::none;
  std::string damage{};  // in words
};
result<segment_check> check_segment(disk& d, const std::string& directory, segment& s, std::uint64_t file_size,
                                    offset_bounds bounds, std::uint32_t index_interval_bytes, leader_epochs& epochs,
                                    const leader_epochs& noted, bool allows_epoch_decrease);
// Cuts a file, on the disk, too: a later crash must not mix the batches written there next with the old ones.
result<void> cut_at(file& f, std::uint64_t size);
inline constexpr std::size_t preallocation_alignment = 4096;
// True if there is nothing but zeros in the range, or nothing at all.
result<bool> only_zeros(file& f, std::uint64_t from, std::uint64_t to);
// The first valid batch after `position` that has offsets from `next` on, and ends at `end` if that
// is given.
result<std::optional<batch_place>> find_valid_batch(file& f, std::uint64_t position, std::uint64_t file_size,
                                                    offset next, offset end = no_offset);

}  // namespace jackdaw::log
