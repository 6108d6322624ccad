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
};

struct plan_partition {
  std::string topic;
  partition_id id;
  std::vector<broker_id> replicas;  // the first is the preferred leader
  std::vector<broker_id> in_sync;
};

struct plan_goal {
  std::optional<std::int32_t> replicas;  // of each partition; nothing: as many as it has
  // Replicas and leaderships are spread evenly; else only what has to moves.
  bool is_even = false;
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
// `is_even`. `brokers` has every broker that a partition names.
// errc::invalid_argument: too few brokers, or one is down whose replicas should be spread.
result<std::vector<partition_move>> plan_moves(const std::vector<plan_broker>& brokers,
                                               const std::vector<plan_partition>& partitions, const plan_goal& goal);

}  // namespace jackdaw::placement
