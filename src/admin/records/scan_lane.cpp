#include "scan_lane.hpp"

namespace jackdaw::admin {
namespace {

constexpr double window_mib = 1 << 20;
constexpr double window_margin = 1.15;

std::int64_t clamp_estimate(double value, std::int64_t max) {
  return value >= static_cast<double>(max) ? max : std::max<std::int64_t>(static_cast<std::int64_t>(value), 1);
}

// Finds the last batch below a gap: the windows grow until one contains a batch, and then bisect.
void narrow_gap(scan_lane& lane, const fetch_window& window, const fetched_window& got) {
  constexpr double growth = 256;
  const bool is_empty = got.first >= lane.high;
  if (!is_empty) lane.gap_floor = got.end;
  const offset top = is_empty ? window.from : lane.high;
  lane.gap_span = lane.gap_floor == offset{0}
                      ? clamp_estimate(growth * static_cast<double>(lane.high - top), top.value())
                      : (top - lane.gap_floor + 1) / 2;
  if (lane.gap_span > 0) return;
  lane.gap_span = 0;
  lane.gap_floor = offset{0};
}

}  // namespace

fetch_window plan_window(const scan_lane& lane, const window_limits& limits) {
  constexpr std::int64_t probe_bytes = 64 << 10;
  constexpr std::int64_t assumed_offsets_per_mib = 1024;

  const bool is_probe = lane.offsets_per_mib == 0;
  const double bytes_per_offset =
      window_margin * window_mib / static_cast<double>(is_probe ? assumed_offsets_per_mib : lane.offsets_per_mib);
  const auto bytes_max = is_probe ? std::min(limits.bytes, probe_bytes) : limits.bytes;
  const auto remaining = lane.high - std::max(lane.low, lane.log_start);
  if (lane.gap_span > 0 && !limits.is_forward)
    return {lane.id, lane.high - std::min(lane.gap_span, remaining),
            std::min(limits.bytes, probe_bytes) + lane.batch_bytes};
  const auto wanted = std::min({limits.offsets, lane.span_max, remaining});
  const auto span = clamp_estimate(static_cast<double>(bytes_max) / bytes_per_offset, wanted);
  const auto bytes = clamp_estimate(static_cast<double>(span) * bytes_per_offset, bytes_max);
  return {lane.id, limits.is_forward ? lane.low : lane.high - span, bytes + lane.batch_bytes + window_bytes_min};
}

bool learn_from_window(scan_lane& lane, const fetch_window& window, const fetched_window& got, bool is_forward) {
  constexpr std::int64_t offsets_per_mib_max = std::int64_t{1} << 50;
  const bool adjoins = is_forward || got.end >= lane.high;
  const bool is_gap = got.first >= lane.high;
  if (is_gap || lane.gap_span > 0) narrow_gap(lane, window, got);
  if (got.is_truncated && adjoins && !is_gap) {
    // The next window is exactly this batch.
    lane.batch_bytes = got.largest_batch_bytes;
    lane.span_max = 1;
    return true;
  }
  lane.batch_bytes = std::min(got.largest_batch_bytes, usual_batch_bytes_max);
  const auto density = static_cast<double>(got.end - std::min(got.first, window.from)) * window_mib /
                       static_cast<double>(std::max(got.bytes, got.largest_batch_bytes));
  if (!is_gap) lane.offsets_per_mib = clamp_estimate(density, offsets_per_mib_max);
  // A fetch also stops at the end of a segment. The span at least halves, and a span of 1 always adjoins.
  lane.span_max = adjoins ? INT64_MAX : std::min(lane.high - got.end, (lane.high - window.from) / 2);
  if (adjoins) ++lane.windows_read;
  return adjoins;
}

}  // namespace jackdaw::admin
