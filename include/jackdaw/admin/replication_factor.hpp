// Changes a topic's replication factor. See move_throttle for limiting the rate.
#pragma once

#include "jackdaw/admin/reassignment_progress.hpp"

namespace jackdaw::admin {

struct replication_plan {
  uuid topic_id;
  std::vector<partition_move> moves;
  std::vector<std::string> warnings;
};

// Takes the load of the brokers from statistics, because the metadata of all topics may not fit in memory. Only a
// transport inside a node supports that.
replication_plan plan_replication_factor(net::client& client, const std::string& topic, std::int32_t factor);

// Returns the warnings for these moves of one topic. Throws if a move is invalid or would fill a disk, or if the
// replicas have changed since it was planned.
std::vector<std::string> check_moves(net::client& client, const net::topic_metadata& topic,
                                     const std::vector<partition_move>& moves);

// How the moves reduce durability or availability. `min_in_sync` is empty if the caller cannot read it.
std::vector<std::string> replication_warnings(const net::topic_metadata& topic,
                                              const std::vector<partition_move>& moves,
                                              std::optional<std::size_t> min_in_sync);

}  // namespace jackdaw::admin
