// Requests for reassignments and leader elections.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/admin/groups.hpp"
#include "jackdaw/admin/partition_health.hpp"
#include "jackdaw/admin/reassignment.hpp"
#include "jackdaw/admin/requests.hpp"

namespace jackdaw::admin {

// A partition that is under way to other brokers.
struct ongoing_move {
  topic_partition partition;
  std::vector<broker_id> replicas;  // old and new ones
  std::vector<broker_id> adding;
  std::vector<broker_id> removing;
};

std::vector<ongoing_move> list_moves(net::client& client);
// Refreshes the metadata of all topics and returns the reassignments that it can reflect. Metadata alone does not
// distinguish added from removed replicas.
std::map<topic_partition, ongoing_move> refresh_with_moves(net::client& client);
// Refreshes the metadata and returns every partition with the replicas that it will have after its reassignment, if
// any.
std::vector<plan_partition> partitions_to_plan(net::client& client);
// Starts moves; an empty `to` cancels the one in progress. Returns the rejected moves. Without `may_change_factor`, a
// move must keep the number of replicas.
struct refused_move {
  topic_partition partition;
  failure why;
};
std::vector<refused_move> ask_for_moves(net::client& client, const std::vector<partition_move>& moves,
                                        bool may_change_factor);

enum class election : std::int8_t { preferred = 0, unclean = 1 };
struct election_result {
  topic_partition partition;
  protocol::error_code error;
  std::string message;
};
// Of all partitions where `partitions` is nothing. What needed no election comes as ELECTION_NOT_NEEDED, if at all.
std::vector<election_result> elect(net::client& client, election kind,
                                   const std::optional<std::vector<topic_partition>>& partitions);

// By partition and broker. Brokers that can't be asked now are left out.
using replica_sizes = std::map<std::pair<topic_partition, broker_id>, std::int64_t>;
replica_sizes sizes_in_bytes(net::client& client, const std::set<topic_partition>& partitions);

// Of all topics, or those selected; with min.insync.replicas, and for those without leader who is eligible. `moves` are
// what is under way.
std::vector<partition_state> partition_states(net::client& client, const partition_selection& selection,
                                              const std::vector<ongoing_move>& moves);

// Settings of topics by name, in one request: those that differ from the defaults unless `with_defaults`.
using topic_settings = std::map<std::string, std::map<std::string, std::string>>;
topic_settings settings_of(net::client& client, const std::vector<std::string>& topics,
                           const std::vector<std::string>& keys, bool with_defaults);

}  // namespace jackdaw::admin
