// Read-only inspection of a partition directory whose log is not open, for migrations from and to Apache Kafka.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::log {

struct partition_survey {
  std::vector<offset> segments;         // base offsets, ascending
  std::vector<std::string> side_files;  // affect how Jackdaw opens the log; Kafka ignores them
  bool has_metadata = false;
  bool has_failed_sync = false;
};
result<partition_survey> survey_partition(disk& d, const std::string& directory);

struct checkpoint_offsets {
  offset recovery_point{0};
  offset log_start{0};
  offset high_watermark{0};
  offset cleaned_to{0};
};
// The checkpoint entries that make the log's side files unnecessary.
result<checkpoint_offsets> apply_side_files(disk& d, const std::string& directory, checkpoint_offsets checkpointed);

// Whether a valid message of format v0 or v1 starts at this position.
result<bool> is_legacy_message(file& f, std::uint64_t position);

// Whether any of the segments is not empty.
result<bool> has_stored_records(disk& d, const std::string& directory, const std::vector<offset>& segments);

// A file in a data directory with one line per imported log that has several segments. Recovery accepts gaps between
// the segments up to `last_base`. A zero topic ID matches any topic.
inline constexpr const char* imported_logs_name = "imported-logs";
std::string imported_log_line(const std::string& name, const uuid& topic_id, offset last_base);
// Returns `last_base` for a partition directory, or 0 if it has no line.
result<offset> find_import_boundary(disk& d, const std::string& directory, const uuid& topic_id);

// The highest leader epoch of a log that Kafka wrote, or -1. It reads all batch headers only if the epochs decrease
// somewhere, or the log has no leader-epoch-checkpoint.
result<leader_epoch> find_highest_epoch(disk& d, const std::string& directory, const std::vector<offset>& segments,
                                        offset log_start);

// A file in a partition directory, from the import until the log is first opened. Opening fails instead of dropping
// records that Kafka would have kept.
inline constexpr const char* imported_end_name = "imported-end";
struct imported_end {
  offset end{0};
  bool is_exact = true;  // false after an unclean shutdown of Kafka: `end` is the base offset of the last segment

  std::string encode() const;
};

// The content of partition.metadata.
std::string encode_partition_metadata(const uuid& topic_id);

}  // namespace jackdaw::log
