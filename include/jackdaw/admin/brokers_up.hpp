#pragma once

#include <set>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/net/client.hpp"

namespace jackdaw::admin {

// The brokers that serve, as the cluster knows now. Metadata names one that has died until its session would be over,
// so that clients don't forget it: who asks every broker in turn would wait for that one.
std::set<broker_id> brokers_up(net::client& client);

}  // namespace jackdaw::admin
