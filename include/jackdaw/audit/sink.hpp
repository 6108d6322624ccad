// The destination of a node's audit records.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "jackdaw/audit/record.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::audit {

struct sink_statistics {
  std::uint64_t written = 0;
  std::uint64_t dropped = 0;     // records that were lost because the queue was full
  std::uint64_t suppressed = 0;  // records that the rate limit replaced with a count
  std::uint64_t write_errors = 0;
};

// How far back the files of one series reach.
struct series_extent {
  std::string_view name{};               // a literal
  std::optional<timestamp_ms> oldest{};  // nothing if no record can be read
  bool has_deleted = false;              // older records existed
  std::uint64_t size_bytes = 0;
};

// All functions are thread-safe, and none waits for the disk.
class sink {
 public:
  virtual ~sink() = default;

  // The sink limits the rate of failures and denials, so callers submit all of them.
  virtual void submit(record entry) = 0;
  // The time between two calls of aggregator::flush.
  virtual duration aggregation_interval() const noexcept { return std::chrono::seconds(60); }
  virtual sink_statistics statistics() const noexcept { return {}; }
  virtual std::vector<series_extent> extents() const { return {}; }
};

}  // namespace jackdaw::audit
