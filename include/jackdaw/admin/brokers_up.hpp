#pragma once

#include <set>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/net/client.hpp"

namespace jackdaw::admin {

// The brokers that serve, as the cluster knows now. Metadata names one that has died until its session would be over,
// so that clients don't forget it: who asks every broker in turn would wait for that one.
std::set<broker_id> brokers_up(net::client& client);
// Without those that Metadata omits because they do not respond. Such a broker is not fenced and keeps its replicas,
// but it leads no partitions and coordinates nothing.
std::set<broker_id> listed_brokers_up(net::client& client);
// Throws unless the client's metadata has the broker's address.
void expect_listed_broker(net::client& client, broker_id id);

}  // namespace jackdaw::admin
