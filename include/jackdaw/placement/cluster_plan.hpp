// The complete result of the planner: staged moves, disk usage before and after, and the goals that stay violated.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/placement/planner.hpp"

namespace jackdaw::placement {

// The goals, in order of priority.
enum class plan_reason { replicas, disk_limit, racks, counts, bytes, leadership };

// The name of the enumerator, for JSON and events.
std::string_view name_of(plan_reason reason);

struct planned_move {
  // `from` equals `to` if replicas only change their log directory. `directories` is empty if no directory is chosen,
  // and has "any" for each replica that stays where it is or whose broker has at most one directory.
  partition_move move;
  plan_reason reason = plan_reason::replicas;  // the highest goal that the move serves
  std::int64_t bytes = 0;                      // to copy, between brokers and between directories
  bool is_size_known = true;                   // false: no replica reported a size, so `bytes` is a guess
};

struct directory_usage {
  std::string path;
  std::int64_t bytes_before = 0;  // of the replicas in this directory
  std::int64_t bytes_after = 0;
  // Of the whole volume, including other files.
  std::optional<std::int64_t> capacity_bytes{};
  std::optional<std::int64_t> used_before{};
  std::optional<std::int64_t> used_after{};
};

// "Before" assumes that running moves have completed.
struct broker_usage {
  broker_id id;
  std::int64_t replicas_before = 0;
  std::int64_t replicas_after = 0;
  std::int64_t leaders_before = 0;  // preferred leaderships
  std::int64_t leaders_after = 0;
  std::int64_t bytes_before = 0;
  std::int64_t bytes_after = 0;
  std::int64_t bytes_per_second_before = 0;  // of the partitions that prefer this leader
  std::int64_t bytes_per_second_after = 0;
  // Of all volumes of the broker, including other files.
  std::optional<std::int64_t> capacity_bytes{};
  std::optional<std::int64_t> used_before{};
  std::optional<std::int64_t> used_after{};
  std::vector<directory_usage> directories{};
};

// A goal that the plan leaves violated. Partitions with the same goal, cause and broker share one entry.
struct plan_obstacle {
  enum class cause {
    too_few_brokers,  // every broker that accepts replicas already has the partition
    no_space,         // every possible destination would exceed its disk limit
    no_source,        // no online in-sync replica exists to copy from
    unknown_size,     // a size or a destination's free space is unknown
    pinned,           // the partition is being reassigned, or is excluded
    indivisible,      // no move or swap helps without violating a higher goal
  };
  plan_reason goal = plan_reason::replicas;
  cause why = cause::no_space;
  std::optional<broker_id> broker{};
  std::string directory{};
  std::string topic{};  // with `partition`: the first affected partition, if any
  std::optional<partition_id> partition{};
  std::int64_t partitions = 0;  // the number of affected partitions
  std::string message{};        // one sentence for the operator
};

std::string_view name_of(plan_obstacle::cause why);

struct cluster_plan {
  // Start a stage only after the previous one has completed. Any subset of a stage can run concurrently: no disk then
  // exceeds its limit (or its starting usage, if higher), even while both copies exist. A partition appears at most
  // once per stage, and in several stages only if disk space requires it. No stage is empty.
  std::vector<std::vector<planned_move>> stages{};
  std::vector<broker_usage> brokers{};     // in the order of the input
  std::vector<plan_obstacle> obstacles{};  // by goal; one for `replicas` means that a required move is missing
};

// Without any sizes, disks, traffic, running moves or healing, the result is one stage with the moves of `plan_moves`.
// The errors are those of `plan_moves`; healing (`rebuilds`, `relieves_disks`) returns obstacles instead. A lack of
// space is an obstacle, not an error. Pass all partitions, and pin those that must stay: other partitions count as
// foreign files.
result<cluster_plan> plan_cluster(const std::vector<plan_broker>& brokers,
                                  const std::vector<plan_partition>& partitions, const plan_goal& goal);

}  // namespace jackdaw::placement
