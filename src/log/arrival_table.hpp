// The arrival times of a log's late records (arrivals.hpp). They are kept by offset, so they do not depend on segment
// boundaries, which differ between replicas and change with compaction.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::log {

class arrival_table {
 public:
  static std::string path_in(const std::string& directory) { return directory + "/arrival-times"; }

  bool empty() const noexcept { return entries_.empty(); }
  std::optional<timestamp_ms> latest(offset first, offset end) const noexcept;

  // The time to store for a batch with this timestamp that a leader appends `now`. Nothing if the batch is not late.
  // The time is rounded up, so that a stream of late batches rarely changes the table.
  std::optional<timestamp_ms> time_for(timestamp_ms timestamp, timestamp_ms now,
                                       std::int64_t retention_ms) const noexcept;
  // Adds the records in [first, end) if the last entry has this time, so that the file is already right.
  bool try_extend(offset first, offset end, timestamp_ms time) noexcept;
  // The table with a new entry for [first, end), and without those that `log_start` or a truncation has made obsolete.
  arrival_table with_entry(offset first, offset end, timestamp_ms time, offset log_start) const;

  // Overwrites the file without a sync. errc::io, errc::no_space.
  result<void> write(disk& d, const std::string& directory) const;
  // errc::not_found, errc::corrupt, errc::io.
  static result<arrival_table> read(disk& d, const std::string& directory, offset log_end);
  std::string encode() const;

 private:
  // The late records from `first` to the next entry had arrived by `time`.
  struct entry {
    offset first;
    timestamp_ms time;
  };
  void merge_old_entries();

  std::vector<entry> entries_;  // by rising offset
  offset end_{0};               // no late record is at or above it
};

}  // namespace jackdaw::log
