// Cluster links and their mirror topics, as the image holds them. See docs/development/cluster-links.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/metadata/image.hpp"

namespace jackdaw::metadata {

struct cluster_link {
  uuid id;  // a name can be reused
  std::string source_cluster_id;
  config_map settings;  // link/settings.hpp parses them. They include credentials.
  bool is_paused = false;
  // What the link has copied, so that it can remove entries again without touching local ones.
  std::vector<acl_changed> mirrored_acls{};
  std::vector<client_quota_changed> mirrored_quotas{};
  // Promoted topics that were deleted here, oldest first. The link does not mirror them again.
  std::vector<std::string> deleted_topics{};
  bool operator==(const cluster_link&) const = default;
};

// The numbers are stored. Every state but `promoted` rejects writes.
enum class mirror_state : std::int8_t {
  mirroring = 0,
  promoted = 1,  // also by a failover
  source_deleted = 2,
  source_recreated = 3,
  source_truncated = 4,
  source_expired = 5,  // compaction may have removed tombstones or markers before they were copied
  invalid_source = 6,  // the source returned records that cannot be stored
  recopying = 7,       // the replicas quarantine their logs, and then it is mirrored again
};

constexpr bool is_stopped(mirror_state state) noexcept {
  return state > mirror_state::promoted && state != mirror_state::recopying;
}
// As in JSON, metrics and events: "mirroring", "source_deleted".
const char* name_of(mirror_state state) noexcept;

// Where the source's own records begin in a partition that it once mirrored from this cluster.
struct fork_point {
  leader_epoch epoch;  // of the last common record
  offset end;          // 0: unknown, so nothing is kept
  // The offsets before `end` that this cluster had lost. They are copied again, so only consumers go back to them.
  std::int64_t missing = 0;

  offset common_end() const noexcept { return end - missing; }
  bool operator==(const fork_point&) const = default;
};

// The offset from which the old copy of a partition differs from the source. A recopy rewinds the groups to it.
struct mirror_divergence {
  partition_id partition;
  offset end;
  bool operator==(const mirror_divergence&) const = default;
};

// When a partition of a compacted mirror was last known to be complete. A new leader measures its lag from here.
struct mirror_checkpoint {
  offset end{0};                         // it applies only to a log that ends at or above this offset
  timestamp_ms at{-1};                   // -1: there is no checkpoint
  std::int64_t delete_retention_ms = 0;  // the lowest value since then
  bool has_passed_removals = false;      // a Jackdaw source had reported no removal ahead of the mirror
  bool operator==(const mirror_checkpoint&) const = default;
};

// The offsets of a partition that the source deleted before they were copied. An entry without any shows where the copy
// of an empty partition began: otherwise its next leader could not tell a skip from the start of a first copy.
struct mirror_skips {
  std::int64_t offsets = 0;  // in all ranges
  offset first{0};           // of the last range
  offset end{0};
  timestamp_ms at{-1};

  bool is_recorded() const noexcept { return at >= timestamp_ms{0}; }
  bool operator==(const mirror_skips&) const = default;
};

// A topic that is a mirror, or once was. The entry outlives a promotion and the link, and is deleted with the topic.
struct mirror_topic {
  std::string link;
  uuid link_id;
  std::string source_cluster_id;
  uuid source_topic_id;  // zero if the source has no topic IDs
  mirror_state state = mirror_state::mirroring;
  std::string detail{};  // why it stopped
  timestamp_ms since{};  // when the topic became a mirror
  // Once promoted: mirrored batches have lower leader epochs, and local ones have at least this one.
  leader_epoch promoted_epoch{};
  // After a failback: the source's `promoted_epoch`, and a fork point for each partition that existed here.
  leader_epoch fork_epoch{};
  std::vector<fork_point> forks{};
  std::vector<mirror_checkpoint> checkpoints{};  // by partition; the last ones can be missing
  // The lowest delete.retention.ms that the topic had before its current one. It applies where a checkpoint is missing.
  std::optional<std::int64_t> earlier_delete_retention_ms{};
  std::vector<mirror_skips> skips{};  // by partition; the last ones can be missing
  // A recopy replaces `forks` and `since`. These keep the failback's, which still apply to groups, transactions and
  // ACLs.
  std::vector<fork_point> kept_forks{};
  timestamp_ms kept_since{0};
  std::vector<mirror_divergence> divergences{};  // stored until a recopy has rewound the groups

  // Empty unless the topic became a mirror by a failback.
  const std::vector<fork_point>& failback_forks() const noexcept {
    return kept_forks.empty() && state != mirror_state::recopying ? forks : kept_forks;
  }
  timestamp_ms failback_time() const noexcept { return kept_forks.empty() ? since : kept_since; }
  bool predates_failback(timestamp_ms at) const noexcept { return !failback_forks().empty() && at < failback_time(); }
  std::int64_t skipped_offsets() const noexcept;
  mirror_skips skips_of(partition_id p) const noexcept {
    return p.value() < std::ssize(skips) ? skips[static_cast<std::size_t>(p.value())] : mirror_skips{};
  }
  mirror_checkpoint checkpoint_of(partition_id p) const noexcept {
    return p.value() < std::ssize(checkpoints) ? checkpoints[static_cast<std::size_t>(p.value())] : mirror_checkpoint{};
  }
  bool is_read_only() const noexcept { return state != mirror_state::promoted; }
  bool operator==(const mirror_topic&) const = default;
};

// Whether the topic is a mirror that has not been promoted.
inline bool is_read_only_mirror(const image& cluster, const uuid& topic) noexcept {
  const auto* mirror = cluster.find_mirror(topic);
  return mirror != nullptr && mirror->is_read_only();
}

// Whether a topic has ever failed back from the link's source, so that this cluster is the source's old primary.
bool has_failed_back(const image& cluster, const cluster_link& link);
// Records a failback after its topics are gone. It is an ACL, which denies a principal that does not exist, so that it
// outlives links.
acl failback_marker_of(std::string_view source_cluster_id);
bool is_failback_marker(const acl& entry) noexcept;

// The broker that polls the sources and switches topics: the unfenced one with the lowest ID, or -1.
broker_id link_coordinator(const image& cluster) noexcept;

}  // namespace jackdaw::metadata
