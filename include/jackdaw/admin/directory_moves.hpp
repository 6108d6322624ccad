// Moving a replica between the data directories of its broker.
#pragma once

#include <map>
#include <set>
#include <string>

#include "jackdaw/admin/reassignments.hpp"

namespace jackdaw::admin {

using replica_on_broker = std::pair<topic_partition, broker_id>;

struct replica_place {
  std::string directory;
  std::string future_directory;  // to which it is being copied; empty: it stays
  std::int64_t size_bytes = 0;
};

// Brokers that can't be asked now are left out, unless `is_strict`: then they are a failure.
std::map<replica_on_broker, replica_place> places_of_replicas(net::client& client,
                                                              const std::set<topic_partition>& partitions,
                                                              bool is_strict = false);
// False: the broker doesn't have the replica yet. The client must know the broker.
bool start_directory_move(net::client& client, const replica_on_broker& replica, const std::string& directory);

}  // namespace jackdaw::admin
