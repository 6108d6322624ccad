// Finds the acks=all writes that are waiting for replicas. It runs on demand, so the data path keeps no state for it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "entry/shard_state.hpp"

namespace jackdaw::broker {

struct waiting_write {
  offset end;
  duration age{};
};
std::optional<waiting_write> oldest_waiting_write(const leading& l, time_point now);

struct replica_wait {
  std::int32_t partitions = 0;
  duration longest{};
};
// For each replica, the partitions of this shard in which a write has waited for it for at least a second. The leader
// itself stands for its fsync.
std::map<broker_id, replica_wait> find_awaited_replicas(shard_state& shard);

}  // namespace jackdaw::broker
