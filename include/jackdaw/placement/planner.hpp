// Plans partition reassignments. The CLI and the controller share this planner, so that neither undoes the other's
// work.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"

namespace jackdaw::placement {

struct plan_directory {
  std::string path;
  // Directories with the same volume name share their space, even across brokers, so a name that is only unique on its
  // host needs the broker ID as a prefix. Empty: the directory has a volume of its own.
  std::string volume{};
  std::optional<std::int64_t> capacity_bytes{};  // of the volume; without both values, no limit can be checked
  std::optional<std::int64_t> free_bytes{};
  bool is_offline = false;
  bool is_cordoned = false;  // keeps its replicas, but gets no others
};

struct plan_broker {
  enum class state {
    serves,
    full,      // gets no new replicas, but can become the preferred leader of those it has
    cordoned,  // live, but gets no new replicas or leaderships; an even plan can move some off it
    down,      // keeps what it has, gets nothing
    resting,   // the same, and leads nothing: it is about to be stopped
    leaving,   // keeps nothing
  };
  broker_id id;
  std::string rack{};  // empty: none; brokers without one count as one rack
  state is = state::serves;
  // Of partitions that aren't to be planned.
  std::int64_t other_replicas = 0;
  std::int64_t other_leaderships = 0;
  // Empty: unknown. If other brokers report their disks, this broker gets a replica only as a last resort of a manual
  // plan, and never from healing.
  std::vector<plan_directory> directories{};
};

// One replica's log, as its own broker reports it.
struct plan_log {
  broker_id broker;
  std::string directory{};              // empty: unknown
  std::optional<std::int64_t> bytes{};  // local bytes; if unknown, the size of the largest replica is assumed
  std::string future_directory{};       // the destination of a running move between log directories
  std::int64_t future_bytes = 0;        // already copied to `future_directory`
};

struct plan_partition {
  std::string topic;
  partition_id id;
  std::vector<broker_id> replicas;  // the first is the preferred leader
  std::vector<broker_id> in_sync;
  std::vector<plan_log> logs{};       // in any order; a replica without an entry has an unknown size and directory
  std::int64_t bytes_per_second = 0;  // the leader's traffic, in and out
  // A running reassignment; `replicas` includes both lists. The partition is not moved again, the bytes that remain to
  // be copied count against the destination, and the space of `removing` is expected but not used.
  std::vector<broker_id> adding{};
  std::vector<broker_id> removing{};
  bool is_pinned = false;  // counts towards every goal, but must not move
  // Replicas to rebuild on another broker. Unlike with `leaving`, one that cannot be rebuilt is an obstacle instead of
  // an error.
  std::vector<broker_id> failed{};
};

struct plan_goal {
  std::optional<std::int32_t> replicas;  // of each partition; nothing: as many as it has
  // Replicas and leaderships are spread evenly; else only what has to moves.
  bool is_even = false;         // also relieves disks, and balances bytes and traffic
  bool rebuilds = false;        // healing: replaces `failed` replicas, and only where the sizes are known
  bool relieves_disks = false;  // healing: moves replicas off disks above `disk_limit_percent`
  // No move takes a disk above the limit. A disk above it is relieved down to the target.
  std::int32_t disk_limit_percent = 85;
  std::int32_t disk_target_percent = 80;
  std::int32_t growth_reserve_percent = 5;  // of a replica's size, kept free on the destination during the copy
  // Disks are balanced if each is within half of this many points of the mean usage, and within a fifth of the mean.
  std::int32_t tolerance_percent = 8;
  std::int64_t tolerance_bytes = 1 << 20;               // a smaller deviation from the mean is always tolerated
  std::int64_t significant_bytes_per_second = 1 << 20;  // per broker; below it, leaders are spread by count
};

struct partition_move {
  std::string topic;
  partition_id id;
  std::vector<broker_id> from;
  std::vector<broker_id> to;
  std::vector<std::string> directories{};  // none, or one for each of `to`; "any": the broker chooses

  std::vector<broker_id> added() const;
  std::vector<broker_id> removed() const;
  bool operator==(const partition_move&) const = default;
};

// The partitions that change, by topic and number. Nowhere two replicas on one broker; racks as far apart as there are
// brokers for it; among all such plans one with the least to copy. Leaderships move only where the leader goes, or with
// `is_even`. `brokers` has every broker that a partition names. With sizes, use `plan_cluster` (cluster_plan.hpp),
// which also returns the stages that keep disks below their limit. errc::invalid_argument: too few brokers, or one is
// down whose replicas should be spread.
result<std::vector<partition_move>> plan_moves(const std::vector<plan_broker>& brokers,
                                               const std::vector<plan_partition>& partitions, const plan_goal& goal);

}  // namespace jackdaw::placement
