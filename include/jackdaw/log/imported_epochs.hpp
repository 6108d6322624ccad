// Leader epochs can decrease in a log that Kafka wrote. In any other log, a lower epoch means corruption.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::log {

class partition_log;

// A file in a partition directory. Recovery accepts decreasing epochs only if it exists.
inline constexpr const char* imported_marker_name = "imported";

// A log's last epoch decrease. The epoch history does not show it, so the marker's second line does.
struct epoch_decrease {
  offset at{0};            // of the batch with the lower epoch
  leader_epoch highest{};  // of the batches before it

  std::string line() const;
  bool operator==(const epoch_decrease&) const = default;
};

// Searches a log that Kafka wrote. It reads as much as find_highest_epoch() does.
result<std::optional<epoch_decrease>> find_epoch_decrease(disk& d, const std::string& directory,
                                                          const std::vector<offset>& segments, offset log_start);
// Reads the marker. The log may have been truncated below the decrease since.
result<std::optional<epoch_decrease>> read_epoch_decrease(disk& d, const std::string& directory);

// Before a follower appends `batches`. Returns the batches from the first decrease on, and writes the marker if there
// are any.
result<bytes_view> prepare_epoch_decrease(disk& d, const partition_log& log, bytes_view batches);
// After the append, with that result. As in Kafka, a lower epoch replaces the higher entries of the epoch history.
void apply_epoch_decrease(partition_log& log, bytes_view batches);

// Does nothing if the directory `from` has no marker.
result<void> copy_imported_marker(disk& d, const std::string& from, const std::string& to);

}  // namespace jackdaw::log
