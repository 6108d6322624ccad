// Finds out from the metadata snapshots in the bucket when topics were deleted. Calls block on the store, and only
// read. A time refers to the store's clock.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "jackdaw/metadata/image.hpp"
#include "jackdaw/tier/object_store.hpp"

namespace jackdaw::restore {

struct deleted_topic {
  std::string name;
  uuid id;
  std::int32_t partition_count = 0;
  // From a final log, or when the first snapshot without the topic was stored if that is earlier. A restore with this
  // time has the topic's last records. Nothing if both are still to come.
  std::optional<timestamp_ms> deleted_at;
};

// The topics that `current` lacks, and that have objects in the bucket. Each is in a snapshot, or has a final log from
// `undo_start` or later.
result<std::vector<deleted_topic>> list_deleted_topics(tier::object_store& store, const metadata::image& current,
                                                       timestamp_ms undo_start = {});

// When the first snapshot without the topic was stored. The snapshot with this key has the topic.
result<std::optional<timestamp_ms>> find_deletion_time(tier::object_store& store, std::span<const std::string> roots,
                                                       const uuid& topic, const std::string& snapshot_key);

}  // namespace jackdaw::restore
