// Whether a topic's records reach the object store. Pure.
#pragma once

#include <map>
#include <string>

#include "jackdaw/admin/activity.hpp"
#include "jackdaw/net/client_metadata.hpp"

namespace jackdaw::admin {

// Why records may be missing from the store, as a clause. Empty only if every leader reports that its uploads are on
// time. `reports` has the brokers that responded.
std::string upload_problem_of(const net::topic_metadata& topic, const std::map<broker_id, broker_activity>& reports);

}  // namespace jackdaw::admin
