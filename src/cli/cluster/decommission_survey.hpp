// Reads the cluster state from which a decommission is planned.
#pragma once

#include "decommission_plan.hpp"
#include "kit/context.hpp"

namespace jackdaw::cli {

// Throws if the active controller or a live broker does not respond.
observed_cluster observe_cluster(net::client& client, const broker_ids& leaving);

// Brokers with an ID of at least `first` that are registered or hold replicas. Needs no active controller.
broker_ids brokers_from(net::client& client, broker_id first);

}  // namespace jackdaw::cli
