// Searches a log for a producer's transaction markers.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/log/partition_log.hpp"

namespace jackdaw::log {

struct logged_marker {
  producer_epoch epoch;
  timestamp_ms timestamp{-1};  // as its writer set it, even with LogAppendTime
  // Unknown if the marker itself is no longer in the local log. `timestamp` is then only an upper bound.
  std::optional<bool> commits{};
  std::vector<std::byte> partitions{};  // see protocol::marker_partitions_header
  offset at = no_offset;
  // The partition has no batch of the marker's epoch, as with transaction protocol 2. False if that is unknown.
  bool raises_epoch = false;
};

struct marker_history {
  std::optional<logged_marker> last;
  bool is_first_of_epoch = false;  // the open transaction starts at sequence 0
  bool is_whole_log = false;       // neither retention, tiering nor compaction can have removed a marker
  timestamp_ms started_at{-1};     // the timestamp of the open transaction's first batch; -1 if that was deleted
};

// Call these functions on the log's thread while the log is not truncating, and run the job on a worker. It fails with
// errc::io or errc::corrupt, or with errc::not_found if a segment was deleted meanwhile.
using marker_lookup = unique_function<result<marker_history>(disk&)>;

// The last marker before a producer's open transaction. If that is the first transaction of its epoch, the search ends
// `margin_ms` before its first batch.
marker_lookup find_previous_marker(const partition_log& log, const producer_description& producer,
                                   std::int64_t margin_ms);
// The last marker of a producer that has no open transaction.
marker_lookup find_last_marker(const partition_log& log, const producer_description& producer);
// The same for a producer whose state has expired. The search ends at the time `since`.
marker_lookup find_last_marker(const partition_log& log, producer_id producer, timestamp_ms since);

// Nothing if the batch is not a transaction marker.
result<std::optional<logged_marker>> read_marker(const protocol::batch_view& batch);

}  // namespace jackdaw::log
