// When a log's late records arrived. A record is late if its timestamp was already old when the leader appended it, as
// in a backfill. The timestamp of any other record is also its arrival time, so nothing is stored for it.
// docs/development/formats/log.md has the rules and the file format.
#pragma once

#include <optional>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::log {

class partition_log;

// The cluster time by which the late records in [first, end) had arrived. Nothing if the range has none.
std::optional<timestamp_ms> late_arrival(const partition_log& log, offset first, offset end) noexcept;
// The same from `first` to the end of its segment, which covers any local read at that offset.
std::optional<timestamp_ms> late_arrival_in_segment(const partition_log& log, offset first) noexcept;

// The time from which retention.ms counts for records with this largest timestamp. `fallback` applies if they have
// neither timestamps nor a stored arrival time.
constexpr timestamp_ms retention_time(timestamp_ms largest, std::optional<timestamp_ms> arrival, bool from_arrival,
                                      timestamp_ms fallback) noexcept {
  if (largest.value < 0) return arrival.value_or(fallback);
  return from_arrival && arrival > largest ? *arrival : largest;
}

}  // namespace jackdaw::log
