#include "scan_lane.hpp"

namespace jackdaw::admin {
namespace {

constexpr double window_mib = 1 << 20;
constexpr double window_margin = 1.15;

std::int64_t clamp_estimate(double value, std::int64_t max) {
  return value >= static_cast<double>(max) ? max : std::max<std::int64_t>(static_cast<std::int64_t>(value), 1);
}

}  // namespace

fetch_window plan_window(const scan_lane& lane, const window_limits& limits) {
  constexpr std::int64_t probe_bytes = 64 << 10;
  constexpr std::int64_t assumed_offsets_per_mib = 1024;

  const bool is_probe = lane.offsets_per_mib == 0;
  const double bytes_per_offset =
      window_margin * window_mib / static_cast<double>(is_probe ? assumed_offsets_per_mib : lane.offsets_per_mib);
  const auto bytes_max = is_probe ? std::min(limits.bytes, probe_bytes) : limits.bytes;
  const auto wanted = std::min({limits.offsets, lane.span_max, lane.high - std::max(lane.low, lane.log_start)});
  const auto span = clamp_estimate(static_cast<double>(bytes_max) / bytes_per_offset, wanted);
  const auto bytes = clamp_estimate(static_cast<double>(span) * bytes_per_offset, bytes_max);
  return {lane.id, limits.is_forward ? lane.low : lane.high - span, bytes + lane.batch_bytes + window_bytes_min};
}

bool learn_from_window(scan_lane& lane, const fetch_window& window, const fetched_window& got, bool is_forward) {
  constexpr std::int64_t offsets_per_mib_max = std::int64_t{1} << 50;
  const bool adjoins = is_forward || got.end >= lane.high;
  const bool is_gap = got.first >= lane.high;
  if (got.is_truncated && adjoins && !is_gap) {
    // The next window is exactly this batch.
    lane.batch_bytes = got.largest_batch_bytes;
    lane.span_max = 1;
    return true;
  }
  lane.batch_bytes = std::min(got.largest_batch_bytes, usual_batch_bytes_max);
  auto density = static_cast<double>(got.end - std::min(got.first, window.from)) * window_mib /
                 static_cast<double>(std::max(got.bytes, got.largest_batch_bytes));
  // Windows grow exponentially within a compaction gap.
  if (is_gap) density = std::max(density, 8 * static_cast<double>(lane.offsets_per_mib));
  lane.offsets_per_mib = clamp_estimate(density, offsets_per_mib_max);
  // A fetch also stops at the end of a segment. The span at least halves, and a span of 1 always adjoins.
  lane.span_max = adjoins ? INT64_MAX : std::min(lane.high - got.end, (lane.high - window.from) / 2);
  if (adjoins) ++lane.windows_read;
  return adjoins;
}

}  // namespace jackdaw::admin
