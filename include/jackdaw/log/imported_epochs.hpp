// Leader epochs can decrease in a log that Kafka wrote. In any other log, a lower epoch means corruption.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::log {

class partition_log;

// A file in a partition directory. Recovery accepts decreasing epochs only if it exists.
inline constexpr const char* imported_marker_name = "imported";

// A bound on a log's epoch decreases. The epoch history does not show them, so the marker's second line does.
struct epoch_decrease {
  static constexpr offset anywhere{INT64_MAX};

  offset at{0};            // of the last batch with a lower epoch, or `anywhere`
  leader_epoch highest{};  // no batch before a decrease has a higher epoch

  std::string line() const;
  bool operator==(const epoch_decrease&) const = default;
};

// Searches a log that Kafka wrote. It reads as much as find_highest_epoch() does.
result<std::optional<epoch_decrease>> find_epoch_decrease(disk& d, const std::string& directory,
                                                          const std::vector<offset>& segments, offset log_start);
// Reads the marker. The log may have been truncated below the decrease since.
result<std::optional<epoch_decrease>> read_epoch_decrease(disk& d, const std::string& directory);

// Before a follower appends `batches` from the leader of epoch `current`. Returns the batches from the first decrease
// on. Writes the marker if there are any, or if the log skips offsets, which can hide a decrease.
result<bytes_view> prepare_epoch_decrease(disk& d, const partition_log& log, bytes_view batches, leader_epoch current);
// After the append, with that result. As in Kafka, a lower epoch replaces the higher entries of the epoch history.
void apply_epoch_decrease(partition_log& log, bytes_view batches);

// Does nothing if the directory `from` has no marker.
result<void> copy_imported_marker(disk& d, const std::string& from, const std::string& to);

}  // namespace jackdaw::log
