// Rewrites one segment so that its messages of format v0 and v1 become record batches.
#pragma once

#include <cstdint>
#include <string>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::migration::partitions {

struct kafka_segment {
  std::string directory;
  offset base{0};
  bool is_oldest = false;
  bool may_be_torn = false;  // the active segment, unless Kafka has shut down cleanly

  std::string path(const char* suffix) const;
  // Kafka ignores this file, and Jackdaw deletes it when it opens the log.
  std::string temporary_path() const { return path(".log.tmp"); }
};

struct segment_estimate {
  bool has_legacy_messages = false;
  std::uint64_t size_bytes = 0;
  std::uint64_t converted_bytes = 0;
  std::uint64_t index_bytes = 0;
};

// Read-only: converts the file at `path` and discards the output. errc::corrupt if it has messages of format v0 or v1
// and cannot be converted.
result<segment_estimate> estimate_conversion(log::disk& d, const kafka_segment& segment, const std::string& path);

// After an interruption, the segment is either the old or the new one, and has either its own indexes or none.
result<void> convert_segment(log::disk& d, const kafka_segment& segment);

}  // namespace jackdaw::migration::partitions
