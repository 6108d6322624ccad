#include "jackdaw/tier/retention.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/log/arrivals.hpp"

namespace jackdaw::tier {
namespace {

// Replicas roll at different offsets, so part of a local segment can be remote. Underestimating the rest can only delay
// expiry, by at most one segment.
std::int64_t local_only_bytes(const log::local_segment& segment, const metadata::remote_log& remote) {
  auto bytes = static_cast<std::int64_t>(segment.size_bytes);
  for (auto range = remote.ranges.rbegin(); range != remote.ranges.rend() && range->end > segment.base; ++range)
    bytes -= range->size_bytes;
  return std::max<std::int64_t>(bytes, 0);
}

struct expiry_walk {
  const topic_config& config;
  timestamp_ms now;
  offset limit;
  metadata::advance_start change;
  std::int64_t bytes_left = 0;
  const char* reason = "log_start_offset";

  bool limits_time() const { return config.cleanup_delete && config.retention_ms >= 0; }
  bool reaches_size_limit(std::int64_t bytes) const {
    return config.cleanup_delete && config.retention_bytes >= 0 && bytes >= config.retention_bytes;
  }

  bool expire(offset end, std::int64_t bytes, std::optional<timestamp_ms> newest) {
    const bool is_old = limits_time() && newest && add_ms(*newest, config.retention_ms) < now;
    if (end > change.start && (end > limit || (!is_old && !reaches_size_limit(bytes_left - bytes)))) return false;
    if (end > change.start) reason = is_old ? "retention.ms" : "retention.bytes";
    change.start = std::max(change.start, end);
    bytes_left -= bytes;
    return true;
  }

  // Returns the first range that is retained at least in part and can't be divided further, or null.
  // NOLINTNEXTLINE(misc-no-recursion): the level decreases with each call
  const remote_range* expire_range(const remote_range& range, const manifest_path& manifests) {
    // A manifest's largest timestamp does not cover segments without timestamps.
    const bool is_by_timestamp = !config.retention_from_arrival && range.level == 0 && range.max_timestamp.value >= 0;
    if (expire(range.end, range.size_bytes, is_by_timestamp ? range.max_timestamp : range.retention_timestamp)) {
      change.expired_bytes += range.size_bytes;
      change.expired_segments += range.segment_count;
      return nullptr;
    }
    const auto* children = manifests.children_of(range);
    if (children == nullptr) return &range;
    for (const auto& child : *children) {
      if (const auto* retained = expire_range(child, manifests)) return retained;
    }
    return nullptr;
  }

  const remote_range* expire_remote(const metadata::remote_log& remote, const manifest_path& manifests) {
    for (const auto& range : remote.ranges) {
      change.counted_manifest = range.id;
      if (const auto* retained = expire_range(range, manifests)) return retained;
      change = {change.start};
    }
    return nullptr;
  }

  void expire_local(const metadata::remote_log& remote, const local_view& local) {
    for (const auto& segment : local.segments) {
      if (segment.end > local.high_watermark) break;
      auto newest = segment.retention_timestamp;
      if (newest) newest = log::retention_time(*newest, segment.late_arrival, config.retention_from_arrival, *newest);
      // This also expires the gap before the segment. Its timestamps are unknown, but its records arrived earlier.
      if (newest && change.start < local.local_start) newest = std::max(*newest, segment.last_arrival);
      if (!expire(segment.end, local_only_bytes(segment, remote), newest)) break;
    }
    // The records between the tiers are in segments whose commits were lost. They can be committed again only if the
    // tiered end stays at a segment boundary.
    if (change.start < local.local_start) change.start = std::min(change.start, remote.end);
  }
};

}  // namespace

const std::vector<remote_range>* manifest_path::children_of(const remote_range& manifest) const noexcept {
  const auto found = std::ranges::find(entries_, manifest, &entry::manifest);
  return found == entries_.end() ? nullptr : &found->children;
}

void manifest_path::add(const remote_range& manifest, std::vector<remote_range> children) {
  std::erase_if(entries_, [&](const entry& e) { return e.manifest.level == manifest.level; });
  entries_.push_back({manifest, std::move(children)});
}

offset required_start(const metadata::remote_log& remote, const local_view& local) noexcept {
  return std::max(remote.start, remote.ranges.empty() ? local.log_start : local.source_start);
}

expiry_plan plan_expiry(const metadata::remote_log& remote, const manifest_path& manifests, const local_view& local,
                        const topic_config& config) {
  expiry_walk walk{
      config, local.cluster_time.value_or(local.now), local.retention_below, {required_start(remote, local)}};
  for (const auto& range : remote.ranges) walk.bytes_left += range.size_bytes;
  for (const auto& segment : local.segments) walk.bytes_left += local_only_bytes(segment, remote);

  expiry_plan plan;
  const auto* retained = walk.expire_remote(remote, manifests);
  if (retained == nullptr) {
    walk.expire_local(remote, local);
  } else if (retained->level > 0 &&
             (retained->base < walk.change.start || walk.limits_time() || walk.reaches_size_limit(walk.bytes_left))) {
    plan.manifest_to_load = *retained;
  }
  if (walk.change.start > remote.start || walk.change.expired_segments > remote.expired_segments)
    plan.change = walk.change;
  plan.reason = walk.reason;
  return plan;
}

segment_totals expired_by(const metadata::remote_log& remote, const metadata::advance_start& change) noexcept {
  segment_totals expired{change.expired_bytes - remote.expired_bytes,
                         change.expired_segments - remote.expired_segments};
  for (const auto& range : remote.ranges) {
    if (range.end > change.start) break;
    expired.bytes += range.size_bytes;
    expired.segments += range.segment_count;
  }
  return expired.segments > 0 ? expired : segment_totals{};
}

segment_totals expired_between(const metadata::remote_log& before, const metadata::remote_log& after) noexcept {
  if (!has_expired_objects(after)) return {};
  return expired_by(before, {after.start, {}, after.expired_bytes, after.expired_segments});
}

bool has_expired_objects(const metadata::remote_log& remote) noexcept {
  const bool starts_in_segment = !remote.ranges.empty() && remote.ranges.front().level == 0;
  return remote.deleted_to < (starts_in_segment ? remote.ranges.front().base : remote.start);
}

}  // namespace jackdaw::tier
