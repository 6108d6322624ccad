#include "jackdaw/tier/upload_plan.hpp"

#include <algorithm>
#include <utility>

namespace jackdaw::tier {
namespace {

bool is_past_copy_lag(const log::local_segment& segment, std::uint64_t bytes_after, const log::log_config& config,
                      timestamp_ms now) {
  const auto ms = config.remote_copy_lag_ms < 0 ? config.effective_local_retention_ms() : config.remote_copy_lag_ms;
  const auto bytes =
      config.remote_copy_lag_bytes < 0 ? config.effective_local_retention_bytes() : config.remote_copy_lag_bytes;
  // Without either limit, a delay would never end.
  if (ms == 0 || (ms < 0 && bytes < 0)) return true;
  if (bytes >= 0 && std::cmp_greater_equal(bytes_after, bytes)) return true;
  const auto newest = log::newest_arrived(segment);
  return (ms > 0 && add_ms(newest, ms) <= now) || log::upload_due(config, segment.first_arrival) <= now;
}

}  // namespace

upload_plan plan_uploads(const local_view& local, const log::log_config& config) {
  if (config.remote_log_copy_disable) return {0, upload_state::copy_disabled};
  std::uint64_t bytes_after = 0;
  for (const auto& segment : local.segments) bytes_after += segment.size_bytes;
  std::size_t eligible = 0;
  for (const auto& segment : local.segments) {
    bytes_after -= segment.size_bytes;
    if (segment.is_active) break;
    if (segment.end > local.high_watermark) return {eligible, upload_state::not_replicated};
    if (segment.end > local.last_stable) return {eligible, upload_state::open_transaction};
    if (!is_past_copy_lag(segment, bytes_after, config, local.now)) return {eligible, upload_state::copy_lag};
    ++eligible;
  }
  return {eligible, upload_state::active_segment};
}

std::span<const remote_range> plan_spill(std::span<const remote_range> ranges) noexcept {
  std::size_t first = 0;
  for (std::size_t i = 0; i + 1 < ranges.size(); ++i) {
    if (ranges[i].level != ranges[first].level) first = i;
    if (i + 1 - first == metadata::manifest_fan_out) return ranges.subspan(first, metadata::manifest_fan_out);
  }
  return {};
}

}  // namespace jackdaw::tier
