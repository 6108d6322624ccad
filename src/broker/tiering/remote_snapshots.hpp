// Uploads snapshots of the cluster metadata for `jackdaw storage restore` while this node is the maintenance broker.
#pragma once

#include "context/task.hpp"

namespace jackdaw::broker {

class shard_state;

// Runs for the lifetime of shard 0 on a broker with a remote store.
task<> upload_snapshots(shard_state& control_shard);

}  // namespace jackdaw::broker
