// Reads the cluster state from which a decommission is planned.
#pragma once

#include "jackdaw/admin/decommission_plan.hpp"
#include "jackdaw/admin/requests.hpp"

namespace jackdaw::admin {

// Whether Metadata may omit topics for lack of permission. Also true if the caller may not describe the ACLs, or if
// they hide a name that no topic has.
bool may_hide_topics(net::client& client);

// Throws if the active controller or a live broker does not respond.
observed_cluster observe_cluster(net::client& client, const broker_ids& leaving);

// Brokers with an ID of at least `first` that are registered or hold replicas. Needs no active controller.
broker_ids brokers_from(net::client& client, broker_id first);

}  // namespace jackdaw::admin
