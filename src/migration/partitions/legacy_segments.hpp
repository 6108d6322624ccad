// Finds and converts the segments of users' partitions that have messages of format v0 or v1.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "jackdaw/migration/findings.hpp"
#include "segment_conversion.hpp"

namespace jackdaw::migration::partitions {

struct legacy_plan {
  std::vector<kafka_segment> segments;
  std::set<std::string> scanned_logs;  // also those that an interrupted run has converted, but not synced
  std::map<std::string, std::uint64_t> required_bytes;  // by data directory
  findings found;
};

// Read-only. A blocker lists the segments that cannot be converted, or would exceed `segment_bytes_max`.
result<legacy_plan> plan_legacy_conversion(log::disk& d, const std::vector<std::string>& directories,
                                           std::uint64_t segment_bytes_max = INT32_MAX);

// Reads the batch headers of all segments that a plan does not scan, so it is for the check while Kafka runs. A blocker
// lists the segments that have old messages.
result<findings> check_unscanned_segments(log::disk& d, const std::vector<std::string>& directories);

// The free space that the conversion needs on the file system of `directory`, which data directories can share.
result<std::uint64_t> legacy_bytes_on_device(log::disk& d, const legacy_plan& plan, const std::string& directory);

// Converts one segment at a time, which limits the disk space. After an interruption, continue with a new plan.
result<void> convert_legacy_segments(log::disk& d, const legacy_plan& plan);

}  // namespace jackdaw::migration::partitions
