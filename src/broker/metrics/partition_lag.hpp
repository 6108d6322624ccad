// The definition of consumer lag, shared by metrics and statistics. Any thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "context/partition_key.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/log/end_gap.hpp"
#include "jackdaw/metadata/image.hpp"
#include "partitions/offset_trail.hpp"

namespace jackdaw::broker {

// The end of a partition that this shard leads.
struct partition_end {
  partition_key partition;
  offset high_watermark;
  offset log_start;
  log::end_gap gap;
  offset_trail::view trail;
};
using partition_ends = std::vector<partition_end>;

// How far a group has read a partition.
struct read_progress {
  offset next;
  std::int64_t done_beyond = 0;   // completed records from `next` on
  timestamp_ms committed_at{-1};  // unknown for share groups
};

struct partition_lag {
  std::int64_t records = 0;
  std::int64_t oldest_ms = 0;  // 0 only if no record waits; the alerts rely on that
};

inline partition_lag lag_at(const partition_end& end, const read_progress& at, timestamp_ms now) {
  // A commit may be newer than the high watermark that is known here, and clients can commit any number.
  const auto next = std::clamp(at.next, no_offset, std::max(end.high_watermark, no_offset));
  const auto records = std::max<std::int64_t>(end.high_watermark - next - at.done_beyond, 0);
  const auto unread = end.gap.skip(std::max(next, end.log_start));
  if (records == 0 || unread >= end.high_watermark) return {records, 0};
  auto since = end.trail.time_of(unread);
  if (since.value < 0) since = end.gap.last_record_at;  // the log has had no append since the start
  return {records, since.value < 0 ? 1 : std::max<std::int64_t>(now.value - since.value, 1)};
}

// Calls `f(topic, partition, read_progress)` for each existing partition that the group reads, topic by topic.
template <class F>
void for_each_progress(const coordinator::group_entry& group, const metadata::image& image, const F& f) {
  const metadata::topic* topic = nullptr;
  for (const auto& [key, stored] : group.offsets()) {
    if (topic == nullptr || topic->name() != key.topic) topic = image.find_topic(key.topic);
    if (topic != nullptr && topic->has(key.partition))
      f(*topic, key.partition, read_progress{stored.offset, 0, stored.committed_at});
  }
  // Share groups commit no offsets: their progress is in their own state.
  const auto* share = coordinator::stored_as<coordinator::stored_share_group>(&group);
  if (share == nullptr) return;
  for (const auto& [key, state] : share->partitions()) {
    topic = image.find_topic(key.topic);
    // The count is -1 before the first acknowledgement.
    if (topic != nullptr && topic->has(key.partition) && state->start.value() >= 0)
      f(*topic, key.partition, read_progress{state->start, std::max(state->complete_count, 0)});
  }
}

}  // namespace jackdaw::broker
