// The state of a scan between steps. It comes from the caller, so it is validated and grants no permission.
#pragma once

#include <limits>

#include "jackdaw/admin/records.hpp"

namespace jackdaw::admin {

// Orders records by timestamp in the direction of the scan: a lower rank comes first.
using scan_rank = std::int64_t;
inline constexpr scan_rank unknown_rank = std::numeric_limits<scan_rank>::min();

struct partition_cursor {
  partition_id id;
  // The offsets that remain are [low, high). `low` is -1 until the leader has reported the partition's offsets.
  offset low = no_offset;
  offset high = no_offset;
  // Estimates. They affect the order of work and the size of fetches, but not which records are found.
  scan_rank rank = unknown_rank;
  std::int64_t offsets_per_mib = 0;  // 0: unknown
  std::int64_t batch_bytes = 0;
  // While a backward scan crosses a compaction gap: the span of the next window, and the end of a batch below the gap.
  std::int64_t gap_span = 0;
  offset gap_floor{0};

  bool is_resolved() const noexcept { return low != no_offset; }
};

enum class scan_extent { snapshot, tail_of_listed_partitions, tail_of_all_partitions };

struct scan_cursor {
  uuid topic_id;
  scan_start start;
  scan_extent extent = scan_extent::snapshot;
  std::vector<partition_cursor> partitions{};  // in ascending order
  // The time of the first step. Only a search with time bounds or a condition such as "timestamp > -1h" has it.
  std::optional<std::int64_t> now_ms{};

  bool is_tail() const noexcept { return extent != scan_extent::snapshot; }
  bool is_forward() const noexcept { return start.order == record_order::oldest_first; }
};

// Needs no escaping in a URL.
std::string encode_cursor(const scan_cursor& cursor);
// Throws a usage failure.
scan_cursor decode_cursor(std::string_view text);
// The request's cursor, or the cursor of a new scan. Throws a usage failure.
scan_cursor cursor_of_request(const scan_request& request, std::int64_t now_ms);

}  // namespace jackdaw::admin
