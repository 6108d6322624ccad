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

using requested_directories = std::map<replica_on_broker, std::string>;
requested_directories directory_targets_of(const std::vector<partition_move>& moves);
// Call this before the reassignment, so that brokers create new replicas in the right directory. Returns the requests
// for replicas that do not exist yet, which must be repeated after the reassignment has started.
requested_directories request_directories(net::client& client, requested_directories targets);
void await_directory_requests(net::client& client, requested_directories targets);
// The current directories of the selected replicas that are moving to another one. Requesting them cancels the moves.
requested_directories list_directory_moves(net::client& client, const partition_selection& selection);

}  // namespace jackdaw::admin
