// The parts of a partition plan that import and export share.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/log/partition_survey.hpp"
#include "jackdaw/migration/partition_files.hpp"

namespace jackdaw::migration::partitions {

struct listed_log {
  log::topic_partition tp;
  std::string name;
  std::string path;
  std::optional<uuid> topic_id{};
  log::checkpoint_offsets offsets{};
  log::partition_survey files{};
  bool is_retired = false;
};

struct directory_listing {
  std::string path;
  bool is_clean = false;
  std::vector<listed_log> logs{};             // users' partitions, sorted by name
  std::vector<std::string> subdirectories{};  // neither logs nor the migration directory
  std::vector<std::string> side_files{};      // Jackdaw's; they become stale when Kafka runs
};

// A missing directory is empty.
result<directory_listing> list_data_directory(log::disk& d, const std::string& path);

// Runs `step` for each log, in parallel, and returns the first error.
result<void> for_each_log(log::disk& d, directory_listing& listing,
                          const std::function<result<void>(listed_log&, std::size_t index)>& step);
result<void> survey_log(log::disk& d, listed_log& one);

// Sets each log's offsets. For a log with a topic ID, it ignores entries that belong to another topic.
result<void> read_checkpoints(log::disk& d, directory_listing& listing);

// Retires the side files and rewrites the checkpoints with entries for the remaining logs only.
directory_changes changes_for(log::disk& d, const directory_listing& listing);

// Adds one finding for all paths, unless there are none.
void report_paths(findings& to, finding what, const std::vector<std::string>& paths);

}  // namespace jackdaw::migration::partitions
