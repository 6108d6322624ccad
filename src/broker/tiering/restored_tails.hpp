// What a restored tail (tier/tail_plan.hpp) means for a replica.
#pragma once

#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/metadata/fenced_producers.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "partitions/partition.hpp"

namespace jackdaw::broker {

// Null if the partition has no tail, or if later events have superseded it.
inline const metadata::restored_tail* find_restored_tail(const metadata::image& image, const partition_key& key) {
  const auto* tail = image.restored_tails().find(std::pair(key.topic_id, key.partition));
  if (tail == nullptr) return nullptr;
  const auto* remote = image.find_remote_log(key.topic_id, key.partition);
  if (remote != nullptr && remote->end > tail->end) return nullptr;
  // A failback after the restore can truncate the tail, and those records must not return.
  const auto* mirror = image.find_mirror(key.topic_id);
  const auto generation = metadata::first_unfenced_producer_id(image).value() / recovery_producer_id_step;
  const bool has_failed_back =
      mirror != nullptr && generation > 0 && recovery_generation(mirror->fork_epoch) >= generation;
  return has_failed_back ? nullptr : tail;
}

// Retention and compaction skip such a log.
inline bool lacks_restored_records(const metadata::image& image, const partition& p) {
  const auto* tail = find_restored_tail(image, p.key());
  return tail != nullptr && p.log().log_end_offset() < tail->end;
}

}  // namespace jackdaw::broker
