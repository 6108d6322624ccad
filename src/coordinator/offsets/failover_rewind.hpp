// Rewinds a consumer group whose committed offsets are beyond the end of a mirror that becomes writable.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>

#include "jackdaw/coordinator/offsets/mirrored_offsets.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/protocol/offset_conflict_cause.hpp"

namespace jackdaw::coordinator {

// Adds the offsets that are beyond the log end offsets of a failover to `record`, and returns one of them.
inline std::optional<offset_mirroring::conflict> rewind_to_log_ends(const metadata::image& image,
                                                                    const protocol::mirror_offsets_request& request,
                                                                    const group_entry& group,
                                                                    metadata::offsets_committed& record) {
  const auto key_of = [](const auto& limit) { return std::pair(limit.topic_id, limit.index); };
  std::optional<offset_mirroring::conflict> example;
  for (const auto& [key, old] : group.offsets()) {
    const auto* topic = image.find_topic(key.topic);
    if (topic == nullptr || !metadata::is_read_only_mirror(image, topic->id())) continue;
    if (!old.topic_id.is_zero() && old.topic_id != topic->id()) continue;
    const auto wanted = std::pair(topic->id(), key.partition.value());
    const auto limit = std::ranges::lower_bound(request.rewinds, wanted, {}, key_of);
    if (limit == request.rewinds.end() || key_of(*limit) != wanted || old.offset <= limit->end_offset) continue;
    // The log may have grown since its end was read, and the link may have followed it. A local commit proves nothing,
    // because a member can commit its position in the old copy again.
    const auto& mirror = *image.find_mirror(topic->id());
    const bool is_of_this_copy = mirror.state != metadata::mirror_state::recopying && old.committed_at >= mirror.since;
    if (is_of_this_copy && old.is_mirrored) continue;
    const auto cause = static_cast<std::int8_t>(protocol::offset_conflict_cause::local_commit);
    example = offset_mirroring::conflict{{}, topic->id(), limit->index, cause, old.offset, limit->end_offset, {}};
    if (request.validate_only) break;
    record.offsets.push_back(
        {key.topic, topic->id(), key.partition, limit->end_offset, leader_epoch{}, old.metadata, old.committed_at});
    record.offsets.back().expires_at = old.expires_at;
    record.offsets.back().is_mirrored = old.is_mirrored;
  }
  return example;
}

}  // namespace jackdaw::coordinator
