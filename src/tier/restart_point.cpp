#include "jackdaw/tier/restart_point.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::tier {
namespace {

// In addition to the tiered end. Bounds the requests of one attempt if the whole bucket is missing.
constexpr int early_boundaries_max = 4;

result<restart_point> load_point_after(object_store& store, const log_location& where, const remote_range& segment,
                                       offset remote_start) {
  const auto index = load_index(store, where, segment);
  if (!index) return index.error();
  auto state = load_replica_state(store, where, *index);
  if (!state) return state.error();
  const auto producers = log::describe_snapshot(state->producer_snapshot);
  if (!producers) {
    return fail(errc::corrupt, key_of(where, segment, object_kind::index) + ": " + producers.error().detail);
  }
  return restart_point{
      segment.end,
      {std::max(remote_start, index->log_start), std::move(state->epochs), std::move(state->producer_snapshot)},
      outcomes_at(segment.end, *producers, index->aborted)};
}

// Only the last offset's epoch is known. Claiming an earlier start for it would make consumers detect a truncation.
restart_point point_without_state(const metadata::remote_log& remote, error cause) {
  restart_point point{.at = remote.end, .skipped = std::move(cause), .lacks_state = true};
  point.prefix.log_start = remote.start;
  const auto epoch = remote.ranges.back().last_epoch;
  if (epoch.value() >= 0) point.prefix.epochs.push_back({epoch, remote.end - 1});
  return point;
}

}  // namespace

bool is_unusable_object(const error& failure) noexcept {
  return failure.code == errc::not_found || failure.code == errc::corrupt || failure.code == errc::unsupported;
}

result<restart_point> load_restart_point(object_store& store, const log_location& where,
                                         const metadata::remote_log& remote, const restart_request& request) {
  JD_ASSERT(!remote.ranges.empty() && request.earliest <= remote.end, request.earliest.value(), remote.end.value());
  // The segments that contain these offsets have not been tried.
  offset low = std::max(request.earliest - 1, remote.start);
  offset high = remote.end;
  std::optional<error> first_failure;
  for (int attempt = 0; attempt <= early_boundaries_max && low < high; ++attempt) {
    const bool tries_end = attempt == (request.prefers_tiered_end ? 0 : early_boundaries_max);
    const offset inside = tries_end ? remote.end - 1 : low;
    const auto segment = find_segment(store, where, remote.ranges, inside);
    auto point = segment ? load_point_after(store, where, *segment, remote.start) : segment.error();
    if (point) point->skipped = first_failure;
    if (point || !is_unusable_object(point.error())) return point;
    if (!first_failure) first_failure = point.error();
    const auto& unusable = segment ? *segment : *range_at(remote.ranges, inside);
    if (tries_end) {
      high = unusable.base;
    } else {
      low = unusable.end;
    }
  }
  JD_ASSERT(first_failure, remote.start.value(), remote.end.value());
  if (!request.allows_missing_state) return *first_failure;
  // Without the marker this is the wrong store, and the state may be intact in the right one.
  if (const auto marker = check_marker(store, where.roots.back()); !marker) return marker.error();
  return point_without_state(remote, *first_failure);
}

}  // namespace jackdaw::tier
