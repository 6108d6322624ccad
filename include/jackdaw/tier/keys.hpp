// The layout of the bucket (docs/development/formats/tiered-storage.md):
//
//   ROOT/cluster                                                            shows that a broker sees the right bucket
//   ROOT/metadata/...                                                       snapshots for a restore
//   ROOT/topics/TOPIC-ID/GENERATION/PARTITION/END-BASE-EPOCH-UPLOAD.KIND    sorted by end offset: expired ones first
//   ROOT/topics/TOPIC-ID/GENERATION/PARTITION/OFFSET.RECOVERIES.start       explains the deletion of expired objects
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/metadata/remote_log.hpp"

namespace jackdaw::tier {

using metadata::remote_range;

// Everything that the keys of a partition's objects depend on. A value, so that a worker can hold it.
struct log_location {
  std::vector<std::string> roots;  // by metadata::root_index
  uuid topic;
  metadata::remote_generation generation;
  partition_id partition;
  std::string backup_chain{};  // if set, the objects are a backup (backup.hpp), and `generation` is unused

  metadata::root_index own_root() const { return metadata::root_index{static_cast<std::int32_t>(roots.size()) - 1}; }
  bool operator==(const log_location&) const = default;
};

enum class object_kind : std::uint8_t { log, index, manifest };

// The last component of a key.
struct object_name {
  offset end;
  offset base;
  leader_epoch upload_epoch;
  metadata::upload_id id;
  object_kind kind = object_kind::log;

  bool belongs_to(const remote_range& range) const noexcept {
    return end == range.end && base == range.base && upload_epoch == range.upload_epoch && id == range.id;
  }
  bool operator==(const object_name&) const = default;
};

// Cluster IDs are reused, for example when empty volumes are formatted again. The random part keeps such a cluster away
// from its predecessor's objects.
std::string make_root(std::string_view cluster_id, std::uint64_t random);
std::string marker_key(std::string_view root);

// Prefixes end with '/'.
std::string metadata_prefix(std::string_view root);
std::string topics_prefix(std::string_view root);
std::string topic_prefix(std::string_view root, const uuid& topic);
std::string generation_prefix(std::string_view root, const uuid& topic, metadata::remote_generation generation);
std::string backups_prefix(std::string_view root);
std::string backup_prefix(std::string_view root, const uuid& topic);
std::string backup_prefix(std::string_view root, const uuid& topic, partition_id partition);
std::string partition_prefix(const log_location& where, metadata::root_index root);

std::string key_of(const log_location& where, const remote_range& range, object_kind kind);
// Sorts after every key of the partition whose range ends at or below `end`, and before the others.
std::string key_after(const log_location& where, metadata::root_index root, offset end);
// Nothing unless key_of() can produce that name.
std::optional<object_name> parse_object_name(std::string_view key);

// A start mark records a committed log start offset in the cluster's own root, so that a restore from an older snapshot
// can distinguish expired objects from lost ones. It sorts after the objects that it explains, and before key_after().
struct start_mark {
  offset start;
  std::int64_t recoveries = 0;  // the recovery_generation() of the leader's epoch
};
std::string start_mark_key(const log_location& where, start_mark mark);
std::optional<start_mark> parse_start_mark(std::string_view key);

}  // namespace jackdaw::tier
