// Reads the cluster state from which a decommission is planned.
#pragma once

#include "jackdaw/admin/decommission_plan.hpp"
#include "jackdaw/admin/requests.hpp"

namespace jackdaw::admin {

// Whether Metadata may omit, for lack of permission, a topic with a replica on one of these brokers, or on any broker
// if there are none. Also true without DESCRIBE on the cluster. Kafka does not report such replicas, so there it is
// true if an ACL hides any topic name.
bool may_hide_topics(net::client& client, const broker_ids& holders = {});

// Throws if the active controller or a live broker does not respond.
observed_cluster observe_cluster(net::client& client, const broker_ids& leaving);

// Brokers with an ID of at least `first` that are registered or hold replicas. Needs no active controller.
broker_ids brokers_from(net::client& client, broker_id first);

}  // namespace jackdaw::admin
