#include "fetch_plan.hpp"

#include <algorithm>

namespace jackdaw::broker {

std::vector<planned_read> plan_reads(std::span<const read_item> items, std::int64_t max_bytes, int passes_done) {
  // Each pass delays the records that were already read, and the client's next fetch gets the rest.
  constexpr int passes_max = 3;
  const std::int64_t min_useful_bytes = max_bytes / 8;
  std::vector<planned_read> plan;
  std::int64_t left = max_bytes;
  bool has_records = false;
  for (std::size_t i = 0; i < items.size(); ++i) {
    const auto& item = items[i];
    if (!item.is_deferred) {
      if (!has_records || item.records.size <= left) left -= item.records.size;
      has_records = has_records || item.records.size != 0;
      continue;
    }
    const bool is_head = plan.empty();
    if (is_head && has_records && (passes_done >= passes_max || left <= min_useful_bytes)) break;
    // Only the head knows exactly how much space the partitions before it leave.
    const auto limit =
        std::max<std::int64_t>(std::min<std::int64_t>(item.target.max_bytes, is_head ? left : max_bytes), 0);
    const bool is_speculative = !is_head && (limit > left || plan.back().is_speculative);
    // So far, all reads have found only empty batches. Trying every partition in each pass would take quadratic time.
    if (is_speculative && passes_done >= passes_max) break;
    if (is_head) plan.reserve(items.size() - i);
    plan.push_back({i, static_cast<std::int32_t>(limit), is_speculative, is_head && !has_records});
    left -= limit;
  }
  return plan;
}

std::int64_t speculative_share(std::int64_t max_bytes, std::size_t owners) {
  constexpr std::int64_t min_share = 1 << 20;  // new records are rarely spread evenly over the shards
  return std::max(max_bytes / static_cast<std::int64_t>(owners), std::min(max_bytes, min_share));
}

}  // namespace jackdaw::broker
