// The times of a partition's offsets in both tiers, for lag in seconds.
#pragma once

#include "jackdaw/metadata/image.hpp"
#include "partitions/partition.hpp"

namespace jackdaw::broker {

// A trail starts with the local segments at the time that the log was opened. The metadata supplies coarse earlier
// times without a request to the store.
inline offset_trail::view trail_of_both_tiers(const metadata::image& image, partition& p) {
  auto trail = p.trail_of_high_watermark().look();
  const auto* remote = image.find_remote_log(p.topic_id(), p.name().partition);
  if (remote == nullptr) return trail;
  auto local = trail.points ? *trail.points : offset_trail::point_list();
  if (trail.last.at.value > 0) local.push_back(trail.last);
  offset_trail::point_list all;
  for (const auto& range : remote->ranges) {
    const auto at = range.max_timestamp.value >= 0 ? range.max_timestamp : range.retention_timestamp;
    if (!local.empty() && (range.end > local.front().end || at > local.front().at)) break;
    all.push_back({range.end, at});
  }
  if (all.empty()) return trail;
  all.insert(all.end(), local.begin(), local.end());
  return offset_trail(std::move(all)).look();
}

}  // namespace jackdaw::broker
