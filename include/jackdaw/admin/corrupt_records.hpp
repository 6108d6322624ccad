// Corrupt records that brokers have not repaired, and how to give them up.
#pragma once

#include <map>
#include <vector>

#include "jackdaw/admin/activity.hpp"
#include "jackdaw/admin/node_health.hpp"
#include "jackdaw/admin/partition_health.hpp"

namespace jackdaw::admin {

// One problem for each range, however many replicas report it.
std::vector<node_problem> corruption_problems(const std::map<broker_id, broker_activity>& brokers);
// Sets partition_state::corruption.
void note_corrupt_leaders(const std::map<broker_id, broker_activity>& brokers,
                          std::vector<partition_state>& partitions);

// Throws if the broker rejects the request.
void discard_corrupt_records(net::client& client, broker_id broker, const corrupt_replica& range,
                             bool allows_partial_transactions);

}  // namespace jackdaw::admin
