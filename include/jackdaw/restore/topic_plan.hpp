// Plans the restore of one topic, or of one group's offsets, in a running cluster. Calls block on the store, and only
// read. A time refers to the store's clock, and `roots` are those of the running cluster.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/restore/survey.hpp"

namespace jackdaw::restore {

struct planned_partition {
  tier::tail_plan tail;

  offset start() const noexcept { return tail.archive.segments.empty() ? tail.start : tail.archive.start; }
  std::int64_t size_bytes() const noexcept;
  // When retention.ms starts to count for the first records; -1 if unknown.
  timestamp_ms oldest_timestamp() const noexcept;
};

struct planned_offset {
  std::string group;
  partition_id partition;
  offset committed;
};

struct topic_plan {
  uuid source;
  timestamp_ms restore_point;  // when the checkpoint was taken, or the snapshot if none is complete
  metadata::config_map configs;
  std::int16_t replication_factor = 0;
  leader_epoch first_epoch;  // above those of all restored batches
  std::vector<planned_partition> partitions;
  std::vector<planned_offset> offsets;
  std::vector<std::string> losses;  // the operator must accept these
  std::vector<std::string> warnings;
  bool lacks_final_upload = false;  // one of the losses, which ends when the upload completes
};

struct running_cluster {
  metadata::image_ptr image;
  timestamp_ms now;
  std::int64_t undo_ms = 0;

  timestamp_ms undo_start() const noexcept { return subtract_ms(now, undo_ms); }
};

enum class restore_range : bool { at, since };

// Like plan_topic() or plan_topic_since(). A deleted topic continues to its last record, unless `at` asks for an
// earlier state; the later records are then a loss.
result<topic_plan> plan_topic_restore(tier::object_store& store, const running_cluster& cluster, std::string_view name,
                                      restore_range range, timestamp_ms time, const job_runner& run);

// The newest snapshot that this cluster stored before `at`. errc::not_found if none is old enough.
result<snapshot> load_snapshot_before(tier::object_store& store, std::span<const std::string> roots, timestamp_ms at);

// For the topic that had this name in that snapshot. errc::not_found if there was none.
result<topic_plan> plan_topic(tier::object_store& store, std::span<const std::string> roots, std::string_view name,
                              timestamp_ms at, const job_runner& run);

// Like plan_topic(), with the configs and offsets from before `since`. The records continue to the topic's newest
// checkpoint, and include those that were deleted after `since`. Objects from after `now` are ignored, so that all
// listings show one state. `now` may be the broker's time: if it is behind the store's, the plan only ends earlier.
result<topic_plan> plan_topic_since(tier::object_store& store, std::span<const std::string> roots,
                                    std::string_view name, timestamp_ms since, timestamp_ms now, const job_runner& run);

// Adapts the configs and the warnings to the name that the topic gets.
void name_restored_topic(topic_plan& plan, std::string_view original_name, std::string_view new_name);

// The offsets that the group had committed in `state`, including those of transactions that were decided. Each has its
// topic ID.
std::vector<metadata::committed_offset> group_offsets_in(const snapshot& state, std::string_view group);

}  // namespace jackdaw::restore
